import { FIRST_RECORD_KEY } from '@holdfast/node';
import type { ApiRequest, ApiResponse, JoinGrant } from '@holdfast/protocol';
import { CLUSTER_UUID, type World } from '../world/world.ts';

export interface JoinProcedureOptions {
  readonly world: World;
  /** Name of the joining host, whose disk is empty. */
  readonly name: string;
  /** Picks the node to join through, once per attempt. */
  readonly via: () => string;
  /** Called once the host has its first store record and its daemon has been started. */
  readonly onJoined: () => void;
}

const ATTEMPT_MS = 25_000;
const PAUSE_MS = 500;

/** Joins a host as an operator would: gets a token, joins and writes the first record. Retries on failure. */
export class JoinProcedure {
  readonly #options: JoinProcedureOptions;
  #attempt = 0;
  #joined = false;

  constructor(options: JoinProcedureOptions) {
    this.#options = options;
  }

  start(): void {
    const attempt = ++this.#attempt;
    const { world, name } = this.#options;
    const via = this.#options.via();
    const ticketPeerId = `ticket-${name}-${attempt}`;
    const { voter, witness } = world.design.roles.get(name) ?? { voter: true, witness: false };
    const origin = 'operator';
    const send = (request: ApiRequest, onSuccess: (response: ApiResponse) => void) => {
      const sent = world.request(via, request, (response) => {
        if (attempt !== this.#attempt || this.#joined) return;
        if (response.ok) onSuccess(response);
        else this.#retry(attempt);
      });
      if (!sent) this.#retry(attempt);
    };
    world.queue.after(ATTEMPT_MS, () => this.#retry(attempt));
    send({ kind: 'token', ticketPeerId, name, voter, witness, validMs: 7_200_000, origin }, () => {
      const { peerId, addresses } = world.contact(name);
      send({ kind: 'join', ticketPeerId, peerId, name, addresses }, (response) => {
        this.#finish((response as { value: unknown }).value as JoinGrant);
      });
    });
  }

  #finish({ clusterUuid, clusterName, members }: JoinGrant): void {
    const { world, name, onJoined } = this.#options;
    this.#joined = true;
    world.checkers.expect(
      clusterUuid === CLUSTER_UUID,
      'join',
      `${name} was let into cluster ${clusterUuid}`,
    );
    const { peerId } = world.contact(name);
    const value = { origin: 'joiner', clusterUuid, clusterName, name, peerId, members };
    world.host(name).disk.apply([{ op: 'put', key: FIRST_RECORD_KEY, value }]);
    world.boot(name);
    onJoined();
  }

  #retry(attempt: number): void {
    if (attempt !== this.#attempt || this.#joined) return;
    this.#attempt++;
    this.#options.world.queue.after(PAUSE_MS, () => {
      if (!this.#joined) this.start();
    });
  }
}
