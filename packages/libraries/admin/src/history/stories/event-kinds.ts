import { decodeAuditAction, type HistoryEvent, isTypedEvent, type TypedEvent } from '@holdfast/protocol';
import { isFoundRunning } from './event-text.ts';

/** A history event with typed fields, discriminated by `event`. */
export type KnownEvent = TypedEvent & Pick<HistoryEvent, 'id' | 'from'>;

/** Returns the event with typed fields, or undefined if this version does not know its name. */
export function known(event: HistoryEvent): KnownEvent | undefined {
  return isTypedEvent(event) ? event : undefined;
}

const FAULTS: ReadonlySet<string> = new Set([
  'member-lost',
  'leader-lost',
  'quorum-lost',
  'running-twice',
  'overlap',
  'process-ended',
  'address-restored',
  'daemon-exited',
  'fenced-alive',
  'tie-unbroken',
  'sole-voter',
  'member-outdated',
  'cluster-outage',
]);

/** The events about quorum, the leader and fencing, which concern the whole cluster. */
export const CLUSTER_EVENTS: ReadonlySet<string> = new Set([
  'quorum-lost',
  'quorum-reached',
  'leader-lost',
  'leader-changed',
  'sole-voter',
  'tie-unbroken',
  'fencing',
  'fence-run-ended',
  'fencing-failed',
  'fenced',
  'watchdog-expired',
  'fenced-alive',
  'daemon-exited',
  'cluster-outage',
]);

/** The events in which a node enters or leaves the cluster. */
export const NODE_EVENTS: ReadonlySet<string> = new Set([
  'booted',
  'member-admitted',
  'member-left',
  'member-lost',
  'member-outdated',
]);

export function isFault(event: HistoryEvent): boolean {
  const typed = known(event);
  if (typed?.event !== 'operation-ended') return FAULTS.has(event.event);
  return typed.fields.failed && !isFoundRunning(typed.fields);
}

/** Returns whether an event is an operator request, as opposed to an automatic action. */
export function isOperatorRequest(event: HistoryEvent): boolean {
  const typed = known(event);
  if (typed?.event !== 'audit' || decodeAuditAction(typed.fields.action).kind === 'runtimeRecord')
    return false;
  return typed.fields.host !== undefined || typed.fields.version !== undefined;
}
