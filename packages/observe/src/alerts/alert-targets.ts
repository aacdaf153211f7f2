import { createHash } from 'node:crypto';
import { parseBoolean, parseDurationMs, type RawElement, shownAddress } from '@holdfast/model';
import type { AlertFacts } from './alert-event.ts';

/** One recipient of an alert; an alert without recipients is one as well. */
export interface AlertTarget {
  /** The same on every member, and while other things about it change. */
  readonly key: string;
  readonly alert: string;
  /** Path of a program, or one of those that are built in. */
  readonly path: string;
  readonly recipient: string | undefined;
  /** For the program, under their own names. */
  readonly attributes: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  readonly timestampFormat: string;
  /** Every member tells it, as in Pacemaker; else one does. */
  readonly everyMember: boolean;
  selects(event: AlertFacts): boolean;
}

/** Pacemaker's, for both. */
const TIMEOUT_MS = 30_000;
const TIMESTAMP_FORMAT = '%H:%M:%S.%06N';
/** So that a mistyped time neither ends every run nor keeps one for a day. */
const LEAST_TIMEOUT_MS = 1_000;
const MOST_TIMEOUT_MS = 600_000;

/** Recipients by the `alert` statements of a configuration. */
export function alertTargets(alerts: readonly RawElement[]): AlertTarget[] {
  return alerts.flatMap((alert) => {
    const recipients = alert.children.filter(({ name }) => name === 'recipient');
    return (recipients.length === 0 ? [undefined] : recipients).flatMap((each) => targetOf(alert, each));
  });
}

function targetOf(alert: RawElement, recipient: RawElement | undefined): AlertTarget[] {
  const { id = '', path = '' } = alert.attributes;
  const meta = { ...pairsOf(alert, 'meta_attributes'), ...pairsOf(recipient, 'meta_attributes') };
  if (path === '' || parseBoolean(meta.enabled ?? 'true') === false) return [];
  const value = recipient?.attributes.value;
  const timeoutMs = parseDurationMs(meta.timeout ?? '') || TIMEOUT_MS;
  const isWanted = selection(alert);
  return [
    {
      key: keyOf(id, path, value ?? ''),
      alert: id,
      path,
      recipient: value,
      attributes: { ...pairsOf(alert, 'instance_attributes'), ...pairsOf(recipient, 'instance_attributes') },
      timeoutMs: Math.min(MOST_TIMEOUT_MS, Math.max(LEAST_TIMEOUT_MS, timeoutMs)),
      timestampFormat: meta['timestamp-format'] ?? TIMESTAMP_FORMAT,
      everyMember: parseBoolean(meta['every-member'] ?? 'false') === true,
      selects: isWanted,
    },
  ];
}

/** The recipient for people who read of it. */
export function shownRecipient({ recipient }: AlertTarget): string | null {
  return recipient === undefined ? null : shownAddress(recipient);
}

/** Short, and without the secrets that an address may be. */
function keyOf(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 12);
}

/** Name -> value of all blocks of that kind; what has a rule does not count. The first value of a name does. */
function pairsOf(element: RawElement | undefined, kind: string): Record<string, string> {
  const blocks = element?.children.filter(({ name }) => name === kind) ?? [];
  const plain = blocks.filter(({ children }) => !children.some(({ name }) => name === 'rule'));
  const pairs = plain.flatMap(({ children }) => children.filter(({ name }) => name === 'nvpair'));
  return Object.fromEntries(
    pairs.reverse().map(({ attributes: { name = '', value = '' } }) => [name, value] as const),
  );
}

const KIND_OF: Readonly<Record<string, AlertFacts['kind']>> = {
  select_nodes: 'node',
  select_fencing: 'fencing',
  select_resources: 'resource',
  select_attributes: 'attribute',
};

/** Without a `select` everything but attributes; of those the ones that are named, or all. */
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
