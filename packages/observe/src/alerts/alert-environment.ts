import type { AlertEvent } from './alert-event.ts';
import type { AlertTarget } from './alert-targets.ts';

/** The calling member, as far as agents are told of it. */
export interface AlertSender {
  /** Version of Pacemaker whose alerts these are. */
  readonly version: string;
  /** Calls since the daemon started, from 1. */
  readonly sequence: number;
  readonly numberOf: (node: string) => string;
}

/** Kinds of alerts that say which number the node has. */
const NUMBERED: ReadonlySet<string> = new Set(['node', 'attribute']);

/**
 * Environment of an alert agent: Pacemaker's variables, the attributes of the alert under their own names, and an id by
 * which somebody who is told twice can tell.
 */
export function alertEnvironment(
  { recipient, attributes }: AlertTarget,
  event: AlertEvent,
  sender: AlertSender,
): Record<string, string> {
  const { id, kind, atMs, node, fields } = event;
  const values = {
    ...fields,
    kind,
    version: sender.version,
    node,
    node_sequence: String(sender.sequence),
    timestamp_epoch: String(Math.floor(atMs / 1000)),
    timestamp_usec: String((atMs % 1000) * 1000).padStart(6, '0'),
    ...(NUMBERED.has(kind) ? { nodeid: sender.numberOf(node) } : {}),
    ...(recipient === undefined ? {} : { recipient }),
  };
  const variables = Object.entries(values).map(([name, value]) => [`CRM_alert_${name}`, value] as const);
  return { ...attributes, ...Object.fromEntries(variables), HOLDFAST_alert_id: id };
}
