import type { AlertDispatcher } from '../alerts/alert-dispatcher.ts';
import { incidentAlert } from '../alerts/alert-event.ts';
import type { AlertTarget } from '../alerts/alert-targets.ts';
import { type LedgerEntry, PROGRESS } from './incident-ledger.ts';
import type { LedgerReplicator } from './ledger-replicator.ts';

/** The part of the alert dispatcher that delivers incidents. */
export type IncidentDelivery = Pick<
  AlertDispatcher,
  'incidentTargets' | 'sendIncident' | 'withdrawIncidents'
>;

/** Alertmanager keeps alerts only in memory, so an open incident is sent to it again at this interval. */
const REFRESH_MS = 5 * 60_000;

/**
 * Sends each recipient the messages that the ledger says it lacks: first "opened", then "resolved". A node that takes
 * over continues from the ledger, so a message is repeated only if its sender fails while it is being delivered.
 */
export class IncidentNotifier {
  readonly #self: string;
  readonly #delivery: IncidentDelivery;
  readonly #replicator: LedgerReplicator;
  /** The incidents and recipients for which a message is queued. */
  readonly #queued = new Set<string>();
  #refreshedMs = performance.now();
  #isActive = false;
  #hasLeader = false;

  constructor(self: string, delivery: IncidentDelivery, replicator: LedgerReplicator) {
    this.#self = self;
    this.#delivery = delivery;
    this.#replicator = replicator;
  }

  /** Queues the messages that are due. Without a leader, other incidents than the loss of quorum may be long over. */
  notify(hasLeader: boolean): void {
    const { ledger } = this.#replicator;
    this.#isActive = true;
    this.#hasLeader = hasLeader;
    const entries = () => ledger.entries.filter(({ incident }) => hasLeader || incident.code === 'NO_QUORUM');
    const targets = entries().length === 0 ? undefined : this.#delivery.incidentTargets();
    if (targets === undefined) return;
    this.#replicator.put(entries().map((entry) => withRecipients(entry, targets)));
    const isRefreshDue = performance.now() - this.#refreshedMs >= REFRESH_MS;
    if (isRefreshDue) this.#refreshedMs = performance.now();
    for (const entry of entries())
      for (const target of targets) {
        const progress = entry.progress[target.key];
        const isOver = entry.incident.resolvedMs !== undefined;
        if (progress === PROGRESS.due) this.#send(entry, target, PROGRESS.opened);
        else if (progress === PROGRESS.opened && isOver) this.#send(entry, target, PROGRESS.resolved);
        else if (progress === PROGRESS.opened && isRefreshDue && target.path === 'alertmanager')
          this.#send(entry, target, PROGRESS.opened);
      }
  }

  /** Leaves the queued messages to the node that is now responsible. A delivery in progress is completed. */
  suspend(): void {
    if (!this.#isActive) return;
    this.#isActive = false;
    this.#queued.clear();
    this.#delivery.withdrawIncidents();
  }

  #send({ incident }: LedgerEntry, target: AlertTarget, progress: number): void {
    const key = `${incident.id} ${target.key}`;
    if (this.#queued.has(key)) return;
    this.#queued.add(key);
    const event = incidentAlert(incident, progress === PROGRESS.opened ? 'opened' : 'resolved', this.#self);
    this.#delivery.sendIncident(target, event, (isLost) => {
      this.#queued.delete(key);
      const entry = this.#replicator.ledger.get(incident.id);
      if (entry === undefined) return;
      // While an incident is open, its message is queued again however long the recipient is unreachable.
      if (!isLost || entry.incident.resolvedMs !== undefined)
        this.#replicator.put([{ ...entry, progress: { [target.key]: progress } }]);
      // Not at once: the dispatcher may be in the middle of a change of its recipients.
      queueMicrotask(() => this.#isActive && this.notify(this.#hasLeader));
    });
  }
}

/** Adds the present recipients to an open incident, and stops waiting for those that have been removed. */
function withRecipients(entry: LedgerEntry, targets: readonly AlertTarget[]): LedgerEntry {
  const keys = targets.map(({ key }) => key);
  const progress =
    entry.incident.resolvedMs === undefined
      ? keys.map((key) => [key, PROGRESS.due])
      : Object.keys(entry.progress).flatMap((key) => (keys.includes(key) ? [] : [[key, PROGRESS.resolved]]));
  return { ...entry, progress: Object.fromEntries(progress) };
}
