import type { OwnRecords } from '@holdfast/cluster-state';
import type { ClusterInformation } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import {
  isOutdated,
  lacksMajority,
  type StatusAsk,
  type StatusReport,
  type WholeStatus,
  warningFields,
  warningsOf,
} from '@holdfast/protocol';
import { withOwnSuspensions } from './drbd-health.ts';
import type { LeaderView } from './leader-view.ts';
import { localState } from './local-state.ts';
import type { NewestReport } from './newest-report.ts';
import { ownResources, withAbsentOwners, withLastSeen } from './own-resources.ts';
import { statusReport, unknownResources } from './status-report.ts';
import { StatusReceiver, StatusSender, type StatusUpdate } from './status-stream.ts';
import type { StatusView } from './status-view.ts';
import { failingChecks } from './tracked-check-warnings.ts';
import { stalledStatusWarnings } from './vote-warnings.ts';

/** Gossip topic on which the leader publishes the status. */
export const STATUS_TOPIC = 'status';
/** Debounce interval for changes, in milliseconds. Reports are also at least `MIN_INTERVAL_MS` apart. */
const DEBOUNCE_MS = 50;
const MIN_INTERVAL_MS = 250;
/**
 * Maximum share of the leader's time spent on building reports, which is slow in a large cluster or on a busy host. The
 * share is exceeded if reports would otherwise be older than `MAX_AGE_PER_RESOURCE_MS` per resource.
 */
const MAX_TIME_SHARE = 1 / 20;
const MAX_AGE_PER_RESOURCE_MS = 5;
/** Interval at which an unchanged status is published again, so that its age stays small. Milliseconds. */
const REPEAT_MS = 5000;
/** Minimum time between a node's requests for the whole status, which may be slow to arrive. Milliseconds. */
const ASK_INTERVAL_MS = 1000;
/** If more than this share of the nodes ask for the whole status, it is encoded once and gossiped to all. */
const MAX_ASKING_SHARE = 1 / 4;

/** The components from which a node's status is built. */
export interface StatusSources {
  readonly leaderRole: { readonly leadership: LeaderView | undefined };
  readonly own: OwnRecords;
  readonly newest: NewestReport;
  /** The number of the current step, and whether it has a message for another node, and the incarnation's id. */
  readonly progress: { readonly step: number; readonly hasMessages: boolean; readonly life: string };
  /** Gossips a report, or its changes, to the other nodes. */
  readonly publish: (payload: StatusReport | StatusUpdate) => void;
  readonly send: (to: string, message: StatusAsk | WholeStatus) => void;
  /** Called with each report that this node publishes or receives. */
  readonly observe: (report: StatusReport) => void;
}

/** Publishes the status on the leader, and serves the newest received status on the other nodes. */
export class StatusPublisher {
  readonly #context: StatusView;
  readonly #sources: StatusSources;
  #dueMs = NEVER;
  #lastMs = Number.NEGATIVE_INFINITY;
  #intervalMs = MIN_INTERVAL_MS;
  /** The step in which the last report was built. Cleared once the next step has measured how long that took. */
  #builtInStep: number | undefined;
  /** The step in which a report was deferred in favour of other outgoing messages. */
  #deferredInStep: number | undefined;
  #index = -1;
  #unreached = 0;
  #resources = 0;
  /** The leader's applied index when it last responded to a request from this node. */
  #answeredIndex = 0;
  #sender: StatusSender | undefined;
  /** The nodes that get the whole status with the next publication. */
  readonly #asking = new Set<string>();
  readonly #receiver = new StatusReceiver((report, atMs) => this.#accept(report, atMs));
  #askedMs = Number.NEGATIVE_INFINITY;

  constructor(context: StatusView, sources: StatusSources) {
    this.#context = context;
    this.#sources = sources;
  }

  receiveGossip(from: string, topic: string, payload: unknown): void {
    const { nowMs } = this.#context;
    const gossip = payload as StatusReport | StatusUpdate | null;
    if (topic !== STATUS_TOPIC || typeof gossip?.term !== 'number') return;
    if (!('sequence' in gossip)) {
      this.#accept(gossip, nowMs);
      return;
    }
    this.#receiver.receiveUpdate(gossip, nowMs);
    if (!this.#receiver.isBehind(gossip) || nowMs < this.#askedMs + ASK_INTERVAL_MS) return;
    this.#askedMs = nowMs;
    this.#sources.send(from, { kind: 'statusAsk' });
  }

  receive(from: string, message: StatusAsk | WholeStatus): void {
    if (message.kind === 'wholeStatus') this.#receiver.receiveWhole(message);
    else if (this.#sender) {
      this.#asking.add(from);
      this.markChanged();
    }
  }

  #accept(report: StatusReport, atMs: number): void {
    const { newest, observe } = this.#sources;
    if (!Array.isArray(report.nodes) || (newest.report && isOutdated(report, newest.report))) return;
    newest.keep(report, atMs);
    observe(report);
  }

  noteLeaderIndex(appliedIndex: number): void {
    this.#answeredIndex = Math.max(this.#answeredIndex, appliedIndex);
  }

  /** Schedules a status report because something has changed. */
  markChanged(): void {
    this.#dueMs = Math.min(
      this.#dueMs,
      Math.max(this.#context.nowMs + DEBOUNCE_MS, this.#lastMs + this.#intervalMs),
    );
  }

  /** Returns the cluster status: freshly built on the leader, and the newest known one on other nodes. */
  now(): StatusReport {
    const { leadership } = this.#sources.leaderRole;
    const isBuiltHere = leadership && !leadership.reading.awaitsFirstTransition;
    return this.#withOwnSuspensions(isBuiltHere ? statusReport(this.#context, leadership) : this.latest());
  }

  /** Like `now`, for queries about this node. Without a complete leader report, resources come from local histories. */
  ofSelf(): StatusReport {
    const status = this.now();
    // Until its first transition, a new leader may lack this node's report and so know of no resources here.
    const isIncomplete = status.transition?.id === `${status.term}.0`;
    if (status.leader !== null && status.ageMs !== null && !isIncomplete) return status;
    return this.#withOwnSuspensions({ ...status, resources: this.#ownResources() });
  }

  /** Returns the state as this node knows it without a leader. */
  localState(): ClusterInformation {
    return localState(this.#context, this.#sources.own);
  }

  #withOwnSuspensions(status: StatusReport): StatusReport {
    const suspended = () =>
      withOwnSuspensions(status, this.#context, (name) => this.#sources.own.attributes.get(name));
    return this.#context.boundaries.attempt('the local status of DRBD', suspended) ?? status;
  }

  #ownResources(): StatusReport['resources'] {
    const context = this.#context;
    const read = () => ownResources(context, this.#sources.own);
    return context.boundaries.attempt('the status of local resources', read) ?? unknownResources(context);
  }

  /** Returns the newest received status with its age or, without a majority, this node's local knowledge. */
  latest(): StatusReport {
    const context = this.#context;
    const newest = this.#sources.newest;
    const received = newest.report;
    const own = statusReport(context, undefined);
    const ageMs = newest.ageMs(context.nowMs);
    if (lacksMajority(own)) {
      const { appliedIndex } = received ?? own;
      const known = withAbsentOwners(this.#ownResources(), own, context.replica);
      const resources = withLastSeen(known, own, received);
      const checks = failingChecks(context.options.name, this.#sources.own.attributes.toRecord());
      const warnings = warningFields([...warningsOf(own), ...checks]);
      const { lastTerm: term, lastIndex: index } = context.replica.consensus;
      return { ...own, ...warnings, ageMs, appliedIndex, lastLogEntry: { term, index }, resources };
    }
    if (!received || received.term < own.term) return own;
    // The leadership moves away from a one-way path, so the leader does not know of it.
    const paths = warningsOf(own).filter(({ code }) => code === 'ONE_WAY_LINK');
    paths.push(...stalledStatusWarnings(context, ageMs));
    const { waits: ofLeader = [], ...rest } = received;
    const waits = [...(own.leader === null ? [] : ofLeader), ...(own.waits ?? [])];
    return {
      ...rest,
      // A leader that has not computed its first transition reads its own report here.
      ...(waits.length > 0 && { waits: own.leader === own.answeredBy ? (own.waits ?? []) : waits }),
      ...(paths.length > 0 ? warningFields([...warningsOf(received), ...paths]) : {}),
      answeredBy: context.options.name,
      leader: own.leader,
      quorate: own.quorate,
      votes: own.votes,
      ...(own.leader === null ? { nodes: own.nodes, fencing: own.fencing } : {}),
      // Use this node's own warnings if the leader is gone or lacked votes, as the leader's reflect its own point of
      // view.
      ...(own.leader === null || !received.quorate ? warningFields(warningsOf(own)) : {}),
      transition: this.#transitionOf(received),
      ageMs,
    };
  }

  /** Shows `computing` if the report predates a change made via this node, so the change does not seem done. */
  #transitionOf({ transition, appliedIndex }: StatusReport): StatusReport['transition'] {
    const isOlder = appliedIndex < this.#answeredIndex;
    return transition && isOlder ? { ...transition, state: 'computing' } : transition;
  }

  advance(): void {
    const { leadership } = this.#sources.leaderRole;
    if (!leadership) {
      // Reset the timers: the last build can no longer be measured, and no report is due until this node leads again.
      this.#builtInStep = undefined;
      this.#dueMs = NEVER;
      this.#index = -1;
      this.#sender = undefined;
      return;
    }
    const { nowMs, replica } = this.#context;
    const { progress, newest, observe } = this.#sources;
    // The log does not record that a node has fallen silent, or is back.
    const { unreached } = this.#context.membership;
    if (replica.appliedIndex !== this.#index || unreached !== this.#unreached) {
      this.#index = replica.appliedIndex;
      this.#unreached = unreached;
      this.markChanged();
    }
    const { step } = progress;
    if (this.#builtInStep !== undefined && this.#builtInStep !== step) this.#measure();
    if (nowMs < this.#dueMs) return;
    // Let heartbeats and leases go out first. The report is built in the next step, which follows at once.
    if (progress.hasMessages && (this.#deferredInStep ?? step) === step) {
      this.#deferredInStep = step;
      return;
    }
    this.#deferredInStep = undefined;
    if (leadership.reading.awaitsFirstTransition) {
      this.#dueMs = nowMs + MIN_INTERVAL_MS;
      return;
    }
    this.#lastMs = nowMs;
    this.#dueMs = nowMs + REPEAT_MS;
    const report = statusReport(this.#context, leadership);
    this.#resources = report.resources.length;
    this.#builtInStep = step;
    newest.keep(report, nowMs);
    this.#publish(report);
    observe(report);
  }

  #publish(report: StatusReport): void {
    const { progress, publish, send } = this.#sources;
    if (this.#sender?.term !== report.term) this.#sender = new StatusSender(report.term, progress.life);
    const isWhole = this.#asking.size > MAX_ASKING_SHARE * report.nodes.length;
    publish(this.#sender.update(report, { isWhole }));
    if (!isWhole) for (const name of this.#asking) send(name, this.#sender.whole());
    this.#asking.clear();
  }

  nextDeadlineMs(): number {
    if (!this.#sources.leaderRole.leadership) return NEVER;
    return this.#builtInStep === undefined ? this.#dueMs : this.#lastMs;
  }

  #measure(): void {
    this.#builtInStep = undefined;
    const tookMs = this.#context.nowMs - this.#lastMs;
    const longestMs = Math.min(this.#resources * MAX_AGE_PER_RESOURCE_MS, REPEAT_MS);
    this.#intervalMs = Math.max(MIN_INTERVAL_MS, Math.min(tookMs / MAX_TIME_SHARE, longestMs));
    this.#dueMs = Math.max(this.#dueMs, this.#lastMs + this.#intervalMs);
  }
}
