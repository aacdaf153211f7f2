import type { StoreTrial, StoreTrialRequest, StoreTrialsReport } from '@holdfast/protocol';
import { encodeJson } from '../join/join-requests.ts';
import { malformed, readPeerObject } from '../member/peer-object.ts';
import { ObjectStore } from './object-store.ts';

export interface StoreTrialsOptions {
  /** This node's name. */
  readonly self: string;
  readonly clusterUuid: string;
  readonly voters: () => readonly string[];
  /** Queries another node. Rejects if it does not respond. */
  readonly ask: (member: string, bytes: Uint8Array) => Promise<Uint8Array>;
}

/** Tests an object store from every voter before it is used, as each has its own network path to it. */
export class StoreTrials {
  readonly #options: StoreTrialsOptions;

  constructor(options: StoreTrialsOptions) {
    this.#options = options;
  }

  /** Handles a peer's request to test an object store from this node. @throws HoldfastError FRAME_MALFORMED */
  async answer(bytes: Uint8Array): Promise<Uint8Array> {
    const { store, keyId, secret } = readPeerObject(bytes);
    if (typeof store !== 'string') throw malformed('no store is named');
    const key = typeof keyId === 'string' && typeof secret === 'string' ? { keyId, secret } : {};
    return encodeJson(await this.#tryHere({ store, ...key }));
  }

  async ofVoters(request: StoreTrialRequest): Promise<StoreTrialsReport> {
    const { self, voters, ask } = this.#options;
    const trials: StoreTrial[] = [];
    const unheard: string[] = [];
    const asked = voters().map(async (voter) => {
      try {
        trials.push(
          voter === self
            ? await this.#tryHere(request)
            : readTrial(voter, await ask(voter, encodeJson(request))),
        );
      } catch {
        unheard.push(voter);
      }
    });
    await Promise.all(asked);
    trials.sort((a, b) => (a.node < b.node ? -1 : 1));
    return { trials, unheard: unheard.sort() };
  }

  async #tryHere({ store, keyId = '', secret = '' }: StoreTrialRequest): Promise<StoreTrial> {
    const { self, clusterUuid } = this.#options;
    const beganMs = performance.now();
    const object = { store, name: `${clusterUuid}/try` };
    const question = { action: 'try', object, settings: { keyId, secret } } as const;
    const { problem = null } = await new ObjectStore(self).ask(question);
    return { node: self, problem, tookMs: Math.round(performance.now() - beganMs) };
  }
}

/** Decodes a voter's test result. @throws HoldfastError FRAME_MALFORMED, also for versions up to 0.8.0 */
function readTrial(node: string, bytes: Uint8Array): StoreTrial {
  const { problem, tookMs } = readPeerObject(bytes);
  if ((problem !== null && typeof problem !== 'string') || typeof tookMs !== 'number')
    throw malformed('no trial of a store');
  return { node, problem, tookMs };
}
