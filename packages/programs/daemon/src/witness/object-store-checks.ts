import { codec } from '@holdfast/model';
import type { StoreTrial, StoreTrialRequest, StoreTrialsReport } from '@holdfast/protocol';
import type { PeerService, PeerServiceClient, PeerServices } from '../peers/peer-services.ts';
import { ObjectStore } from './object-store.ts';

const { lenient, nullable, number, optional, text } = codec;

const SERVICE: PeerService<StoreTrialRequest, StoreTrial> = {
  protocol: '/holdfast/witness-store/1',
  request: lenient({ store: text, keyId: optional(text), secret: optional(text) }),
  response: lenient({ node: text, problem: nullable(text), tookMs: number }),
  timeoutMs: () => 8000,
};

export interface ObjectStoreChecksOptions {
  readonly clusterUuid: string;
  readonly voters: () => readonly string[];
}

/** Tests an object store from every voter before it is used, as each has its own network path to it. */
export class ObjectStoreChecks {
  readonly #options: ObjectStoreChecksOptions;
  readonly #client: PeerServiceClient<StoreTrialRequest, StoreTrial>;

  constructor(services: PeerServices, options: ObjectStoreChecksOptions) {
    this.#options = options;
    this.#client = services.offer(SERVICE, (request) => this.#checkLocally(services.self, request));
  }

  async ofVoters(request: StoreTrialRequest): Promise<StoreTrialsReport> {
    const { responses, unheard } = await this.#client.askAll(this.#options.voters(), request);
    return { trials: responses, unheard };
  }

  async #checkLocally(
    self: string,
    { store, keyId = '', secret = '' }: StoreTrialRequest,
  ): Promise<StoreTrial> {
    const startMs = performance.now();
    const object = { store, name: `${this.#options.clusterUuid}/try` };
    const question = { action: 'try', object, settings: { keyId, secret } } as const;
    const { problem = null } = await new ObjectStore(self).ask(question);
    return { node: self, problem, tookMs: Math.round(performance.now() - startMs) };
  }
}
