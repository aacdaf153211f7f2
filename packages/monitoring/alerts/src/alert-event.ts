import { ocfCodeText, operationStatusText, unexpectedCodeText } from '@holdfast/model';
import type { EventFields, Incident, TypedEvent } from '@holdfast/protocol';

/** Alert kinds, as in Pacemaker's `CRM_alert_kind`. Only built-in alerts receive the kind `incident`. */
export type AlertKind = 'node' | 'fencing' | 'resource' | 'attribute' | 'incident';

/** What a message says about an incident. */
export type IncidentPhase = 'opened' | 'acknowledged' | 'resolved';

/** An event to be delivered to alert recipients. Nodes gossip it as JSON. */
export interface AlertEvent {
  /** Unique in the cluster, so that a recipient can detect duplicates. */
  readonly id: string;
  readonly kind: AlertKind;
  /** Epoch milliseconds. */
  readonly atMs: number;
  readonly node: string;
  /** Pacemaker's alert variables, named without the `CRM_alert_` prefix. */
  readonly fields: Readonly<Record<string, string>>;
  /** One-line description of the event. */
  readonly text: string;
  /** For the kind `incident`. */
  readonly incident?: Incident;
  readonly phase?: IncidentPhase;
  /** Key of the only recipient to deliver to. If absent, the event goes to all that select it. */
  readonly to?: string;
}

/** Returns the key that identifies the delivery of one event to one recipient. */
export function deliveryKey({ id, to = '' }: AlertEvent): string {
  return `${id} ${to}`;
}

/** An alert event before the sending node has assigned its id. */
export type AlertFacts = Omit<AlertEvent, 'id'>;

/**
 * Converts a cluster event to alerts, worded as Pacemaker words them. Each alert originates on one node: the leader for
 * cluster-wide events, the executing node for operations. Every node sees attribute changes, so only the leader raises
 * alerts for them.
 */
export function alertsOf(event: TypedEvent, isLeader: boolean): AlertFacts[] {
  const { atMs } = event;
  switch (event.event) {
    case 'member-admitted':
      return [nodeAlert(event.fields.node, 'member', atMs)];
    case 'member-lost':
    case 'member-left':
      return [nodeAlert(event.fields.node, 'lost', atMs)];
    case 'fenced':
      return [fencingAlert(event.fields, undefined, atMs)];
    case 'fencing-failed':
      return [fencingAlert({ ...event.fields, device: null }, event.fields.reason, atMs)];
    case 'sole-voter': {
      // Only the fencing is reported here. The alert for the lost peer follows once this node is the leader.
      const { target, device = null } = event.fields;
      return device === null ? [] : [fencingAlert({ target, device, action: 'reboot' }, undefined, atMs)];
    }
    case 'operation-ended':
      return [resourceAlert(event.fields, atMs)];
    case 'attributes':
      return isLeader ? attributeAlerts(event.fields, atMs) : [];
    default:
      return [];
  }
}

/** Builds the alert for a node that is now in the given state, `member` or `lost`. */
export function nodeAlert(node: string, state: string, atMs: number): AlertFacts {
  return { kind: 'node', atMs, node, fields: { desc: state }, text: `Node ${node} is now ${state}` };
}

/** Builds a message about an incident. Only "resolved" contains its end. */
export function incidentAlert(whole: Incident, phase: IncidentPhase, node: string): AlertEvent {
  const { resolvedMs: _, ...open } = whole;
  const incident: Incident = phase === 'resolved' ? whole : open;
  const { id, summary, sinceMs, resolvedMs } = incident;
  const atMs = resolvedMs ?? sinceMs;
  return { id: `${id}-${phase}`, kind: 'incident', atMs, node, fields: {}, text: summary, incident, phase };
}

function fencingAlert(
  { target, device, action }: { target: string; device: string | null; action: string },
  problem: string | undefined,
  atMs: number,
): AlertFacts {
  const by = device === null ? '' : ` by ${device}`;
  const desc = `Operation ${action} of ${target}${by}: ${problem ?? 'OK'}`;
  const rc = problem === undefined ? '0' : '1';
  return {
    kind: 'fencing',
    atMs,
    node: target,
    fields: { desc, task: action, rc },
    text: `Fencing: ${desc}`,
  };
}

function resourceAlert(ended: EventFields['operation-ended'], atMs: number): AlertFacts {
  const { resource, operation, node, intervalMs, rcCode, targetRc = 0, opStatus, tookMs, reason } = ended;
  const meaning = opStatus === 0 ? ocfCodeText(rcCode) : operationStatusText(opStatus);
  const desc = meaning ?? `exit code ${rcCode}`;
  const fields = {
    desc,
    task: operation,
    rsc: resource,
    interval: String(intervalMs),
    status: String(opStatus),
    target_rc: String(targetRc),
    rc: String(rcCode),
    exec_time: String(Math.round(tookMs)),
  };
  const found = opStatus === 0 ? (unexpectedCodeText(rcCode, targetRc) ?? desc) : desc;
  const text = `${operation} of ${resource} on ${node}: ${found}${reason === null ? '' : ` (${reason})`}`;
  return { kind: 'resource', atMs, node, fields, text };
}

function attributeAlerts({ node, changes }: EventFields['attributes'], atMs: number): AlertFacts[] {
  return Object.entries(changes).map(([name, value]) => ({
    kind: 'attribute',
    atMs,
    node,
    fields: { attribute_name: name, attribute_value: value ?? '' },
    text:
      value === null
        ? `Attribute ${name} on ${node} was deleted`
        : `Attribute ${name} on ${node} is now ${value}`,
  }));
}
