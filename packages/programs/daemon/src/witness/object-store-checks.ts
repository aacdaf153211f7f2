import { codec } from '@holdfast/model';
import type { StoreTrial, StoreTrialRequest, StoreTrialsReport } from '@holdfast/protocol';
import { encodeJson } from '../join/join-requests.ts';
import { readPeerMessage } from '../member/peer-json.ts';
import { ObjectStore } from './object-store.ts';

const { lenient, nullable, number, optional, text } = codec;

const REQUEST = lenient({ store: text, keyId: optional(text), secret: optional(text) });
const RESULT = lenient({ problem: nullable(text), tookMs: number });

export interface ObjectStoreChecksOptions {
  readonly self: string;
  readonly clusterUuid: string;
  readonly voters: () => readonly string[];
  /** Queries another node. Rejects if it does not respond. */
  readonly queryPeer: (member: string, bytes: Uint8Array) => Promise<Uint8Array>;
}

/** Tests an object store from every voter before it is used, as each has its own network path to it. */
export class ObjectStoreChecks {
  readonly #options: ObjectStoreChecksOptions;

  constructor(options: ObjectStoreChecksOptions) {
    this.#options = options;
  }

  /** Handles a peer's request to test an object store from this node. @throws HoldfastError FRAME_MALFORMED */
  async handleRequest(bytes: Uint8Array): Promise<Uint8Array> {
    const { store, keyId, secret } = readPeerMessage(bytes, REQUEST, 'no object store is specified');
    const key = keyId !== undefined && secret !== undefined ? { keyId, secret } : {};
    return encodeJson(await this.#checkLocally({ store, ...key }));
  }

  async ofVoters(request: StoreTrialRequest): Promise<StoreTrialsReport> {
    const { self, voters, queryPeer } = this.#options;
    const trials: StoreTrial[] = [];
    const unheard: string[] = [];
    const queries = voters().map(async (voter) => {
      try {
        trials.push(
          voter === self
            ? await this.#checkLocally(request)
            : readCheckResult(voter, await queryPeer(voter, encodeJson(request))),
        );
      } catch {
        unheard.push(voter);
      }
    });
    await Promise.all(queries);
    trials.sort((a, b) => (a.node < b.node ? -1 : 1));
    return { trials, unheard: unheard.sort() };
  }

  async #checkLocally({ store, keyId = '', secret = '' }: StoreTrialRequest): Promise<StoreTrial> {
    const { self, clusterUuid } = this.#options;
    const startMs = performance.now();
    const object = { store, name: `${clusterUuid}/try` };
    const question = { action: 'try', object, settings: { keyId, secret } } as const;
    const { problem = null } = await new ObjectStore(self).ask(question);
    return { node: self, problem, tookMs: Math.round(performance.now() - startMs) };
  }
}

/** Decodes a voter's test result. @throws HoldfastError FRAME_MALFORMED */
function readCheckResult(node: string, bytes: Uint8Array): StoreTrial {
  const { problem, tookMs } = readPeerMessage(bytes, RESULT, 'not an object store test result');
  return { node, problem, tookMs };
}
