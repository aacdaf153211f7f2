import {
  asStopped,
  isFailedProbe,
  type NodeRecord,
  neverRan,
  newestRecord,
  type ReadOnlyNode,
  type ReportedState,
  type ReportRegistry,
  unusableAgentFailure,
} from '@holdfast/cluster-state';
import { type GraphAction, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import { executingNode, isProbe } from '@holdfast/transition';
import type { TrackedInstances } from './tracked-instances.ts';

interface ProbeRetry {
  /** Whether the resource may be running on the node, so that other actions must wait for the probe. */
  readonly isBlocking: boolean;
  pauseMs: number;
  /** When the probe is next retried; undefined while a retry is in flight. */
  dueAtMs: number | undefined;
}

/** Initial delay before a failed probe is retried, in milliseconds. Doubles with each retry. */
const INITIAL_BACKOFF_MS = 60_000;
const MAX_BACKOFF_MS = 15 * 60_000;

/**
 * Handles probes that failed or timed out for a resource that another node owns. Pacemaker considers such a resource
 * multiply active and stops both instances, so a hanging agent on a node that has just rejoined would stop a healthy
 * service elsewhere. The log shows no second instance, so the resource counts as stopped on that node, and the probe is
 * retried until it gives a definite result.
 *
 * Also repeats the probe of a resource that is blocked because its secret is unavailable.
 */
export class FailedProbes {
  readonly #context: ReadOnlyNode;
  readonly #reports: ReportRegistry;
  readonly #tracked: TrackedInstances;
  /** Pending retries, keyed by node, incarnation and resource. */
  readonly #retries = new Map<string, ProbeRetry>();

  constructor(context: ReadOnlyNode, reports: ReportRegistry, tracked: TrackedInstances) {
    this.#context = context;
    this.#reports = reports;
    this.#tracked = tracked;
  }

  /** Returns the history for the policy engine, with an inconclusive probe replaced by "not running". */
  readonly read = (member: NodeRecord, entry: ReportedState, history: ResourceHistory): ResourceHistory =>
    this.#isInconclusive(member, entry, history) ? asStopped(history) : history;

  /** Returns true if the action is the retry of a failed probe that nothing needs to wait for. */
  isRetry(action: GraphAction): boolean {
    const { resource } = action;
    const member = executingNode(action);
    const incarnation = this.#context.replica.state.members.get(member)?.incarnation ?? 0;
    return (
      resource !== undefined &&
      isProbe(action) &&
      this.#retries.get(nameOf(member, incarnation, resource.id))?.isBlocking === false
    );
  }

  /** Schedules a retry for each currently inconclusive probe, and drops the resolved ones. */
  scan(): void {
    const { nowMs, replica } = this.#context;
    const unclear = new Map<string, boolean>();
    for (const member of replica.state.members.values()) {
      const entry = this.#reports.current(member.name, member.incarnation);
      if (member.status !== 'admitted' || !entry) continue;
      for (const history of entry.histories.values()) {
        const isBlocking = newestRecord(history)?.opStatus === OP_STATUS.noSecrets;
        if (isBlocking || this.#isInconclusive(member, entry, history))
          unclear.set(nameOf(member.name, member.incarnation, history.id), isBlocking);
      }
    }
    for (const [key, { dueAtMs }] of this.#retries)
      if (!unclear.has(key) && (dueAtMs !== undefined || this.#hasResult(key))) this.#retries.delete(key);
    for (const [key, isBlocking] of unclear) {
      const known = this.#retries.get(key);
      if (known?.dueAtMs !== undefined) continue;
      const pauseMs = known && !isBlocking ? Math.min(MAX_BACKOFF_MS, 2 * known.pauseMs) : INITIAL_BACKOFF_MS;
      this.#retries.set(key, { isBlocking, pauseMs, dueAtMs: nowMs + pauseMs });
    }
  }

  /** Returns the probes to repeat now, and records them as in flight. */
  takeDue(): { readonly node: string; readonly resource: string }[] {
    const { nowMs } = this.#context;
    if (this.nextDeadlineMs() > nowMs) return [];
    return [...this.#retries].flatMap(([key, retry]) => {
      if (retry.dueAtMs === undefined || retry.dueAtMs > nowMs) return [];
      retry.dueAtMs = undefined;
      const [node = '', , resource = ''] = key.split(' ');
      return { node, resource };
    });
  }

  nextDeadlineMs(): number {
    let soonestMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs } of this.#retries.values()) soonestMs = Math.min(soonestMs, dueAtMs ?? soonestMs);
    return soonestMs;
  }

  #hasResult(key: string): boolean {
    const [name = '', incarnation, resource = ''] = key.split(' ');
    const entry = this.#reports.current(name, Number(incarnation));
    return entry === undefined || entry.histories.has(resource);
  }

  #isInconclusive(member: NodeRecord, entry: ReportedState, history: ResourceHistory): boolean {
    const { replica } = this.#context;
    return (
      history.triedWith !== undefined &&
      isFailedProbe(history) &&
      newestRecord(history)?.opStatus !== OP_STATUS.pending &&
      unusableAgentFailure(history) === undefined &&
      replica.facts.isExclusive(history.id) &&
      this.#tracked.wasOwnedElsewhere(member.name, history.id) &&
      neverRan(replica.state, member, entry, history)
    );
  }
}

function nameOf(member: string, incarnation: number, resource: string): string {
  return `${member} ${incarnation} ${resource}`;
}
