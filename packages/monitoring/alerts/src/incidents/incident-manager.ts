import { randomInt } from 'node:crypto';
import {
  activeKeys,
  type IncidentDelays,
  IncidentDetector,
  type Moment,
  reportsWithoutLeader,
} from '@holdfast/health';
import { type Configuration, ConfigurationFacts, HoldfastError } from '@holdfast/model';
import type { Logger } from '@holdfast/ports';
import {
  type DaemonView,
  type Incident,
  reportedId,
  type StatusReport,
  type StatusWarning,
  type TypedEvent,
  warningFields,
  warningKey,
  warningsOf,
} from '@holdfast/protocol';
import { durationText } from '@holdfast/text';
import { logEvent, logOutages } from './incident-events.ts';
import { type IncidentDelivery, IncidentNotifier, progressOfPast } from './incident-notifier.ts';
import { INCIDENTS_TOPIC, LedgerReplicator } from './ledger-replicator.ts';
import type { ClusterOutage } from './outage-detector.ts';

export interface IncidentManagerOptions {
  readonly seen: Pick<DaemonView, 'self' | 'configuration' | 'request' | 'timeMs'>;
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

  /** Omits the warnings about past events that an operator has dealt with. */
  undismissed(warnings: readonly StatusWarning[]): StatusWarning[] {
    return warnings.filter((each) => !this.#replicator.ledger.isDismissed(each));
  }

  /**
   * Records who has taken note of an open incident, and closes it if it only records past events.
   * @throws HoldfastError NO_OPEN_INCIDENT
   */
  async acknowledge(id: string, by: string): Promise<Incident> {
    const { seen, logger } = this.#options;
    const response = await seen.request({ kind: 'status' });
    const entry = this.#replicator.ledger.open.find(({ incident }) => incident.id === id);
    if (entry === undefined) throw new HoldfastError('NO_OPEN_INCIDENT', { id });
    // A status without quorum may lack the leader's warnings.
    const warnings = [response.ok ? (response.value as StatusReport) : undefined, this.#status].flatMap(
      (status) => (status ? this.#warningsIn(status) : []),
    );
    const keys = activeKeys(entry);
    const own = warnings.filter((each) => keys.includes(warningKey(each)));
    const isPast = own.length > 0 && own.every(({ atMs }) => atMs !== undefined);
    const atMs = this.#moment().wallMs;
    const incident: Incident = {
      acknowledged: { by, atMs },
      ...entry.incident,
      ...(isPast && { resolvedMs: Math.max(entry.incident.sinceMs, atMs) }),
    };
    if (entry.incident.acknowledged === undefined)
      logEvent(logger, 'info', 'incident-acknowledged', `incident ${id} was acknowledged by ${by}`, {
        incident,
      });
    this.#logChange(incident, false);
    this.#replicator.dismiss(own);
    this.#replicator.put([{ ...entry, incident }]);
    this.#schedule(CHECK_MS);
    await this.#replicator.saved();
    return incident;
  }

  /** Dismisses the warnings about past events of a resource, group or clone that was cleaned up, or of all. */
  onCleanup(resource: string | undefined): void {
    const status = this.#status;
    if (status === undefined) return;
    const isCleaned = (instance: string) => {
      const id = reportedId(status.resources, instance);
      const parents = status.resources.find((each) => each.id === id)?.parents ?? [];
      return resource === undefined || [instance, id, ...parents].includes(resource);
    };
    this.#replicator.dismiss(warningsOf(status).filter(({ resources }) => resources.some(isCleaned)));
    this.#schedule(CHECK_MS);
  }

  /** Records an outage of the whole cluster as an incident that is already resolved. */
  reportOutage(outage: ClusterOutage): void {
    const { logger, delivery } = this.#options;
    const incident = { id: newIncidentId(), ...outage.incident };
    logEvent(logger, 'error', 'cluster-outage', incident.summary, { id: incident.id });
    logOutages(logger, outage.outages);
    this.#logChange(incident, true);
    const progress = progressOfPast(delivery.incidentTargets() ?? []);
    this.#replicator.put([{ incident, keys: [], released: [], progress }]);
    this.#schedule(CHECK_MS);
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
    if (this.#leader === this.#options.seen.self) this.#replicator.dismiss(pastOfDeleted(status));
    const whole = { ...status, ...warningFields(this.#warningsIn(status)) };
    this.#detector.observe(whole, open, this.#moment());
    if (this.#leader === this.#options.seen.self) this.#act(true);
  }

  #warningsIn(status: StatusReport): StatusWarning[] {
    return this.undismissed([...warningsOf(status), ...this.#options.warnings()]);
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
    return { nowMs: performance.now(), wallMs: this.#options.seen.timeMs() };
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

/** Returns the warnings about past events of resources that have been deleted. */
function pastOfDeleted(status: StatusReport): StatusWarning[] {
  const exists = (instance: string) => {
    const id = reportedId(status.resources, instance);
    return status.resources.some((each) => each.id === id);
  };
  return warningsOf(status).filter(
    ({ atMs, resources }) => atMs !== undefined && resources.length > 0 && !resources.some(exists),
  );
}

function isStopping(status: StatusReport): boolean {
  return warningsOf(status).some(({ code }) => code === 'CLUSTER_STOPPING');
}

function newIncidentId(): string {
  const characters = Array.from({ length: ID_LENGTH }, () => ID_CHARACTERS[randomInt(ID_CHARACTERS.length)]);
  return `i${characters.join('')}`;
}
