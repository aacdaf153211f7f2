import { refusal } from '@holdfast/cluster-state';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ApiResponse, ReadIndexRequest } from '@holdfast/protocol';
import { expectsLeader } from '@holdfast/status';
import { LocalReads } from './local-reads.ts';

interface Forwarded {
  readonly requestId: number;
  readonly request: ApiRequest;
  readonly sinceMs: number;
  /** For a fence request, the incarnation of the node to be fenced. */
  readonly targetIncarnation: number;
  readonly deadlineMs: number;
  /** Time by which a leader must be known. */
  readonly leaderDeadlineMs: number;
  /** The leader that the request was sent to; undefined while no leader is known. */
  to: string | undefined;
  /** The term in which it was sent. */
  term: number;
  /** Whether the leader changed after a fence request was sent. The outcome is then read from the log. */
  isOrphan: boolean;
  /** The last term whose leader refused the request because it had been deposed. */
  readonly refusedInTerm?: number;
}

const MAX_REQUESTS = 1000;
const LEADER_WAIT_MS = 5000;
const READ_INDEX: ReadIndexRequest = { kind: 'readIndex' };
/** The details of a NO_LEADER error after which the client may repeat its request, and will probably succeed. */
const ELECTION = { election: 'pending' } as const;

/** Returns whether a request does no harm if two leaders execute it. */
function isRepeatable(request: ApiRequest): boolean {
  if (request.kind === 'change') return request.dryRun === true;
  return ['preview', 'explain', 'transition', 'cleanup', 'token'].includes(request.kind);
}

/** Forwards local requests to the leader and relays its responses. Every request completes in bounded time. */
export class RequestForwarder {
  readonly #context: NodeContext;
  readonly #waiting = new Map<number, Forwarded>();
  readonly #reads: LocalReads;
  #nextId: number;
  #unsent = 0;

  constructor(context: NodeContext) {
    this.#context = context;
    this.#reads = new LocalReads(context);
    // Ids are unique across incarnations, so that a late response cannot match a request made after a restart.
    this.#nextId = context.incarnation * 1_000_000_000 + 1;
  }

  accept(requestId: number, request: ApiRequest): void {
    const { outbox, nowMs, timing, lifecycle } = this.#context;
    // An agent that waited for a leader would delay the stops of a fenced node.
    if (outbox.isOffline && lifecycle.state === 'fenced') {
      outbox.emit({ kind: 'answer', requestId, response: refusal('NO_LEADER') });
      return;
    }
    if (this.#waiting.size + this.#reads.size >= MAX_REQUESTS) {
      const response = refusal('TOO_MANY_REQUESTS', { limit: MAX_REQUESTS });
      outbox.emit({ kind: 'answer', requestId, response });
      return;
    }
    const deadlineMs = nowMs + (request.kind === 'fence' ? 10 * timing.requestMs : timing.requestMs);
    const bound = this.#withIncarnation(request);
    const targetIncarnation = request.kind === 'fence' ? this.#incarnationOf(request.node) : 0;
    this.#enqueue({ requestId, request: bound, sinceMs: nowMs, targetIncarnation, deadlineMs });
  }

  #enqueue(entry: Omit<Forwarded, 'leaderDeadlineMs' | 'to' | 'term' | 'isOrphan'>): void {
    const { nowMs, timing } = this.#context;
    const waitMs = Math.max(LEADER_WAIT_MS, 2 * timing.detectionMs);
    const leaderDeadlineMs = Math.min(nowMs + waitMs, entry.deadlineMs);
    this.#waiting.set(this.#nextId++, {
      ...entry,
      leaderDeadlineMs,
      to: undefined,
      term: 0,
      isOrphan: false,
    });
    this.#unsent++;
  }

  /** Binds a request that concerns an incarnation to the one known now, as it may be delivered late (rule 8). */
  #withIncarnation(request: ApiRequest): ApiRequest {
    const self = { node: this.#context.options.name, incarnation: this.#context.incarnation };
    if (request.kind === 'claim') return { ...request, life: self };
    if (request.kind === 'dlm') return { ...request, from: self };
    if (request.kind === 'drain') return { ...request, from: { node: self.node } };
    if (request.kind !== 'confirmFenced') return request;
    return { ...request, incarnation: this.#incarnationOf(request.node) };
  }

  #incarnationOf(node: string): number {
    return this.#context.replica.state.members.get(node)?.incarnation ?? 0;
  }

  #isConfirmed(node: string, targetIncarnation: number): boolean {
    return (
      (this.#context.replica.state.confirmations.get(node)?.targetIncarnation ?? -1) >= targetIncarnation
    );
  }

  responded(id: number, response: ApiResponse): void {
    const waiting = this.#waiting.get(id);
    if (!waiting) return;
    this.#waiting.delete(id);
    const { requestId, request, deadlineMs, to, term } = waiting;
    const isDeposed = to !== undefined && !response.ok && response.error.code === 'NO_LEADER';
    if (request.kind !== 'configuration') {
      // A deposed leader may have committed a removal that it refuses.
      const mayRepeat = isDeposed && request.kind !== 'removeMember';
      const answer = mayRepeat ? refusal('NO_LEADER', ELECTION) : response;
      this.#context.outbox.emit({ kind: 'answer', requestId, response: answer });
    }
    // A deposed leader's refusal can arrive before the news of its successor.
    else if (isDeposed) this.#enqueue({ ...waiting, refusedInTerm: term });
    else this.#reads.confirmed(requestId, response, deadlineMs);
  }

  /**
   * Fails the requests that were sent to the previous leader, because their outcome is unknown. Fence requests instead
   * wait for the confirmation to appear in the log, as fencing one of two voters always costs the leader its majority.
   * A read of the configuration has no effect, so it is sent to the next leader. The client may repeat other harmless
   * requests.
   */
  leaderChanged(leader: string | undefined): void {
    for (const [id, entry] of this.#waiting) {
      const { to, sinceMs, request } = entry;
      if (to === undefined || to === leader) continue;
      if (request.kind === 'fence' && request.action !== 'on') {
        entry.isOrphan = true;
        continue;
      }
      if (request.kind === 'configuration') {
        this.#waiting.delete(id);
        this.#enqueue(entry);
        continue;
      }
      if (isRepeatable(request)) {
        this.responded(id, refusal('NO_LEADER', ELECTION));
        continue;
      }
      const timeoutMs = Math.ceil(this.#context.nowMs - sinceMs);
      const problem = 'the leader changed before responding; the request may or may not have taken effect';
      this.responded(
        id,
        refusal('TIMEOUT', { operation: 'the request', timeoutMs, problem, election: 'interrupted' }),
      );
    }
  }

  advance(): void {
    this.#reads.advance();
    if (this.#waiting.size === 0) return;
    const { nowMs, outbox, replica, timing } = this.#context;
    const { leader, term } = replica.consensus;
    if (leader !== undefined && this.#unsent > 0) {
      for (const [id, entry] of this.#waiting) {
        if (entry.to !== undefined || entry.refusedInTerm === term) continue;
        entry.to = leader;
        entry.term = term;
        this.#unsent--;
        const { request } = entry;
        const outgoing = request.kind === 'configuration' ? READ_INDEX : request;
        outbox.send(leader, { kind: 'request', id, request: outgoing });
      }
    }
    for (const [id, { deadlineMs, leaderDeadlineMs, to, isOrphan, request, targetIncarnation }] of this
      .#waiting) {
      if (isOrphan && request.kind === 'fence' && this.#isConfirmed(request.node, targetIncarnation))
        this.responded(id, { ok: true, value: { node: request.node, action: request.action } });
      else if (to === undefined && nowMs >= leaderDeadlineMs) {
        this.#unsent--;
        this.responded(id, refusal('NO_LEADER', expectsLeader(this.#context) ? ELECTION : {}));
      } else if (nowMs >= deadlineMs) {
        const problem = 'the leader did not respond; the request may or may not have taken effect';
        this.responded(
          id,
          refusal('TIMEOUT', { operation: 'the request', timeoutMs: timing.requestMs, problem }),
        );
      }
    }
  }

  nextDeadlineMs(): number {
    let soonestMs = this.#reads.nextDeadlineMs();
    for (const { deadlineMs, leaderDeadlineMs, to } of this.#waiting.values()) {
      const limitMs = to === undefined ? leaderDeadlineMs : deadlineMs;
      soonestMs = Math.min(soonestMs, limitMs);
    }
    return soonestMs;
  }
}
