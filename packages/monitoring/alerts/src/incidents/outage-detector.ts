import { assessResource, isService, listed } from '@holdfast/health';
import {
  FINDINGS,
  type Incident,
  type Outage,
  reportedId,
  type StatusReport,
  type TypedEvent,
} from '@holdfast/protocol';
import { durationText } from '@holdfast/text';

/** Interval at which a node renews its record. It bounds the error of the start of an outage. */
export const RECORD_INTERVAL_MS = 60_000;
/** How long the report waits for resources after all nodes are accounted for. Later ones have their own incident. */
const START_WAIT_MS = 60_000;

/** What a node last knew about the running cluster. A daemon that stops cleanly deletes it. */
export interface RunningRecord {
  /** Epoch milliseconds. */
  readonly atMs: number;
  readonly bootId: string;
  /** The incarnation of each node that was online. */
  readonly incarnations: Readonly<Record<string, number>>;
  readonly resources: readonly string[];
}

/** An outage of the whole cluster that is over. */
export interface ClusterOutage {
  readonly incident: Omit<Incident, 'id'>;
  readonly outages: readonly Outage[];
}

/** Returns the record for a status of a leader that has quorum. */
export function runningRecord(status: StatusReport, bootId: string, atMs: number): RunningRecord {
  const online = status.nodes.filter(({ state, witness }) => state === 'online' && !witness);
  const incarnations = Object.fromEntries(online.map(({ name, incarnation }) => [name, incarnation]));
  const running = status.resources.filter((each) => isService(each) && each.nodes.length > 0);
  return { atMs, bootId, incarnations, resources: running.map(({ id }) => id) };
}

/**
 * Decides, after an unclean end of this daemon, whether the whole cluster was down: no node has kept its incarnation,
 * and the resources had to be started again. Every node decides, and the leader reports.
 */
export class OutageDetector {
  readonly #before: RunningRecord;
  readonly #sinceMs: number;
  /** The resources that are known to have stopped. They can survive their daemon, but not a reboot. */
  readonly #stopped: Set<string>;
  /** The starts in each unfinished transition. A probe that finds a resource running cancels its start. */
  readonly #planned = new Map<string, readonly string[]>();
  /** When each resource was first seen to run again, in epoch milliseconds. */
  readonly #backMs = new Map<string, number>();
  #isFirstStatus = true;
  #accountedMs: number | undefined;

  /** @param startMs when this daemon started, in epoch milliseconds */
  constructor(before: RunningRecord, bootId: string, startMs: number) {
    this.#before = before;
    this.#sinceMs = Math.round((before.atMs + Math.min(before.atMs + RECORD_INTERVAL_MS, startMs)) / 2);
    this.#stopped = new Set(bootId === before.bootId ? [] : before.resources);
  }

  onEvent({ event, fields }: TypedEvent): void {
    if (event === 'transition') {
      const starts = fields.steps
        .filter(({ operation }) => operation === 'start')
        .map(({ resource }) => resource);
      if (starts.length > 0) this.#planned.set(fields.transition, starts);
    } else if (event === 'transition-ended') {
      this.#planned.delete(fields.transition);
      for (const instance of fields.started ?? []) this.#stopped.add(instance);
    }
  }

  /** Takes a status of a leader that has quorum. Returns `unknown` until the cluster has recovered. */
  observe(status: StatusReport, self: string, wallMs: number): ClusterOutage | 'none' | 'unknown' {
    const { incarnations, resources } = this.#before;
    const nodes = status.nodes.filter(({ name }) => Object.hasOwn(incarnations, name));
    const expected = status.resources.filter(({ id, disabled }) => !disabled && resources.includes(id));
    // A node that returns to a working cluster has a record from before changes that it has missed.
    const isLate =
      this.#isFirstStatus && status.leader !== self && expected.some((each) => each.nodes.length > 0);
    this.#isFirstStatus = false;
    if (isLate) return 'none';
    for (const each of expected)
      if (assessResource(each, status).service !== 'up') this.#backMs.delete(each.id);
      else if (!this.#backMs.has(each.id)) this.#backMs.set(each.id, wallMs);
    const isUnaccounted = nodes.some(({ state }) => ['pending', 'unclean', 'unknown'].includes(state));
    // A new leader lists the nodes as the log does, until it has heard from them.
    const isUnchanged = nodes.some(
      ({ name, state, incarnation }) => state === 'online' && incarnation === incarnations[name],
    );
    if (isUnaccounted) return 'unknown';
    this.#accountedMs ??= wallMs;
    const isBack =
      !isUnchanged && this.#planned.size === 0 && expected.every(({ id }) => this.#backMs.has(id));
    if (!isBack && wallMs - this.#accountedMs < START_WAIT_MS) return 'unknown';
    if (isUnchanged || status.leader !== self) return 'none';
    // A transition that outlasts the wait has passed its probes, so its starts count.
    const instances = [...this.#stopped, ...[...this.#planned.values()].flat()];
    const stopped = new Set(instances.map((each) => reportedId(status.resources, each)));
    const down = expected.map(({ id }) => id).filter((id) => stopped.has(id) || !this.#backMs.has(id));
    return down.length === 0 ? 'none' : this.#outageOf(down, wallMs);
  }

  #outageOf(resources: readonly string[], wallMs: number): ClusterOutage {
    const outages = resources.map((resource) => {
      const untilMs = this.#backMs.get(resource) ?? wallMs;
      // The clock may have been set back by the reboot.
      return { resource, sinceMs: Math.min(this.#sinceMs, untilMs), untilMs };
    });
    const resolvedMs = outages.reduce((latest, { untilMs }) => Math.max(latest, untilMs), 0);
    const sinceMs = Math.min(this.#sinceMs, resolvedMs);
    const duration = durationText(resolvedMs - sinceMs);
    const incident = {
      code: 'CLUSTER_OUTAGE',
      severity: FINDINGS.CLUSTER_OUTAGE.level,
      summary: `The whole cluster was down for about ${duration}, which stopped ${listed(resources)}`,
      cause: `All nodes stopped without a shutdown at about ${new Date(sinceMs).toISOString().slice(0, 19)}Z`,
      help: null,
      nodes: Object.keys(this.#before.incarnations),
      resources,
      sinceMs,
      resolvedMs,
    } as const;
    return { incident, outages };
  }
}
