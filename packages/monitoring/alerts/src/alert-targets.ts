import { createHash } from 'node:crypto';
import {
  alertSettings,
  harmlessValue,
  isHttpAlert,
  parseBoolean,
  parseDurationMs,
  parseSecretReference,
  type RawElement,
  redactUrl,
  sendsIncidents,
} from '@holdfast/model';
import type { AlertFacts } from './alert-event.ts';

/** One recipient of an alert. An alert without recipients has a single target. */
export interface AlertTarget {
  /** Hash of alert id, path, recipient and what it gets. Equal on every node and unaffected by other settings. */
  readonly key: string;
  readonly alert: string;
  /** Path of the alert agent, or the name of a built-in alert. */
  readonly path: string;
  readonly recipient: string | undefined;
  /** Instance attributes, passed to the agent as environment variables of the same name. */
  readonly attributes: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly timestampFormat: string;
  /** Whether root refuses the agent if another user can replace it. */
  readonly isSecure: boolean;
  /** Whether every node delivers each event, as in Pacemaker, instead of only one node. */
  readonly everyMember: boolean;
  /** Whether the recipient gets incidents. It then selects no events. */
  readonly getsIncidents: boolean;
  selects(event: AlertFacts): boolean;
}

/** Pacemaker's defaults for `timeout` and `timestamp-format`. */
const TIMEOUT_MS = 30_000;
const TIMESTAMP_FORMAT = '%H:%M:%S.%06N';
/** Bounds the timeout so that a typo neither kills every run nor lets one hang for a day. */
const MIN_TIMEOUT_MS = 1_000;
const MAX_TIMEOUT_MS = 600_000;

/** Returns the targets of all enabled alerts in the configuration. */
export function alertTargets(alerts: readonly RawElement[]): AlertTarget[] {
  return alerts.flatMap((alert) => {
    const recipients = alert.children.filter(({ name }) => name === 'recipient');
    return (recipients.length === 0 ? [undefined] : recipients).flatMap((each) => targetOf(alert, each));
  });
}

function targetOf(alert: RawElement, recipient: RawElement | undefined): AlertTarget[] {
  const { id = '', path = '' } = alert.attributes;
  const { meta, attributes } = alertSettings(alert, recipient);
  if (path === '' || parseBoolean(meta.enabled ?? 'true') === false) return [];
  const value = recipient?.attributes.value;
  const timeoutMs = parseDurationMs(meta.timeout ?? '') || TIMEOUT_MS;
  const getsIncidents = sendsIncidents(path, meta.send);
  return [
    {
      key: keyOf(id, path, value ?? '', ...(getsIncidents ? ['incidents'] : [])),
      alert: id,
      path,
      recipient: value,
      attributes,
      timeoutMs: Math.min(MAX_TIMEOUT_MS, Math.max(MIN_TIMEOUT_MS, timeoutMs)),
      timestampFormat: meta['timestamp-format'] ?? TIMESTAMP_FORMAT,
      isSecure: parseBoolean(meta.secure ?? 'true') !== false,
      everyMember: parseBoolean(meta['every-member'] ?? 'false') === true,
      getsIncidents,
      selects: getsIncidents ? () => false : selection(alert),
    },
  ];
}

/** Returns the recipient in a form that is safe to display. */
export function shownRecipient({ path, recipient }: AlertTarget): string | null {
  if (recipient === undefined) return null;
  if (parseSecretReference(recipient)) return recipient;
  if (!isHttpAlert(path) && !/^https?:/i.test(recipient)) return harmlessValue('recipient', recipient);
  // In a malformed URL, the host cannot be told from the password and the path.
  const href = URL.canParse(recipient) ? new URL(recipient).href : '';
  return /^https?:/.test(href) ? redactUrl(href) : '(invalid URL)';
}

/** Hashes the parts into a short key, because a recipient address may contain a secret. */
function keyOf(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 12);
}

const KIND_OF: Readonly<Record<string, AlertFacts['kind']>> = {
  select_nodes: 'node',
  select_fencing: 'fencing',
  select_resources: 'resource',
  select_attributes: 'attribute',
};

function selection(alert: RawElement): AlertTarget['selects'] {
  const selects = alert.children.filter(({ name }) => name === 'select').flatMap(({ children }) => children);
  if (selects.length === 0) return ({ kind }) => kind !== 'attribute';
  const kinds = new Set(selects.map(({ name }) => KIND_OF[name]));
  const names = new Set(
    selects
      .filter(({ name }) => name === 'select_attributes')
      .flatMap(({ children }) => children.map(({ attributes }) => attributes.name)),
  );
  return ({ kind, fields }) =>
    kinds.has(kind) && (kind !== 'attribute' || names.size === 0 || names.has(fields.attribute_name));
}
