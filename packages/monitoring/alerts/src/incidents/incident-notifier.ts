import { acknowledgementKey, type LedgerEntry, PROGRESS } from '@holdfast/health';
import type { AlertDispatcher } from '../alert-dispatcher.ts';
import { type IncidentPhase, incidentAlert } from '../alert-event.ts';
import type { AlertTarget } from '../alert-targets.ts';
import type { LedgerReplicator } from './ledger-replicator.ts';

/** The part of the alert dispatcher that delivers incidents. */
export type IncidentDelivery = Pick<
  AlertDispatcher,
  'incidentTargets' | 'sendIncident' | 'withdrawIncidents'
>;

/** Alertmanager keeps alerts only in memory, so an incident is sent again at this interval until it is acknowledged. */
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
    const targets = ledger.entries.length === 0 ? undefined : this.#delivery.incidentTargets();
    if (targets === undefined) return;
    const isCurrent = ({ incident }: LedgerEntry) =>
      hasLeader || incident.code === 'NO_QUORUM' || incident.acknowledged !== undefined;
    this.#replicator.put(ledger.entries.filter(isCurrent).map((entry) => withRecipients(entry, targets)));
    const isRefreshDue = performance.now() - this.#refreshedMs >= REFRESH_MS;
    if (isRefreshDue) this.#refreshedMs = performance.now();
    for (const entry of ledger.entries.filter(isCurrent))
      for (const target of targets) {
        const phase = duePhase(entry, target, isRefreshDue);
        if (phase !== undefined) this.#send(entry, target, phase);
      }
  }

  /** Leaves the queued messages to the node that is now responsible. A delivery in progress is completed. */
  suspend(): void {
    if (!this.#isActive) return;
    this.#isActive = false;
    this.#queued.clear();
    this.#delivery.withdrawIncidents();
  }

  #send({ incident }: LedgerEntry, target: AlertTarget, phase: IncidentPhase): void {
    const key = `${incident.id} ${target.key}`;
    if (this.#queued.has(key)) return;
    this.#queued.add(key);
    const event = incidentAlert(incident, phase, this.#self);
    this.#delivery.sendIncident(target, event, (isLost) => {
      this.#queued.delete(key);
      const entry = this.#replicator.ledger.get(incident.id);
      if (entry === undefined) return;
      this.#replicator.put([{ ...entry, progress: progressAfter(entry, target, phase, isLost) }]);
      // Not at once: the dispatcher may be in the middle of a change of its recipients.
      queueMicrotask(() => this.#isActive && this.notify(this.#hasLeader));
    });
  }
}

/** Returns the progress of an incident that is reported after its end. A pager ignores the end of an unknown alert. */
export function progressOfPast(targets: readonly AlertTarget[]): LedgerEntry['progress'] {
  const isPager = (path: string) => path === 'pagerduty' || path === 'alertmanager';
  return Object.fromEntries(
    targets.map(({ key, path }) => [key, isPager(path) ? PROGRESS.due : PROGRESS.opened]),
  );
}

function duePhase(
  { incident, progress }: LedgerEntry,
  { key, path }: AlertTarget,
  isRefreshDue: boolean,
): IncidentPhase | undefined {
  if (progress[key] === PROGRESS.due) return 'opened';
  if (progress[key] !== PROGRESS.opened) return undefined;
  if (incident.resolvedMs !== undefined) return 'resolved';
  if (incident.acknowledged === undefined)
    return isRefreshDue && path === 'alertmanager' ? 'opened' : undefined;
  return path === 'pagerduty' && progress[acknowledgementKey(key)] === undefined ? 'acknowledged' : undefined;
}

function progressAfter(
  { incident, progress }: LedgerEntry,
  { key }: AlertTarget,
  phase: IncidentPhase,
  isLost: boolean,
): LedgerEntry['progress'] {
  if (phase === 'acknowledged') return { [acknowledgementKey(key)]: PROGRESS.resolved };
  if (phase === 'resolved' || !isLost) return { [key]: PROGRESS[phase] };
  // A lost "opened" is queued again while the incident is open. Afterwards, the recipient has nothing to close.
  return incident.resolvedMs !== undefined && progress[key] === PROGRESS.due
    ? { [key]: PROGRESS.resolved }
    : {};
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
