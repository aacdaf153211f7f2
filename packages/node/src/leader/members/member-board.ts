import type { ResourceHistory } from '@holdfast/model';
import type { MemberReport } from '@holdfast/protocol';

/** Reports of one member to this leader about its present life, taken together. */
export interface BoardEntry {
  readonly incarnation: number;
  /** First life on the present boot of its machine: nothing of those before goes on. 0: not known. */
  readonly bootSince: number;
  sequence: number;
  readonly histories: Map<string, ResourceHistory>;
  attributes: Readonly<Record<string, string>>;
  inFlight: readonly string[];
  obeyed: { readonly term: number; readonly transition: number };
  /** Index up to which its state had followed the log. */
  appliedIndex: number;
}

/** Verdict on a report that was taken in. `known`: it tells everything, and that is what was known. */
export type ReportVerdict = 'new' | 'known' | 'repeated' | 'void';

/** The leader's collection of member reports. It begins empty with each term: nothing old is trusted. */
export class MemberBoard {
  /** Members of which a new life is about to be acknowledged: what is known of the one before is out of date. */
  readonly admitting = new Set<string>();
  readonly #entries = new Map<string, BoardEntry>();
  /** Raised with everything that is new. */
  version = 0;
  /** Raised with everything that a plan may depend on. */
  planVersion = 0;
  /** Histories by the version in which they changed last. */
  readonly #changes = new Map<string, number>();

  get(name: string): BoardEntry | undefined {
    return this.#entries.get(name);
  }

  /** The entry, if it is about this very life. */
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

  /** Ids of the histories that changed after a version. */
  changedSince(version: number): string[] {
    return [...this.#changes].filter(([, changedIn]) => changedIn > version).map(([id]) => id);
  }

  /** The board with the histories that are asked for only. */
  about(isAsked: (id: string) => boolean): MemberBoard {
    const board = new MemberBoard();
    for (const [name, entry] of this.#entries) {
      const histories = new Map([...entry.histories].filter(([id]) => isAsked(id)));
      board.#entries.set(name, { ...entry, histories });
    }
    return board;
  }

  /** The board as it would be if a member were gone. */
  without(name: string): MemberBoard {
    const board = new MemberBoard();
    for (const [each, entry] of this.#entries) if (each !== name) board.#entries.set(each, entry);
    return board;
  }

  /** Records of a resource on a member are not to be relied on any more: no plan does before it tells anew. */
  forget(name: string, resource: string): void {
    if (!this.#entries.get(name)?.histories.delete(resource)) return;
    this.version++;
    this.planVersion++;
    this.#changes.set(resource, this.version);
  }

  /** The member is gone. */
  drop(name: string): void {
    this.version++;
    this.planVersion++;
    for (const id of this.#entries.get(name)?.histories.keys() ?? []) this.#changes.set(id, this.version);
    this.#entries.delete(name);
  }
}

/** Members tell a history in the same words each time. */
function isSame(known: BoardEntry['histories'], told: readonly ResourceHistory[]): boolean {
  const isTold = (history: ResourceHistory) =>
    JSON.stringify(known.get(history.id)) === JSON.stringify(history);
  return known.size === told.length && told.every(isTold);
}
