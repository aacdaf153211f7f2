import { foundCodeText, ocfCodeText, operationStatusText } from '@holdfast/model';
import type { EventFields, TypedEvent } from '@holdfast/protocol';

/** Kinds of alerts, in Pacemaker's words. */
export type AlertKind = 'node' | 'fencing' | 'resource' | 'attribute';

/** Something that people are told. Members tell it each other as JSON. */
export interface AlertEvent {
  /** Unique in the cluster: who gets it twice can tell. */
  readonly id: string;
  readonly kind: AlertKind;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** Affected node. */
  readonly node: string;
  /** Names of Pacemaker's alert variables without `CRM_alert_`, in its words. */
  readonly fields: Readonly<Record<string, string>>;
  /** In a sentence. */
  readonly text: string;
  /** Key of the one recipient that it is for. Absent: whoever wants to know. */
  readonly to?: string;
}

/** Tells an event for one recipient from the same for others. */
export function openKey({ id, to = '' }: AlertEvent): string {
  return `${id} ${to}`;
}

/** All but the id, which the member that tells it gives. */
export type AlertFacts = Omit<AlertEvent, 'id'>;

/**
 * Alerts about an event, in the words of Pacemaker's daemons. Each comes from one member: what the leader tells from
 * the leader, what a member has done from that one. Attributes, which every member hears of, are left to the leader.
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
      // That the other one is lost this member tells next, as the leader.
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

/** @param state `member` or `lost` */
export function nodeAlert(node: string, state: string, atMs: number): AlertFacts {
  return { kind: 'node', atMs, node, fields: { desc: state }, text: `Node ${node} is now ${state}` };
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
  const found = opStatus === 0 ? (foundCodeText(rcCode, targetRc) ?? desc) : desc;
  const text = `${operation} of ${resource} on ${node}: ${found}${reason === null ? '' : ` (${reason})`}`;
  return { kind: 'resource', atMs, node, fields, text };
}

function attributeAlerts({ node, changes }: EventFields['attributes'], atMs: number): AlertFacts[] {
  return Object.entries(changes).map(([name, value]) => ({
    kind: 'attribute',
    atMs,
    node,
    fields: { attribute_name: name, attribute_value: value ?? '' },
    text: value === null ? `${name} of ${node} is gone` : `${name} of ${node} is ${value}`,
  }));
}
