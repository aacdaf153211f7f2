import { randomInt } from 'node:crypto';
import { durationText } from '@holdfast/client';
import { type Configuration, ConfigurationFacts } from '@holdfast/model';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { Logger } from '@holdfast/ports';
import {
  type Incident,
  type StatusReport,
  type StatusWarning,
  type TypedEvent,
  warningFields,
  warningsOf,
} from '@holdfast/protocol';
import { reportsWithoutLeader } from '../alerts/leaderless-reporter.ts';
import { type IncidentDelays, IncidentDetector, type Moment } from './incident-detector.ts';
import { logEvent } from './incident-events.ts';
import { type IncidentDelivery, IncidentNotifier } from './incident-notifier.ts';
import { INCIDENTS_TOPIC, LedgerReplicator } from './ledger-replicator.ts';

export interface IncidentManagerOptions {
  readonly seen: Pick<Cluster, 'self' | 'configuration' | 'request' | 'timeMs'>;
  readonly delivery: IncidentDelivery;
  /** The warnings that the daemon adds to the leader's status. */
  readonly warnings: () => readonly StatusWarning[];
  /** The file in which the incidents survive a restart. */
  readonly file: string;
  /** Default: true. */
  readonly isVoter?: () => boolean;
  readonly publish: (topic: string, payload: unknown) => void;
  readonly logger: Logger;
}

/** Delay between a status report and its evaluation, which keeps the evaluation out of a failover's way. */
const CHECK_MS = 1000;
/** Interval at which a node without a leader reads its status once it has reported that. */
const LEADERLESS_CHECK_MS = 5000;
/** A node waits this long after it has become responsible, so that it learns what its predecessor has sent. */
const TAKEOVER_MS = 3000;
/** After a change of leader the ledger is exchanged twice, because gossip may not yet reach a node that has joined. */
const RESYNC_MS = 1500;
/** Without letters and digits that look alike. */
const ID_CHARACTERS = 'abcdefghjkmnpqrstuvwxyz23456789';
const ID_LENGTH = 6;

/**
 * Opens and resolves incidents, and has their alerts sent. The leader is responsible for both. Among nodes that have no
 * leader, the first voter by name is. Nothing that the cluster does depends on incidents.
 */
export class IncidentManager {
  readonly #options: IncidentManagerOptions;
  readonly #replicator: LedgerReplicator;
  readonly #notifier: IncidentNotifier;
  readonly #detector = new IncidentDetector(newIncidentId);
  #leader: string | null = null;
  #term = 0;
  #leaderlessSince: Moment;
  #hasHadLeader = false;
  /** The newest status of the present leader. */
  #status: StatusReport | undefined;
  /** Since when this node is responsible, on the monotonic clock. */
  #responsibleSinceMs: number | undefined;
  #delays: { readonly of: Configuration; readonly delays: IncidentDelays } | undefined;
  #timer: NodeJS.Timeout | undefined;
  #resyncTimer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: IncidentManagerOptions) {
    this.#options = options;
    this.#leaderlessSince = this.#moment();
    const { seen, delivery, file, publish, logger } = options;
    this.#replicator = new LedgerReplicator({
      file,
      publish,
      isVoter: options.isVoter ?? (() => true),
      onMerged: () => this.#schedule(CHECK_MS),
      onProblem: (problem) =>
        logger.log({ level: 'warn', event: 'history-lost', message: problem, fields: { problem } }),
    });
    this.#notifier = new IncidentNotifier(seen.self, delivery, this.#replicator);
  }

  /** The open incidents, oldest first. */
  get open(): readonly Incident[] {
    return this.#replicator.ledger.open.map(({ incident }) => incident);
  }

  start(): void {
    this.#schedule(CHECK_MS);
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#resyncTimer);
    this.#notifier.suspend();
    return this.#replicator.stop();
  }

  onEvent(event: TypedEvent): void {
    if (event.event === 'member-admitted') this.#resync();
    if (event.event !== 'leader-changed') return;
    const { leader, term } = event.fields;
    if (leader === null && this.#leader !== null) this.#leaderlessSince = this.#moment();
    if (leader !== this.#leader) this.#resign();
    this.#leader = leader;
    this.#term = term;
    this.#hasHadLeader ||= leader !== null;
    if (leader === null) this.#schedule(CHECK_MS);
    else this.#resync();
  }

  onStatus(status: StatusReport): void {
    this.#status = status;
    this.#schedule(CHECK_MS);
  }

  onGossip(_from: string, topic: string, payload: unknown): void {
    if (topic === INCIDENTS_TOPIC) this.#replicator.receive(payload);
  }

  #resync(): void {
    clearTimeout(this.#resyncTimer);
    if (this.#isStopped) return;
    this.#replicator.offer();
    this.#resyncTimer = setTimeout(() => this.#replicator.offer(), RESYNC_MS);
  }

  #schedule(afterMs: number): void {
    if (this.#isStopped) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      // An exception is reported like any other uncaught one, and the next status schedules another check.
      void this.#check();
    }, afterMs);
  }

  async #check(): Promise<void> {
    if (this.#leader === null) return this.#checkLeaderless();
    const status = this.#status;
    if (status === undefined || status.term < this.#term || !status.quorate || isStopping(status)) return;
    const { open } = this.#replicator.ledger;
    const own = this.#options.warnings();
    const whole =
      own.length === 0 ? status : { ...status, ...warningFields([...warningsOf(status), ...own]) };
    this.#detector.observe(whole, open, this.#moment());
    if (this.#leader === this.#options.seen.self) this.#act(true);
  }

  async #checkLeaderless(): Promise<void> {
    const { seen } = this.#options;
    const isReported = this.open.some(({ code }) => code === 'NO_QUORUM');
    this.#schedule(isReported ? LEADERLESS_CHECK_MS : CHECK_MS);
    const response = await seen.request({ kind: 'status' });
    if (!response.ok || this.#leader !== null || this.#isStopped) return;
    const status = response.value as StatusReport;
    if (isStopping(status)) return;
    const { open } = this.#replicator.ledger;
    this.#detector.observeLeaderless(status, open, this.#leaderlessSince, !this.#hasHadLeader);
    if (reportsWithoutLeader(seen.self, status.nodes)) this.#act(false);
    else this.#resign();
  }

  #act(hasLeader: boolean): void {
    const now = this.#moment();
    const { ledger } = this.#replicator;
    if (this.#responsibleSinceMs === undefined) {
      this.#responsibleSinceMs = now.nowMs;
      this.#replicator.publish();
    }
    const isTakingOver = now.nowMs - this.#responsibleSinceMs < TAKEOVER_MS;
    if (hasLeader && (isTakingOver || this.#detector.isWaiting(ledger.open, this.#currentDelays(), now)))
      this.#schedule(CHECK_MS);
    if (isTakingOver) return;
    // Recipients are registered first, so that an incident does not end before it was announced to them.
    this.#notifier.notify(hasLeader);
    const changes = this.#detector.decide(ledger.open, this.#currentDelays(), now, hasLeader);
    if (changes.length === 0) return;
    for (const { incident } of changes) this.#logChange(incident, ledger.get(incident.id) === undefined);
    this.#replicator.put(changes);
    this.#notifier.notify(hasLeader);
  }

  #moment(): Moment {
    return { nowMs: performance.now(), wallMs: this.#options.seen.timeMs?.() ?? Date.now() };
  }

  #resign(): void {
    this.#responsibleSinceMs = undefined;
    this.#notifier.suspend();
  }

  #currentDelays(): IncidentDelays {
    const { configuration } = this.#options.seen.configuration();
    if (this.#delays?.of === configuration) return this.#delays.delays;
    const facts = new ConfigurationFacts(configuration);
    const delays = {
      outageMs: facts.value('incident-delay'),
      warningMs: facts.value('incident-warning-delay'),
      maintenanceMs: facts.value('incident-maintenance-delay'),
    };
    this.#delays = { of: configuration, delays };
    return delays;
  }

  #logChange(incident: Incident, isNew: boolean): void {
    const { id, severity, summary, sinceMs, resolvedMs } = incident;
    if (resolvedMs !== undefined) {
      const message = `incident ${id} was resolved after ${durationText(resolvedMs - sinceMs)}: ${summary}`;
      logEvent(this.#options.logger, 'info', 'incident-resolved', message, { incident });
    } else if (isNew) {
      const level = severity === 'critical' ? 'error' : 'warn';
      logEvent(this.#options.logger, level, 'incident-opened', `incident ${id} was opened: ${summary}`, {
        incident,
      });
    }
  }
}

function isStopping(status: StatusReport): boolean {
  return warningsOf(status).some(({ code }) => code === 'CLUSTER_STOPPING');
}

function newIncidentId(): string {
  const characters = Array.from({ length: ID_LENGTH }, () => ID_CHARACTERS[randomInt(ID_CHARACTERS.length)]);
  return `i${characters.join('')}`;
}
