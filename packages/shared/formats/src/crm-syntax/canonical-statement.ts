import { isAssumedType } from './print-attributes.ts';
import type { Statement } from './statement.ts';

/** Returns a key for comparing statements. It ignores inner ids, comments, section order and explicit defaults. */
export function canonicalStatement(statement: Statement): string {
  return JSON.stringify(strip(statement, ''));
}

const TOP_LEVEL = new Set([
  'constraint',
  'primitive',
  'template',
  'group',
  'clone',
  'bundle',
  'block',
  'tag',
  'node',
  'alert',
  'acl',
]);

function strip(value: unknown, field: string): unknown {
  if (Array.isArray(value)) return value.map((each) => strip(each, ''));
  if (typeof value !== 'object' || value === null) return value;
  const entries: [string, unknown][] = [];
  const source = withOrderKind(value as Readonly<Record<string, unknown>>);
  for (const name of Object.keys(source).sort()) {
    const each = source[name];
    if (each === undefined || name === 'comments' || name === 'sectionOrder') continue;
    if (name === 'id' && !TOP_LEVEL.has(field)) continue;
    if (isDefaultValue(source, name, each)) continue;
    entries.push([name, strip(each, name)]);
  }
  return Object.fromEntries(entries);
}

/** An order with the score INFINITY is printed as a mandatory one. */
function withOrderKind(fields: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const isScored = fields.kind === 'order' && fields.score === 'INFINITY' && fields.orderKind === undefined;
  return isScored ? { ...fields, score: undefined, orderKind: 'Mandatory' } : fields;
}

function isDefaultValue(owner: Readonly<Record<string, unknown>>, name: string, value: unknown): boolean {
  if (owner.kind === 'rule' && name === 'score') return value === 'INFINITY';
  if (owner.kind === 'rule' && name === 'booleanOp') return value === 'and';
  if (owner.kind === 'attribute' && name === 'type')
    return isAssumedType(String(value), String(owner.operation), String(owner.value));
  if (name === 'sequential') return value === 'true';
  if (owner.kind === 'date' && name === 'operation') return value === 'in_range';
  // An order constraint may give its kind as a score instead, so such a score is ignored.
  return owner.kind === 'order' && name === 'score' && owner.orderKind === undefined;
}
