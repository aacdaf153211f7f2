import { NEVER } from '@holdfast/ports';
import { isOutdated, type StatusReport, warningFields, warningsOf } from '@holdfast/protocol';
import type { Outbox } from '../outbox.ts';
import type { LeaderView } from './leader-view.ts';
import type { NewestReport } from './newest-report.ts';
import { type OwnRecords, ownResources } from './own-resources.ts';
import { statusReport } from './status-report.ts';
import type { StatusView } from './status-view.ts';

/** Gossip topic on which the leader tells everybody the status. */
export const STATUS_TOPIC = 'status';
/** Changes are collected this long, and reports are at least this far apart. Milliseconds. */
const COLLECT_MS = 50;
const APART_MS = 250;
/**
 * A report of a large cluster takes long to make, and on a busy machine much longer: it takes a twentieth of the
 * leader's time at most, as long as that keeps it no older than so long for each resource. Milliseconds.
 */
const PART_OF_TIME = 1 / 20;
const OLDEST_PER_RESOURCE_MS = 5;
/** An unchanged status is repeated this often, so that its age stays small. Milliseconds. */
const REPEAT_MS = 5000;

/** Parts of a member that its status is made of. */
export interface StatusSources {
  readonly seat: { readonly leadership: LeaderView | undefined };
  readonly own: OwnRecords;
  readonly newest: NewestReport;
  readonly outbox: Pick<Outbox, 'step' | 'hasMessages'>;
  /** Gossips a report to the other nodes. */
  readonly publish: (report: StatusReport) => void;
}

/** The status as the leader spreads it and as the others know it. */
export class StatusBoard {
  readonly #context: StatusView;
  readonly #sources: StatusSources;
  #dueMs = NEVER;
  #lastMs = Number.NEGATIVE_INFINITY;
  #apartMs = APART_MS;
  /** The step in which the last report was made, until the next one tells how long that took. */
  #madeIn: number | undefined;
  /** The step in which a report was put off for what else that had to send. */
  #gaveWayIn: number | undefined;
  #index = -1;
  #resources = 0;
  /** The leader had applied the log up to here when it last answered a request made through this member. */
  #answeredIndex = 0;

  constructor(context: StatusView, sources: StatusSources) {
    this.#context = context;
    this.#sources = sources;
  }

  heard(topic: string, payload: unknown): void {
    const report = payload as StatusReport | null;
    if (topic !== STATUS_TOPIC || typeof report?.term !== 'number' || !Array.isArray(report.nodes)) return;
    const known = this.#sources.newest.report;
    if (known && isOutdated(report, known)) return;
    this.#sources.newest.keep(report, this.#context.nowMs);
  }

  /** The leader has answered a request made through this member, with the log applied up to this index. */
  answered(appliedIndex: number): void {
    this.#answeredIndex = Math.max(this.#answeredIndex, appliedIndex);
  }

  /** Something worth telling happened. */
  news(): void {
    this.#dueMs = Math.min(
      this.#dueMs,
      Math.max(this.#context.nowMs + COLLECT_MS, this.#lastMs + this.#apartMs),
    );
  }

  /** Status of the cluster: made now by the leader, elsewhere the newest that is known. */
  now(): StatusReport {
    const { leadership } = this.#sources.seat;
    return leadership && !leadership.reading.isBlind
      ? statusReport(this.#context, leadership)
      : this.latest();
  }

  /** The same for questions about this machine: while no leader tells the resources, its own records do. */
  ofSelf(): StatusReport {
    const status = this.now();
    // Until its first transition, a new leader may lack this member's report and then knows of no resource here.
    const isIncomplete = status.transition?.id === `${status.term}.0`;
    if (status.leader !== null && status.ageMs !== null && !isIncomplete) return status;
    return { ...status, resources: ownResources(this.#context, this.#sources.own) };
  }

  /** The newest status known here, with its age. Without a majority: what this member knows by itself. */
  latest(): StatusReport {
    const context = this.#context;
    const newest = this.#sources.newest;
    const heardReport = newest.report;
    const own = statusReport(context, undefined);
    const isCutOff = own.leader === null && own.votes.present < own.votes.needed;
    const ageMs = newest.ageMs(context.nowMs);
    if (isCutOff) {
      const { appliedIndex } = heardReport ?? own;
      return { ...own, ageMs, appliedIndex, resources: ownResources(context, this.#sources.own) };
    }
    if (!heardReport || heardReport.term < own.term) return own;
    return {
      ...heardReport,
      answeredBy: context.options.name,
      leader: own.leader,
      quorate: own.quorate,
      votes: own.votes,
      ...(own.leader === null ? { nodes: own.nodes, fencing: own.fencing } : {}),
      // A leader that lacked votes wrote its warnings from its own point of view.
      ...(own.leader === null || !heardReport.quorate ? warningFields(warningsOf(own)) : {}),
      transition: this.#transitionOf(heardReport),
      ageMs,
    };
  }

  /** Whoever has just changed something here must not read that nothing is under way, from before the change. */
  #transitionOf({ transition, appliedIndex }: StatusReport): StatusReport['transition'] {
    const isOlder = appliedIndex < this.#answeredIndex;
    return transition && isOlder ? { ...transition, state: 'computing' } : transition;
  }

  advance(): void {
    const { leadership } = this.#sources.seat;
    if (!leadership) {
      // What the last report took nobody can tell any more, and the next one is due once this member leads again.
      this.#madeIn = undefined;
      this.#dueMs = NEVER;
      this.#index = -1;
      return;
    }
    const { nowMs, replica } = this.#context;
    const { outbox, publish } = this.#sources;
    if (replica.appliedIndex !== this.#index) {
      this.#index = replica.appliedIndex;
      this.news();
    }
    const { step } = outbox;
    if (this.#madeIn !== undefined && this.#madeIn !== step) this.#measure();
    if (nowMs < this.#dueMs) return;
    // Heartbeats and leases do not wait for it: they leave before the next step, which comes at once.
    if (outbox.hasMessages && (this.#gaveWayIn ?? step) === step) {
      this.#gaveWayIn = step;
      return;
    }
    this.#gaveWayIn = undefined;
    if (leadership.reading.isBlind) {
      this.#dueMs = nowMs + APART_MS;
      return;
    }
    this.#lastMs = nowMs;
    this.#dueMs = nowMs + REPEAT_MS;
    const payload = statusReport(this.#context, leadership);
    this.#resources = payload.resources.length;
    this.#madeIn = step;
    this.#sources.newest.keep(payload, nowMs);
    publish(payload);
  }

  nextDeadlineMs(): number {
    if (!this.#sources.seat.leadership) return NEVER;
    return this.#madeIn === undefined ? this.#dueMs : this.#lastMs;
  }

  #measure(): void {
    this.#madeIn = undefined;
    const tookMs = this.#context.nowMs - this.#lastMs;
    const longestMs = Math.min(this.#resources * OLDEST_PER_RESOURCE_MS, REPEAT_MS);
    this.#apartMs = Math.max(APART_MS, Math.min(tookMs / PART_OF_TIME, longestMs));
    this.#dueMs = Math.max(this.#dueMs, this.#lastMs + this.#apartMs);
  }
}
