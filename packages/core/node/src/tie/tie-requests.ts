import { refusal } from '@holdfast/cluster-state';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import type { Uses } from '../node-context.ts';
import { recordRequest } from '../replicated/authorship.ts';

type Context = Uses<'outbox' | 'replica' | 'wallMs'>;

export type FenceRequest = Extract<ApiRequest, { kind: 'fence' }>;

/** The operators' requests to fence the other of two voters in a tie. They wait for the outcome. */
export class TieRequests {
  readonly #context: Context;
  readonly #waiting = new Map<number, FenceRequest>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** The request that determines the order; undefined if there is none. */
  get first(): FenceRequest | undefined {
    return this.#waiting.values().next().value;
  }

  add(requestId: number, request: FenceRequest): void {
    this.#waiting.set(requestId, request);
  }

  failed(problem: string): void {
    this.#respond(({ node }) => refusal('FENCING_FAILED', { node, problem }));
  }

  /** Responds once the tie is over. Only a leader can add a request to the audit record. */
  tieEnded({ isConfirmed }: { isConfirmed: boolean }): void {
    if (!isConfirmed) {
      this.failed('the node is reachable again');
      return;
    }
    this.#respond((request) => {
      const { node, action } = request;
      recordRequest(this.#context, { kind: 'fenceRequest', node, method: action }, request);
      return { ok: true, value: { node, action } };
    });
  }

  #respond(responseTo: (request: FenceRequest) => ApiResponse): void {
    for (const [requestId, request] of this.#waiting)
      this.#context.outbox.emit({ kind: 'answer', requestId, response: responseTo(request) });
    this.#waiting.clear();
  }
}
