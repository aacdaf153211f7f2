import { resourceIdOf } from '@holdfast/model';
import { FINDINGS, type Incident, type StatusReport } from '@holdfast/protocol';
import { command, mergeProblems, sentenceOf } from '../problem.ts';
import type { Condition, Wait } from './condition.ts';
import { conditionsOf, quorumCondition, resourceKey } from './incident-conditions.ts';
import { activeKeys, type LedgerEntry } from './incident-ledger.ts';
import { RenamedResources } from './renamed-resources.ts';
import { RepeatedFailures } from './repeated-failures.ts';

/** The values of the cluster options `incident-delay`, `incident-warning-delay` and `incident-maintenance-delay`. */
export interface IncidentDelays {
  readonly outageMs: number;
  readonly warningMs: number;
  readonly maintenanceMs: number;
}

/** A moment on the monotonic clock, which measures the delays, and on the wall clock, which dates incidents. */
export interface Moment {
  readonly nowMs: number;
  readonly wallMs: number;
}

interface HeldCondition {
  readonly condition: Condition;
  /** Since when the condition holds and is not explained by another. */
  readonly since: Moment;
  /** Since when the condition has its present wait. */
  readonly waitsSinceMs: number;
}

/** The wait `recovery`, in multiples of `incident-delay`. */
const RECOVERY_DELAYS = 6;
/** A condition must keep its wait for this long, because a status between two transitions can look like a fault. */
const CONFIRMATION_MS = 1000;
/** Beyond this number of open incidents with one code, further conditions join the newest of them. */
const MAX_OPEN_PER_CODE = 20;
const MAX_SENTENCES = 3;
/** The longest time between two status reports of a leader. */
const STATUS_INTERVAL_MS = 5000;

/**
 * Decides when incidents open and end. Every node observes the status, so that a new leader knows how long each
 * condition has held. Only the node that is responsible for incidents asks for decisions.
 */
export class IncidentDetector {
  readonly #newId: () => string;
  readonly #failures = new RepeatedFailures();
  readonly #renamed = new RenamedResources();
  readonly #reportedNodes = new Set<string>();
  #held = new Map<string, HeldCondition>();
  /** Since when nothing keeps each open incident open, by its id. */
  #clear = new Map<string, Moment>();
  /** Since when each condition of an open incident has not held, by its key, on the monotonic clock. */
  #endedMs = new Map<string, number>();
  /** Whether the present period without a leader has had its incident. The other side may resolve it too early. */
  #isQuorumLossReported = false;

  constructor(newId: () => string) {
    this.#newId = newId;
  }

  /** Returns whether an incident may open or end before the leader's next regular status report. */
  isWaiting(open: readonly LedgerEntry[], delays: IncidentDelays, now: Moment): boolean {
    const soon = { ...now, nowMs: now.nowMs + STATUS_INTERVAL_MS };
    return this.#clear.size > 0 || this.#uncovered(open).some((each) => isDue(each, delays, soon));
  }

  /** Observes a status report of a leader that has quorum. */
  observe(status: StatusReport, open: readonly LedgerEntry[], now: Moment): void {
    this.#isQuorumLossReported = false;
    const isReported = (id: string) =>
      open.some(({ incident }) => incident.resources.some((each) => resourceIdOf(each) === id));
    for (const [from, to] of this.#renamed.observe(status.resources, isReported))
      this.#failures.rename(from, to);
    this.#failures.observe(status.failures, now.nowMs);
    for (const { name, state } of status.nodes) if (state === 'online') this.#reportedNodes.delete(name);
    for (const { incident } of open)
      if (incident.code === 'NO_QUORUM' || incident.code === 'FENCING_FAILED')
        for (const name of incident.nodes) this.#reportedNodes.add(name);
    const unstable = this.#failures.unstable(now.nowMs);
    const formerId = (id: string) => this.#renamed.formerId(id);
    const followsQuorumLoss = open.some(({ incident }) => incident.code === 'NO_QUORUM');
    const conditions = conditionsOf(status, {
      reportedNodes: this.#reportedNodes,
      unstable,
      formerId,
      followsQuorumLoss,
    });
    // The forecast is absent while it is computed, which says nothing about redundancy.
    const isUnknown = status.forecast === undefined;
    const redundancy = isUnknown ? this.#held.get('NO_REDUNDANCY')?.condition : undefined;
    const isWhole = status.nodes.every(({ state }) => state === 'online');
    if (redundancy) conditions.push(isWhole ? redundancy : { ...redundancy, wait: 'never' });
    this.#hold(conditions, now);
    const covered = new Set(open.flatMap(activeKeys));
    const isRecovering = conditions.some(
      ({ code, wait, key }) => code === 'RESOURCE_DOWN' && wait === 'recovery' && !covered.has(key),
    );
    // An incident also lasts until its resources are back, unless they have an incident of their own by then.
    const isOver = (entry: LedgerEntry) =>
      !(isUnknown && entry.incident.code === 'NO_REDUNDANCY') &&
      !(isRecovering && entry.incident.code === 'NO_QUORUM') &&
      !activeKeys(entry).some((key) => this.#held.has(key)) &&
      !entry.incident.resources.map(resourceKey).some((key) => this.#held.has(key) && !covered.has(key));
    const over = open.filter(isOver).map(({ incident }) => incident.id);
    this.#clear = new Map(over.map((id) => [id, this.#clear.get(id) ?? now]));
    const ended = [...covered].filter((key) => !this.#held.has(key));
    this.#endedMs = new Map(ended.map((key) => [key, this.#endedMs.get(key) ?? now.nowMs]));
  }

  /**
   * Observes the status of a node that has no leader. Nothing else is known then, so no other incident opens or ends.
   * @param since when the node lost its leader
   * @param isStarting whether the node has had no leader since it started; its peers may be starting too
   */
  observeLeaderless(
    status: StatusReport,
    open: readonly LedgerEntry[],
    since: Moment,
    isStarting: boolean,
  ): void {
    this.#isQuorumLossReported ||= open.some(({ incident }) => incident.code === 'NO_QUORUM');
    const wait = this.#isQuorumLossReported ? 'never' : isStarting ? 'recovery' : FINDINGS.NO_QUORUM.delay;
    const condition = quorumCondition(status, wait);
    this.#held.set(condition.key, { condition, since, waitsSinceMs: since.nowMs });
    this.#clear.clear();
    this.#endedMs.clear();
  }

  /** Returns the entries to open, to extend and to resolve, in that order. */
  decide(
    open: readonly LedgerEntry[],
    delays: IncidentDelays,
    now: Moment,
    hasLeader: boolean,
  ): LedgerEntry[] {
    const uncovered = this.#uncovered(open).filter(
      ({ condition }) => hasLeader === (condition.code !== 'NO_QUORUM'),
    );
    const changes: LedgerEntry[] = [];
    for (const [code, all] of Map.groupBy(uncovered, ({ condition }) => condition.code)) {
      const due = all.filter((each) => isDue(each, delays, now));
      if (due.length === 0) continue;
      // Outages that begin together almost always have one cause, so those that are not yet due share the incident.
      const beganMs = due.reduce((latest, { since }) => Math.max(latest, since.nowMs), -Infinity);
      const together = all.filter(
        ({ condition: { wait }, since }) =>
          wait === 'outage' || (wait !== 'never' && Math.abs(since.nowMs - beganMs) <= delays.outageMs),
      );
      const sameCode = open.filter(({ incident }) => incident.code === code);
      changes.push(
        ...this.#report(code === 'RESOURCE_DOWN' ? [...new Set([...due, ...together])] : due, sameCode, now),
      );
    }
    return [...changes, ...open.flatMap((entry) => this.#update(entry, delays, now))];
  }

  #uncovered(open: readonly LedgerEntry[]): HeldCondition[] {
    const covered = new Set(open.flatMap(activeKeys));
    return [...this.#held.values()].filter(({ condition }) => !covered.has(condition.key));
  }

  #report(held: readonly HeldCondition[], open: readonly LedgerEntry[], now: Moment): LedgerEntry[] {
    const byFamily = new Map(
      open.flatMap((entry) =>
        activeKeys(entry).map((key) => [this.#held.get(key)?.condition.family, entry] as const),
      ),
    );
    const overflow = open.length >= MAX_OPEN_PER_CODE ? open.at(-1) : undefined;
    // A restart stops the dependents first, so their outage is older than that of the resource which then fails.
    const newestMs = open
      .slice(-1)
      .flatMap(activeKeys)
      .reduce((latest, key) => Math.max(latest, this.#held.get(key)?.since.nowMs ?? latest), -Infinity);
    const groups = Map.groupBy(held, ({ condition: { family, key, isWaiting, isBystander }, since }) =>
      [
        family === undefined ? undefined : byFamily.get(family),
        isWaiting || (isBystander && since.nowMs <= newestMs) ? open.at(-1) : overflow,
      ].find((entry) => entry !== undefined && !entry.released.includes(key)),
    );
    return [...groups].map(([entry, group]) => {
      const conditions = group.map(({ condition }) => condition);
      const keys = conditions.map(({ key }) => key);
      if (entry) return { ...entry, keys, incident: { ...entry.incident, ...subjectsOf(conditions) } };
      return { incident: incidentOf(this.#newId(), group, now), keys, released: [], progress: {} };
    });
  }

  /** Resolves an incident that has been over for long enough, or records what it affects now. */
  #update(entry: LedgerEntry, { outageMs, warningMs }: IncidentDelays, now: Moment): LedgerEntry[] {
    const { incident } = entry;
    const keys = activeKeys(entry);
    const clear = this.#clear.get(incident.id);
    // A daemon that has restarted needs several minutes to measure the same problem again.
    const settleMs = incident.code === 'EARLY_WARNING' ? 3 * warningMs : outageMs;
    if (clear === undefined) {
      const conditions = keys.flatMap((key) => this.#held.get(key)?.condition ?? []);
      const { resources } = subjectsOf(conditions);
      const hasEnded = (key: string) => now.nowMs - (this.#endedMs.get(key) ?? now.nowMs) > settleMs;
      const released = conditions.length === 0 ? [] : keys.filter(hasEnded);
      const revised = withCurrentCause(entry, conditions);
      if (resources.length === 0 && released.length === 0 && revised === entry) return [];
      return [{ ...revised, released, incident: { ...revised.incident, resources } }];
    }
    if (now.nowMs - clear.nowMs < settleMs) return [];
    return [{ ...entry, incident: { ...incident, resolvedMs: Math.max(incident.sinceMs, clear.wallMs) } }];
  }

  #hold(conditions: readonly Condition[], now: Moment): void {
    this.#held = new Map(
      conditions.map((condition) => {
        const known = this.#held.get(condition.key);
        if (known && condition.isUnknown) return [condition.key, known];
        const since = known === undefined || known.condition.wait === 'never' ? now : known.since;
        const waitsSinceMs = known?.condition.wait === condition.wait ? known.waitsSinceMs : now.nowMs;
        return [condition.key, { condition, since, waitsSinceMs }];
      }),
    );
  }
}

function isDue(
  { condition, since, waitsSinceMs }: HeldCondition,
  delays: IncidentDelays,
  now: Moment,
): boolean {
  const waits: Record<Wait, number> = {
    none: 0,
    outage: delays.outageMs,
    recovery: RECOVERY_DELAYS * delays.outageMs,
    warning: delays.warningMs,
    maintenance: delays.maintenanceMs,
    never: Number.POSITIVE_INFINITY,
  };
  return now.nowMs - since.nowMs >= waits[condition.wait] && now.nowMs - waitsSinceMs >= CONFIRMATION_MS;
}

function subjectsOf(conditions: readonly Condition[]): Pick<Incident, 'nodes' | 'resources'> {
  return {
    nodes: [...new Set(conditions.flatMap(({ nodes }) => nodes))],
    resources: [...new Set(conditions.flatMap(({ resources }) => resources))],
  };
}

function incidentOf(id: string, held: readonly HeldCondition[], now: Moment): Incident {
  const conditions = held.map(({ condition }) => condition);
  const { code, severity } = conditions[0] as Condition;
  return {
    id,
    code,
    severity,
    summary: summaryOf(conditions),
    ...explanationOf(conditions),
    ...subjectsOf(conditions),
    sinceMs: held.reduce(
      (earliest, { condition, since }) => Math.min(earliest, condition.sinceMs ?? since.wallMs),
      now.wallMs,
    ),
  };
}

function summaryOf(conditions: readonly Condition[]): string {
  const problems = conditions.flatMap((each) => each.problems);
  // Problems with the same predicate make one sentence, whatever their causes.
  const merged = mergeProblems(
    problems.map(({ cause: _cause, help: _help, retry: _retry, ...rest }) => rest),
  );
  const more = merged.length - MAX_SENTENCES;
  const sentences = [
    ...merged.slice(0, MAX_SENTENCES).map(sentenceOf),
    ...(more > 0 ? [`and ${more} more`] : []),
  ];
  return sentences.map((each, at) => (at < sentences.length - 1 ? each.replace(/\.$/, '') : each)).join('; ');
}

/** Returns the cause and the next step of an incident, which are those of its first problem. */
function explanationOf(conditions: readonly Condition[]): Pick<Incident, 'cause' | 'help' | 'remedy'> {
  const {
    problems: [problem] = [],
    resources: [resource] = [],
    code,
  } = conditions.find(({ problems }) => problems.length > 0) ?? {};
  const isOutage = resource !== undefined && (code === 'RESOURCE_DOWN' || code === 'RESOURCE_DEGRADED');
  const general = isOutage ? command('resource', 'why', resource) : command('status');
  const { help, remedy } = problem?.help || problem?.advice ? problem : general;
  return {
    cause: problem?.cause ?? null,
    help: [problem?.advice, help].filter(Boolean).join(' '),
    ...(remedy && { remedy }),
  };
}

/** Returns the entry with a new revision if its description has changed, and otherwise the entry itself. */
function withCurrentCause(entry: LedgerEntry, conditions: readonly Condition[]): LedgerEntry {
  const problems = conditions.flatMap((each) => each.problems);
  if (problems.length === 0) return entry;
  const { remedy, ...incident } = entry.incident;
  // The summary changes only if some resources are back while others stay down, so that a recovery does not alter it.
  const isPartlyOver =
    incident.code === 'RESOURCE_DOWN' &&
    subjectsOf(conditions).resources.length < incident.resources.length &&
    problems.every(({ level }) => level === 'critical');
  // A step of the recovery, such as a probe that a start waits for, has no next step and is not the outage's cause.
  const isStuck = (condition: Condition) => condition.problems.some(({ help }) => help !== undefined);
  const telling =
    incident.code === 'RESOURCE_DOWN' && incident.cause !== null ? conditions.filter(isStuck) : conditions;
  if (telling.length === 0) return entry;
  const explanation = explanationOf(telling);
  // A cleanup removes the record of a failure, which remains the cause until there is another.
  if (explanation.cause === null && remedy?.arguments[1] === 'cleanup' && !isPartlyOver) return entry;
  const current = {
    ...explanation,
    // The fencing of a node removes its failures too, and what is left of the incident may have no cause of its own.
    cause: explanation.cause ?? incident.cause,
    summary: isPartlyOver ? summaryOf(conditions) : incident.summary,
  };
  if ((['summary', 'cause', 'help'] as const).every((field) => current[field] === incident[field]))
    return entry;
  return { ...entry, revision: (entry.revision ?? 0) + 1, incident: { ...incident, ...current } };
}
