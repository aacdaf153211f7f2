import { isUnrecorded, type OperationExecutor } from '@holdfast/operations';
import type { FencingNote, MemberReport } from '@holdfast/protocol';
import type { Timers } from '../timers.ts';

/** The fields of a report that do not come from `OperationExecutor`. */
export interface ReportBasis {
  readonly incarnation: number;
  readonly bootSince: number;
  readonly cores: number;
  readonly afterOutage?: boolean;
  readonly appliedIndex: number;
  readonly stateHash: string;
  readonly fencings: readonly FencingNote[];
}

/**
 * Reports this node's state to each leader: first in full, then as changes. One report is in flight at a time, and is
 * resent until it is acknowledged.
 */
export class Reporter {
  readonly #operations: OperationExecutor;
  readonly #repeatMs: number;
  #term = 0;
  #leader: string | undefined;
  #sequence = 0;
  #full = true;
  #attributesSent = -1;
  #outstanding: MemberReport | undefined;
  /** Outlasts a request to start over, which a leader repeats for as long as no report reaches it. */
  #unacknowledgedSinceMs: number | undefined;
  #repeatAtMs = 0;
  #receipt: { readonly term: number; readonly receipt: number } | undefined;

  constructor(operations: OperationExecutor, repeatMs: number) {
    this.#operations = operations;
    this.#repeatMs = repeatMs;
  }

  /** Starts over with a full report if the leader or term has changed, and voids the commands of older terms (S6). */
  setLeader(leader: string | undefined, term: number): void {
    if (leader === this.#leader && term === this.#term) return;
    this.#leader = leader;
    this.#term = term;
    this.#sequence = 0;
    this.#full = true;
    this.#outstanding = undefined;
    this.#unacknowledgedSinceMs = undefined;
    if (leader !== undefined) this.#operations.intake.guard.raise(term, 0);
  }

  /** Starts over because the leader has no state for this node. Unacknowledged results are sent again. */
  #restart(): void {
    this.#full = true;
    if (this.#outstanding) this.#operations.changes.results.unshift(...this.#outstanding.results);
    this.#outstanding = undefined;
  }

  /** Makes the next report show that it is newer than a leader's barrier. */
  confirm(term: number, receipt: number): void {
    this.#receipt = { term, receipt };
  }

  acknowledged(term: number, sequence: number): void {
    if (term === this.#term && sequence === 0) {
      this.#restart();
      return;
    }
    if (term !== this.#term || this.#outstanding?.sequence !== sequence) return;
    this.#unacknowledgedSinceMs = undefined;
    this.#outstanding = undefined;
  }

  take({ nowMs, timers }: { nowMs: number; timers: Timers }, basis: ReportBasis): MemberReport | undefined {
    if (this.#leader === undefined) return undefined;
    if (this.#outstanding) {
      if (!timers.hasPassed('report', this.#repeatAtMs)) return undefined;
    } else if (this.#hasNews) {
      this.#outstanding = this.#make(basis);
      this.#unacknowledgedSinceMs ??= nowMs;
    } else {
      return undefined;
    }
    this.#repeatAtMs = timers.after('report', this.#repeatMs);
    return this.#outstanding;
  }

  /** Whether the leader has acknowledged all that there is to report. */
  get isUpToDate(): boolean {
    return !this.#outstanding && !this.#hasNews;
  }

  get #hasNews(): boolean {
    const { changes, attributes } = this.#operations;
    return this.#full || !changes.empty || this.#attributesSent !== attributes.version;
  }

  /** Since when a report has been unacknowledged; undefined if none is. */
  get outstandingSinceMs(): number | undefined {
    return this.#unacknowledgedSinceMs;
  }

  #make(basis: ReportBasis): MemberReport {
    const operations = this.#operations;
    const full = this.#full;
    const { changes, attributes } = operations;
    const slots = full
      ? [...operations.slots.all()]
      : [...changes.histories].map((id) => operations.slots.get(id)).filter((slot) => slot !== undefined);
    // Recurring monitors and reloads by hand are left out: no report follows when one ends, so the leader would keep
    // waiting for it.
    const inFlight = [...operations.slots.all()]
      .flatMap((slot) => (slot.running ? [slot.running.job, ...slot.queue] : []))
      .filter((job) => job.intervalMs === 0 && !isUnrecorded(job))
      .map((job) => job.action.operationKey);
    const withAttributes = full || this.#attributesSent !== attributes.version;
    const report: MemberReport = {
      kind: 'report',
      term: this.#term,
      incarnation: basis.incarnation,
      bootSince: basis.bootSince,
      ...(basis.afterOutage ? { afterOutage: true } : {}),
      sequence: ++this.#sequence,
      full,
      ...(full && { cores: basis.cores }),
      unsolicited: changes.unsolicited,
      obeyed: operations.intake.guard.obeyed,
      ...(this.#receipt?.term === this.#term && { receipt: this.#receipt.receipt }),
      histories: slots.map((slot) => slot.toReport()),
      removed: full ? [] : [...changes.removed],
      attributes: withAttributes ? attributes.toRecord() : null,
      ...(withAttributes && attributes.dampening ? { dampening: attributes.dampening } : {}),
      results: changes.results,
      inFlight,
      appliedIndex: basis.appliedIndex,
      stateHash: basis.stateHash,
      ...(basis.fencings.length === 0 ? {} : { fencings: basis.fencings }),
    };
    this.#attributesSent = attributes.version;
    this.#full = false;
    changes.clear();
    return report;
  }
}
