import type { ResourceHistory } from '@holdfast/model';
import type { MemberReport } from '@holdfast/protocol';

/** The accumulated reports of a node's current incarnation to this leader. */
export interface BoardEntry {
  readonly incarnation: number;
  /** The first incarnation since the host booted; no instance of an earlier one survives. 0 if unknown. */
  readonly bootSince: number;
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
export class MemberBoard {
  /** Nodes whose new incarnation is being admitted. The reports of the previous one are stale. */
  readonly admitting = new Set<string>();
  readonly #entries = new Map<string, BoardEntry>();
  /** Incremented on every change. */
  version = 0;
  /** Incremented on every change that may affect a transition. */
  planVersion = 0;
  /** Per history id, the version in which it last changed. */
  readonly #changes = new Map<string, number>();

  get(name: string): BoardEntry | undefined {
    return this.#entries.get(name);
  }

  /** Returns the node's entry only if it belongs to the given incarnation. */
  current(name: string, incarnation: number): BoardEntry | undefined {
    const entry = this.#entries.get(name);
    return entry?.incarnation === incarnation ? entry : undefined;
  }

  take(from: string, told: MemberReport): ReportVerdict {
    const known = this.#entries.get(from);
    const sameLife = known?.incarnation === told.incarnation;
    if (sameLife && told.sequence <= known.sequence) return 'repeated';
    if (known && told.incarnation < known.incarnation) return 'void';
    if (!told.full && !sameLife) return 'void';
    const isKnown = told.full && sameLife && isSame(known.histories, told.histories);
    const report = isKnown ? { ...told, full: false, histories: [] } : told;
    const entry: BoardEntry =
      report.full || !known
        ? {
            incarnation: report.incarnation,
            bootSince: report.bootSince ?? 0,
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

  /** Returns the ids of the histories that changed after the given version. */
  changedSince(version: number): string[] {
    return [...this.#changes].filter(([, changedIn]) => changedIn > version).map(([id]) => id);
  }

  /** Returns a copy that contains only the selected histories. */
  about(isAsked: (id: string) => boolean): MemberBoard {
    const board = new MemberBoard();
    for (const [name, entry] of this.#entries) {
      const histories = new Map([...entry.histories].filter(([id]) => isAsked(id)));
      board.#entries.set(name, { ...entry, histories });
    }
    return board;
  }

  /** Returns a copy without the given node. */
  without(name: string): MemberBoard {
    const board = new MemberBoard();
    for (const [each, entry] of this.#entries) if (each !== name) board.#entries.set(each, entry);
    return board;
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
function isSame(known: BoardEntry['histories'], told: readonly ResourceHistory[]): boolean {
  const isTold = (history: ResourceHistory) =>
    JSON.stringify(known.get(history.id)) === JSON.stringify(history);
  return known.size === told.length && told.every(isTold);
}
