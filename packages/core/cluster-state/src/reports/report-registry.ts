import type { ResourceHistory } from '@holdfast/model';
import type { MemberReport } from '@holdfast/protocol';

/** The accumulated reports of a node's current incarnation to this leader. */
export interface ReportedState {
  readonly incarnation: number;
  /** The first incarnation since the host booted; no instance of an earlier one survives. 0 if unknown. */
  readonly bootSince: number;
  readonly cores?: number;
  sequence: number;
  readonly histories: Map<string, ResourceHistory>;
  attributes: Readonly<Record<string, string>>;
  inFlight: readonly string[];
  obeyed: { readonly term: number; readonly transition: number };
  /** The log index that the node had applied. */
  appliedIndex: number;
}

/** The result of processing a report. `known` is a full report that matches the existing state. */
export type ReportVerdict = 'new' | 'known' | 'repeated' | 'void';

/** The leader's registry of node reports. It starts empty in each term, so that no stale state is trusted. */
export class ReportRegistry {
  /** Nodes whose new incarnation is being admitted. The reports of the previous one are stale. */
  readonly admitting = new Set<string>();
  readonly #entries = new Map<string, ReportedState>();
  /** Incremented on every change. */
  version = 0;
  /** Incremented on every change that may affect a transition. */
  planVersion = 0;
  /** Per history id, the version in which it last changed. */
  readonly #changes = new Map<string, number>();

  get(name: string): ReportedState | undefined {
    return this.#entries.get(name);
  }

  current(name: string, incarnation: number): ReportedState | undefined {
    const entry = this.#entries.get(name);
    return entry?.incarnation === incarnation ? entry : undefined;
  }

  ingest(from: string, received: MemberReport): ReportVerdict {
    const known = this.#entries.get(from);
    const sameIncarnation = known?.incarnation === received.incarnation;
    if (sameIncarnation && received.sequence <= known.sequence) return 'repeated';
    if (known && received.incarnation < known.incarnation) return 'void';
    if (!received.full && !sameIncarnation) return 'void';
    const isKnown = received.full && sameIncarnation && isSame(known.histories, received.histories);
    const report = isKnown ? { ...received, full: false, histories: [] } : received;
    const entry: ReportedState =
      report.full || !known
        ? {
            incarnation: report.incarnation,
            bootSince: report.bootSince ?? 0,
            ...(report.cores && { cores: report.cores }),
            sequence: 0,
            histories: new Map(),
            attributes: {},
            inFlight: [],
            obeyed: report.obeyed,
            appliedIndex: 0,
          }
        : known;
    entry.sequence = report.sequence;
    this.version++;
    if (report.full || report.removed.length + report.histories.length > 0) this.planVersion++;
    const gone = report.full ? (known?.histories.keys() ?? []) : report.removed;
    for (const id of gone) this.#changes.set(id, this.version);
    for (const { id } of report.histories) this.#changes.set(id, this.version);
    for (const id of report.removed) entry.histories.delete(id);
    for (const history of report.histories) entry.histories.set(history.id, history);
    if (report.attributes) entry.attributes = report.attributes;
    entry.inFlight = report.inFlight;
    entry.obeyed = report.obeyed;
    entry.appliedIndex = report.appliedIndex;
    this.#entries.set(from, entry);
    return isKnown ? 'known' : 'new';
  }

  changedSince(version: number): string[] {
    return [...this.#changes].filter(([, changedIn]) => changedIn > version).map(([id]) => id);
  }

  filtered(isSelected: (id: string) => boolean): ReportRegistry {
    const registry = new ReportRegistry();
    for (const [name, entry] of this.#entries) {
      const histories = new Map([...entry.histories].filter(([id]) => isSelected(id)));
      registry.#entries.set(name, { ...entry, histories });
    }
    return registry;
  }

  without(name: string): ReportRegistry {
    const registry = new ReportRegistry();
    for (const [each, entry] of this.#entries) if (each !== name) registry.#entries.set(each, entry);
    return registry;
  }

  /** Discards a resource's history on a node, so that no transition relies on it until it is reported again. */
  forget(name: string, resource: string): void {
    if (!this.#entries.get(name)?.histories.delete(resource)) return;
    this.version++;
    this.planVersion++;
    this.#changes.set(resource, this.version);
  }

  /** Discards all reports of a node that was lost or has left. */
  drop(name: string): void {
    this.version++;
    this.planVersion++;
    for (const id of this.#entries.get(name)?.histories.keys() ?? []) this.#changes.set(id, this.version);
    this.#entries.delete(name);
  }
}

/** Compares histories as JSON, which works because a node always serializes a history the same way. */
function isSame(known: ReportedState['histories'], received: readonly ResourceHistory[]): boolean {
  const isUnchanged = (history: ResourceHistory) =>
    JSON.stringify(known.get(history.id)) === JSON.stringify(history);
  return known.size === received.length && received.every(isUnchanged);
}
