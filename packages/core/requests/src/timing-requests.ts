import { isVotePresent, nodesWithOtherTiming, refusal, storesNothing } from '@holdfast/cluster-state';
import { authorshipOf, type NodeContext, type Respond, toleranceOf } from '@holdfast/node';
import {
  type ApiRequest,
  DETECTION_TIMEOUT_MS,
  encodeAuditAction,
  SILENCE_TOLERANCE_MS,
  type TimingAnswer,
} from '@holdfast/protocol';
import { commitResponse } from './commit-response.ts';

type Request = Extract<ApiRequest, { kind: 'timing' }>;

/** Handles requests to change the cluster's timing. It records the change, which each `TimingFollower` carries out. */
export class TimingRequests {
  readonly #context: NodeContext;
  /** Whether a change is in flight. The next one must be checked against its result. */
  #isProposing = false;
  /** The nodes that had an armed watchdog at the last change. The log shows none while a node arms it again. */
  #armed: readonly string[] = [];

  constructor(context: NodeContext) {
    this.#context = context;
  }

  handle(request: Request, respond: Respond): void {
    const { replica, nowMs } = this.#context;
    const invalid =
      rangeProblem('toleranceMs', request.toleranceMs, SILENCE_TOLERANCE_MS) ??
      rangeProblem('detectionMs', request.detectionMs, {
        ...DETECTION_TIMEOUT_MS,
        min: DETECTION_TIMEOUT_MS.minSupported,
      });
    if (invalid) respond(refusal('REQUEST_INVALID', { problem: invalid }));
    else
      replica.read(
        (index) => (index === undefined ? respond(refusal('NO_LEADER')) : this.#decide(request, respond)),
        nowMs,
      );
  }

  #decide(request: Request, respond: Respond): void {
    const { replica } = this.#context;
    const { state } = replica;
    const { toleranceMs = state.timing.toleranceMs, detectionMs, origin } = request;
    const isDetectionNew = detectionMs !== undefined && detectionMs !== state.timing.detection?.timeoutMs;
    const answer = () => this.#progress();
    if (!isDetectionNew && toleranceMs === state.timing.toleranceMs && !this.#isProposing) {
      respond({ ok: true, value: answer() });
      return;
    }
    const problem = this.#problem(isDetectionNew);
    if (problem !== undefined) {
      respond(refusal('CONFIG_UNSUPPORTED', { problem: `cannot change the timing: ${problem}` }));
      return;
    }
    const change = { toleranceMs, ...(isDetectionNew && { detectionMs }) };
    const tolerance = { toleranceMs: String(toleranceMs) };
    const action = encodeAuditAction(
      isDetectionNew
        ? { kind: 'detection', ...tolerance, detectionMs: String(detectionMs) }
        : { kind: 'tolerance', ...tolerance },
    );
    const { by, atMs } = authorshipOf(this.#context, request);
    const author = { who: by?.user ?? origin, reason: by?.command ?? '', atMs, ...(by && { by }) };
    this.#isProposing = true;
    this.#armed = [...state.members.values()].flatMap(({ name, watchdogMs }) =>
      watchdogMs === null ? [] : name,
    );
    replica.propose(
      [
        { kind: 'clusterTiming', ...change },
        { kind: 'audit', action, ...author },
      ],
      (outcomes) => {
        this.#isProposing = false;
        respond(commitResponse(outcomes, answer));
      },
    );
  }

  #progress(): TimingAnswer {
    const { replica, maintenanceScope } = this.#context;
    const { state, facts } = replica;
    const rearming = this.#armed.filter((name) => {
      const { status, watchdogMs } = state.members.get(name) ?? {};
      const isWanted = facts.value('fencing-watchdog-timeout') > 0 && !maintenanceScope.coversNode(name);
      return status === 'admitted' && isWanted && (watchdogMs ?? 0) <= toleranceOf(replica);
    });
    return { pending: nodesWithOtherTiming(state), ...(rearming.length > 0 && { rearming }) };
  }

  #problem(isDetectionNew: boolean): string | undefined {
    const { state, consensus } = this.#context.replica;
    if (this.#isProposing) return 'another change is being committed';
    if (!isDetectionNew) return undefined;
    // `leaseOf` bounds a lease by the node's record and by the newest timeout, so no change may be skipped.
    const pending = nodesWithOtherTiming(state);
    if (pending.length > 0) return `the previous change has not reached ${pending.join(', ')}`;
    const absent = [...state.members.values()].find(
      ({ name, status }) =>
        status === 'admitted' &&
        name !== consensus.self &&
        (!isVotePresent(this.#context, name) || storesNothing(this.#context, name)),
    );
    return absent && `${absent.name} does not respond`;
  }
}

function rangeProblem(
  name: string,
  ms: number | undefined,
  { min, max }: { min: number; max: number },
): string | undefined {
  const isValid = ms === undefined || (Number.isInteger(ms) && ms >= min && ms <= max);
  return isValid ? undefined : `"${name}" must be a whole number from ${min} to ${max}`;
}
