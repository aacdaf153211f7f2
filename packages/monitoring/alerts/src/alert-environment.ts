import type { AlertEvent } from './alert-event.ts';
import type { AlertTarget } from './alert-targets.ts';

/** Information about the local node that is passed to alert agents. */
export interface AlertOrigin {
  /** Pacemaker version reported in `CRM_alert_version`. */
  readonly version: string;
  /** Number of agent runs since the daemon started, counting from 1. */
  readonly sequence: number;
  readonly numberOf: (node: string) => string;
}

/** Alert kinds for which `CRM_alert_nodeid` is set. */
const KINDS_WITH_NODE_ID: ReadonlySet<string> = new Set(['node', 'attribute']);

/** Returns an alert agent's environment, including an event id with which a recipient can detect duplicates. */
export function alertEnvironment(
  { recipient, attributes }: AlertTarget,
  event: AlertEvent,
  sender: AlertOrigin,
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
    ...(KINDS_WITH_NODE_ID.has(kind) ? { nodeid: sender.numberOf(node) } : {}),
    ...(recipient === undefined ? {} : { recipient }),
  };
  const variables = Object.entries(values).map(([name, value]) => [`CRM_alert_${name}`, value] as const);
  return { ...attributes, ...Object.fromEntries(variables), HOLDFAST_alert_id: id };
}
