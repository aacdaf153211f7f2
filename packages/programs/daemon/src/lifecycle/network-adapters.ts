import { rmSync } from 'node:fs';
import { limitSegments } from '@holdfast/executor/host';
import { HoldfastError } from '@holdfast/model';
import { type IdentityStanding, JOIN_PROTOCOL, STANDING_PROTOCOL } from '@holdfast/protocol';
import {
  createIdentity,
  generateIdentity,
  type Identity,
  identityFromText,
  identityToText,
  Libp2pTransport,
  loadIdentity,
  requestOutOfBand,
} from '@holdfast/transport';
import type { DaemonIdentity, NodeAdapters } from './node-adapters.ts';

class Libp2pIdentity implements DaemonIdentity {
  readonly identity: Identity;

  constructor(identity: Identity) {
    this.identity = identity;
  }
  get peerId(): string {
    return this.identity.peerId;
  }
  toText(): string {
    return identityToText(this.identity);
  }
}

/** Timeout of an identity query. Startup waits this long for powered-off hosts, which send no reset. */
const IDENTITY_QUERY_TIMEOUT_MS = 1000;

type NetworkAdapters = Pick<
  NodeAdapters,
  | 'loadIdentity'
  | 'createIdentity'
  | 'generateIdentity'
  | 'identityFromText'
  | 'createTransport'
  | 'queryIdentity'
>;

/** Returns the adapters for identities and links, based on libp2p. */
export function networkAdapters(gossipTopics: readonly string[]): NetworkAdapters {
  return {
    loadIdentity: async (path) => new Libp2pIdentity(await loadIdentity(path)),
    createIdentity: async (path) => {
      rmSync(path, { force: true });
      return new Libp2pIdentity(await createIdentity(path));
    },
    generateIdentity: async () => new Libp2pIdentity(await generateIdentity()),
    identityFromText: (text) => {
      try {
        return new Libp2pIdentity(identityFromText(text));
      } catch {
        throw new HoldfastError('TOKEN_INVALID', { problem: 'it contains no valid key' });
      }
    },
    createTransport: async ({ identity, listen, logger }) =>
      new Libp2pTransport({
        identity: (identity as Libp2pIdentity).identity,
        listen,
        topics: listen.length > 0 ? gossipTopics : [],
        joinerProtocols: [JOIN_PROTOCOL, STANDING_PROTOCOL],
        limitSegments: (descriptor) => {
          try {
            limitSegments(descriptor);
          } catch (error) {
            const text = `cannot limit the size of TCP segments: ${(error as Error).message}`;
            logger.log({ level: 'warn', event: 'segments-unlimited', message: text, fields: {} });
          }
        },
        logger,
      }),
    queryIdentity: async (identity, peers, timeoutMs = IDENTITY_QUERY_TIMEOUT_MS) => {
      const responses = await requestOutOfBand({
        identity: (identity as Libp2pIdentity).identity,
        peers,
        protocol: STANDING_PROTOCOL,
        bytes: new Uint8Array([0x30]),
        timeoutMs,
      });
      return responses.flatMap(readIdentityStatus);
    },
  };
}

/** Decodes an identity status. A malformed one is ignored. */
function readIdentityStatus(bytes: Uint8Array): IdentityStanding[] {
  try {
    const { kind, silentMs, removal } = JSON.parse(new TextDecoder().decode(bytes));
    if (kind === 'replaced') {
      const hasRemoval = typeof removal?.by === 'string' && Number.isSafeInteger(removal.atMs);
      return [{ kind, ...(hasRemoval ? { removal: { by: removal.by, atMs: removal.atMs } } : {}) }];
    }
    return kind === 'member' ? [{ kind, silentMs: typeof silentMs === 'number' ? silentMs : null }] : [];
  } catch {
    return [];
  }
}
