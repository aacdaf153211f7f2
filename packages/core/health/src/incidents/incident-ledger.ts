import { type Incident, type StatusWarning, warningKey } from '@holdfast/protocol';

/** How far an incident has been reported to one recipient. The value only grows. */
export const PROGRESS = { due: 0, opened: 1, resolved: 2 } as const;

/** An incident that is open, or whose end some recipient has yet to learn. */
export interface LedgerEntry {
  readonly incident: Incident;
  /** The keys of the conditions that have been part of the incident. */
  readonly keys: readonly string[];
  /** Those of `keys` that ended while the incident went on. If one returns, it opens another incident. */
  readonly released: readonly string[];
  /** Counts the changes of the incident's cause and next step. The highest revision has the current ones. */
  readonly revision?: number;
  /** The `PROGRESS` of each recipient, by the key of its `AlertTarget`, and under its `acknowledgementKey`. */
  readonly progress: Readonly<Record<string, number>>;
}

/** The ledger as nodes gossip and store it. */
export interface LedgerData {
  readonly entries: readonly LedgerEntry[];
  /** The id and end time of incidents that are finished, so that a node that was away does not reopen them. */
  readonly finished: readonly (readonly [string, number])[];
  /** By `warningKey`, the time of the latest past event that an operator has dealt with. */
  readonly dismissed?: readonly (readonly [string, number])[];
}

const MAX_FINISHED = 500;

/** Returns the key in `progress` that is `resolved` once a recipient has been told of the acknowledgement. */
export function acknowledgementKey(recipient: string): string {
  return `${recipient} acknowledged`;
}

/**
 * The incidents of the cluster and the state of their alerts. Every part of an entry only grows, so copies can be
 * merged in any order. The Raft log cannot hold this state, because it accepts no writes in the worst incidents.
 */
export class IncidentLedger {
  readonly #entries = new Map<string, LedgerEntry>();
  #finished = new Map<string, number>();
  #dismissed = new Map<string, number>();

  get entries(): readonly LedgerEntry[] {
    return [...this.#entries.values()];
  }

  /** The entries of open incidents, oldest first. */
  get open(): readonly LedgerEntry[] {
    return this.entries
      .filter(({ incident }) => incident.resolvedMs === undefined)
      .sort((one, other) => one.incident.sinceMs - other.incident.sinceMs);
  }

  get(id: string): LedgerEntry | undefined {
    return this.#entries.get(id);
  }

  isDismissed(warning: StatusWarning): boolean {
    return warning.atMs !== undefined && this.#hasDismissed([warningKey(warning), warning.atMs]);
  }

  /** Merges one entry, and returns whether that changed the ledger. */
  put(entry: LedgerEntry): boolean {
    const { id } = entry.incident;
    const known = this.#entries.get(id);
    if (this.#finished.has(id) || (known && covers(known, entry))) return false;
    const merged = known ? mergeEntries(known, entry) : entry;
    const { resolvedMs } = merged.incident;
    if (
      resolvedMs !== undefined &&
      Object.values(merged.progress).every((each) => each === PROGRESS.resolved)
    )
      this.#finish([[id, resolvedMs]]);
    else this.#entries.set(id, merged);
    return true;
  }

  /** Merges another copy, and returns whether that changed the entries or the dismissed warnings. */
  merge({ entries, finished, dismissed = [] }: LedgerData): boolean {
    const endsEntry = finished.some(([id]) => this.#entries.has(id));
    this.#finish(finished);
    const news = dismissed
      .filter((each) => !this.#hasDismissed(each))
      .sort((one, other) => one[1] - other[1]);
    this.#dismissed = newest(new Map([...this.#dismissed, ...news]));
    return entries.map((entry) => this.put(entry)).includes(true) || endsEntry || news.length > 0;
  }

  /** Returns whether this ledger knows something about an incident that another copy lacks. */
  isAheadOf({ entries, dismissed }: LedgerData): boolean {
    const theirs = new Map(entries.map((entry) => [entry.incident.id, entry]));
    const theirDismissed = new Map(dismissed ?? this.#dismissed);
    return (
      [...this.#dismissed].some(([key, atMs]) => atMs > (theirDismissed.get(key) ?? 0)) ||
      entries.some(({ incident }) => this.#finished.has(incident.id)) ||
      this.entries.some((entry) => {
        const other = theirs.get(entry.incident.id);
        return other === undefined || !covers(other, entry);
      })
    );
  }

  toData(): LedgerData {
    return { entries: this.entries, finished: [...this.#finished], dismissed: [...this.#dismissed] };
  }

  #hasDismissed([key, atMs]: readonly [string, number]): boolean {
    return atMs <= (this.#dismissed.get(key) ?? 0);
  }

  #finish(finished: LedgerData['finished']): void {
    for (const [id, resolvedMs] of finished) {
      this.#entries.delete(id);
      this.#finished.set(id, resolvedMs);
    }
    this.#finished = newest(this.#finished);
  }
}

/** Bounds a map of times. Ties are broken by key, so that all nodes keep the same. */
function newest(times: Map<string, number>): Map<string, number> {
  if (times.size <= MAX_FINISHED) return times;
  const sorted = [...times].sort((one, other) => other[1] - one[1] || (one[0] < other[0] ? -1 : 1));
  return new Map(sorted.slice(0, MAX_FINISHED));
}

/** Returns the earlier acknowledgement of two copies of an incident, or else that of the first. */
function firstAcknowledgement({ acknowledged: one }: Incident, { acknowledged: other }: Incident) {
  if (!one || !other) return one ?? other;
  return other.atMs < one.atMs || (other.atMs === one.atMs && other.by < one.by) ? other : one;
}

/** Returns the keys of the conditions that keep an incident open. */
export function activeKeys({ keys, released }: LedgerEntry): readonly string[] {
  const ended = new Set(released);
  return keys.filter((key) => !ended.has(key));
}

function covers(one: LedgerEntry, other: LedgerEntry): boolean {
  const includes = (all: readonly string[], some: readonly string[]) =>
    all === some || union(all, some).length === new Set(all).size;
  return (
    (one.incident.resolvedMs !== undefined || other.incident.resolvedMs === undefined) &&
    firstAcknowledgement(one.incident, other.incident) === one.incident.acknowledged &&
    (one.revision ?? 0) >= (other.revision ?? 0) &&
    includes(one.keys, other.keys) &&
    includes(one.released, other.released) &&
    includes(one.incident.nodes, other.incident.nodes) &&
    includes(one.incident.resources, other.incident.resources) &&
    Object.entries(other.progress).every(([key, value]) => (one.progress[key] ?? -1) >= value)
  );
}

function mergeEntries(one: LedgerEntry, other: LedgerEntry): LedgerEntry {
  const progress = { ...one.progress };
  for (const [key, value] of Object.entries(other.progress))
    progress[key] = Math.max(progress[key] ?? 0, value);
  const { incident: newest, revision } = (other.revision ?? 0) > (one.revision ?? 0) ? other : one;
  const acknowledged = firstAcknowledgement(one.incident, other.incident);
  const { remedy: _, ...common } = { ...other.incident, ...one.incident };
  return {
    ...(revision !== undefined && { revision }),
    incident: {
      ...common,
      ...(acknowledged && { acknowledged }),
      summary: newest.summary,
      cause: newest.cause,
      help: newest.help,
      ...(newest.remedy && { remedy: newest.remedy }),
      nodes: union(one.incident.nodes, other.incident.nodes),
      resources: union(one.incident.resources, other.incident.resources),
    },
    keys: union(one.keys, other.keys),
    released: union(one.released, other.released),
    progress,
  };
}

function union(some: readonly string[], more: readonly string[]): string[] {
  return [...new Set([...some, ...more])];
}

/** Validates a ledger from a peer or a file. Returns undefined if it is malformed. */
export function parseLedger(value: unknown): LedgerData | undefined {
  const data = value as Partial<LedgerData> | null;
  const isLedger =
    Array.isArray(data?.entries) &&
    data.entries.every(isEntry) &&
    [data.finished, data.dismissed ?? []].every(
      (times) =>
        Array.isArray(times) &&
        times.every((each) => Array.isArray(each) && isText(each[0]) && Number.isFinite(each[1])),
    );
  return isLedger ? (data as LedgerData) : undefined;
}

function isEntry(entry: Partial<LedgerEntry> | null): boolean {
  const incident = entry?.incident;
  if (!incident || typeof entry.progress !== 'object' || entry.progress === null) return false;
  const { id, code, severity, summary, cause, help, nodes, resources, sinceMs, resolvedMs = 0 } = incident;
  const { by, atMs } = incident.acknowledged ?? { by: '', atMs: 0 };
  return (
    [id, code, severity, summary, cause ?? '', help ?? '', by].every(isText) &&
    [nodes, resources, entry.keys, entry.released, incident.remedy ? incident.remedy.arguments : []].every(
      (list) => Array.isArray(list) && list.every(isText),
    ) &&
    [sinceMs, resolvedMs, atMs].every(
      (each) => Number.isFinite(each) && !Number.isNaN(new Date(each).getTime()),
    ) &&
    [entry.revision ?? 0, ...Object.values(entry.progress)].every(Number.isFinite)
  );
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}
