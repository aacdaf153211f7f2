import { orInternalError, refusal } from '@holdfast/cluster-state';
import type { ClientRequests, LocalRequestParts, NodeContext } from '@holdfast/node';
import { declarer } from '@holdfast/node';
import { type ActionOutcome, NEVER } from '@holdfast/ports';
import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import { claimProblem } from './claim-requests.ts';
import { DlmViews } from './dlm-requests.ts';
import { type FailRequest, notRunning } from './fail-requests.ts';
import { reachabilityProblem } from './fence-requests.ts';
import { RequestForwarder } from './request-forwarder.ts';

/** The request has taken effect, so its response does not wait long for a leader that is slow. Milliseconds. */
const REPORT_MS = 1000;

/** Handles requests from local clients: serves those that concern only this node and forwards the rest. */
export class LocalRequests implements ClientRequests {
  readonly #context: NodeContext;
  readonly #parts: LocalRequestParts;
  readonly #forwarder: RequestForwarder;
  readonly #dlmViews: DlmViews;
  /** The operators' requests that have changed this node. A wait that follows one asks the leader, which must know. */
  #unreported: { readonly requestId: number; readonly response: ApiResponse; readonly untilMs: number }[] =
    [];

  constructor(context: NodeContext, parts: LocalRequestParts) {
    this.#context = context;
    this.#parts = parts;
    this.#forwarder = new RequestForwarder(context);
    this.#dlmViews = new DlmViews(context);
  }

  accept(requestId: number, request: ApiRequest): void {
    if (request.kind === 'fence' && this.#parts.tieBreak.fenceOnRequest(requestId, request)) return;
    const response = this.#handleLocally(request);
    const awaitsReport =
      request.by !== undefined && (request.kind === 'attribute' || request.kind === 'fail');
    if (response?.ok && awaitsReport)
      this.#unreported.push({ requestId, response, untilMs: this.#context.nowMs + REPORT_MS });
    else if (response) this.#context.outbox.emit({ kind: 'answer', requestId, response });
    else if (request.kind === 'dlmView') this.#dlmViews.accept(requestId, request.after);
    else if (request.kind === 'resourceAction') this.#runAction(requestId, request);
    else this.#forwarder.accept(requestId, request);
    if (request.kind === 'leave') this.#parts.shutdown.begin(request.timeoutMs);
  }

  responded(id: number, response: ApiResponse): void {
    this.#forwarder.responded(id, response);
  }

  leaderChanged(leader: string | undefined): void {
    this.#forwarder.leaderChanged(leader);
  }

  advance(): void {
    this.#forwarder.advance();
    this.#dlmViews.advance();
    if (this.#unreported.length === 0) return;
    const { outbox, replica, nowMs } = this.#context;
    const isOver = this.#parts.member.isReported || replica.consensus.leader === undefined;
    const due = this.#unreported.filter(({ untilMs }) => isOver || nowMs >= untilMs);
    this.#unreported = this.#unreported.slice(due.length);
    for (const { requestId, response } of due) outbox.emit({ kind: 'answer', requestId, response });
  }

  nextDeadlineMs(): number {
    return Math.min(
      this.#forwarder.nextDeadlineMs(),
      this.#dlmViews.nextDeadlineMs(),
      this.#unreported[0]?.untilMs ?? NEVER,
    );
  }

  #handleLocally(request: ApiRequest): ApiResponse | undefined {
    const { member, statusPublisher } = this.#parts;
    switch (request.kind) {
      case 'status':
        if (request.ofLeader && this.#hasRemoteLeader()) return undefined;
        return { ok: true, value: request.ofSelf ? statusPublisher.ofSelf() : statusPublisher.now() };
      case 'preview':
        if (!request.local) return undefined;
        return orInternalError<ApiResponse>(() => ({
          ok: true,
          value: { now: statusPublisher.localState(), after: null },
        }));
      case 'leave':
        return { ok: true, value: { leaving: true } };
      case 'attribute':
        // A transient attribute of this node needs no leader: the next leader receives it with the first report.
        if (request.lifetime !== 'reboot' || request.node !== this.#context.options.name) return undefined;
        member.setTransientAttribute(request.name, request.value, request.dampenMs);
        return { ok: true, value: null };
      case 'fail':
        return this.#fail(request);
      case 'claim':
        return claimProblem(request);
      case 'confirmFenced':
        return this.#confirmFenced(request);
      default:
        return undefined;
    }
  }

  #runAction(requestId: number, request: Extract<ApiRequest, { kind: 'resourceAction' }>): void {
    const { outbox, nowMs, wallMs } = this.#context;
    const respond = (value: ActionOutcome) =>
      outbox.emit({ kind: 'answer', requestId, response: { ok: true, value } });
    this.#parts.member.operations.request(request, respond, nowMs, wallMs);
  }

  #hasRemoteLeader(): boolean {
    const { leader, self } = this.#context.replica.consensus;
    return leader !== undefined && leader !== self;
  }

  /** Marking a local instance as failed needs no leader, so only requests about other nodes are forwarded. */
  #fail(request: FailRequest): ApiResponse | undefined {
    const { options, wallMs } = this.#context;
    if (request.node !== options.name) return undefined;
    const isKnown = this.#parts.member.operations.declareFailed(
      request.resource,
      declarer(request),
      this.#context.nowMs,
      wallMs,
    );
    return isKnown ? { ok: true, value: null } : notRunning(request);
  }

  /** Without a leader, an operator's confirmation can make this node the leader and is then recorded (rule 9). */
  #confirmFenced({
    node,
    operator,
  }: Extract<ApiRequest, { kind: 'confirmFenced' }>): ApiResponse | undefined {
    const { replica, options } = this.#context;
    const { tieBreak } = this.#parts;
    if (replica.consensus.leader !== undefined || !tieBreak.isOtherVoter(node)) return undefined;
    const reachable = reachabilityProblem(this.#context, node);
    if (reachable) return reachable;
    const problem = tieBreak.confirmByOperator(node, operator);
    return problem === undefined
      ? undefined
      : refusal('GO_ON_REFUSED', { node, self: options.name, problem });
  }
}
