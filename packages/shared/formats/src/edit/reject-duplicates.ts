import { entityId, HoldfastError, LIMITS, type TextPosition } from '@holdfast/model';
import type { ParsedStatement, Statement } from '../crm-syntax/statement.ts';
import { isContainer, keyOf, membersOf } from './statement-objects.ts';

/** Statement kinds that may be repeated, because each occurrence adds to the previous ones. */
const CUMULATIVE_KINDS: ReadonlySet<Statement['kind']> = new Set([
  'options',
  'resource-defaults',
  'operation-defaults',
  'fencing-topology',
  'monitor',
]);

/** Throws CONFIG_SYNTAX if an input has two different definitions of one object, since one would be lost. */
export function rejectDuplicates(statements: readonly ParsedStatement[]): void {
  const seen = new Map<string, { readonly text: string; readonly position: TextPosition }>();
  for (const { statement, position } of statements)
    for (const { key, value } of objectsOf(statement)) {
      const text = JSON.stringify(value);
      const first = seen.get(key);
      if (first && first.text !== text) {
        const { source, line } = first.position;
        const file = source === position.source ? '' : ` of ${source}`;
        const problem = `${key} is defined twice, first on line ${line}${file}`;
        throw new HoldfastError('CONFIG_SYNTAX', { problem }, position);
      }
      seen.set(key, { text, position });
    }
}

/** Throws CONFIG_INVALID if an input defines too many objects. Validation would find that only after many seconds. */
export function rejectTooMany(statements: readonly ParsedStatement[]): void {
  const keys = new Set(statements.flatMap(({ statement }) => objectsOf(statement).map(({ key }) => key)));
  for (const { statement } of statements)
    if (isContainer(statement)) for (const member of membersOf(statement)) keys.delete(member);
  if (keys.size <= LIMITS.objects) return;
  const problem = `the input has ${keys.size} objects; the limit is ${LIMITS.objects}`;
  throw new HoldfastError('CONFIG_INVALID', { problem });
}

/** Returns the top-level objects that a statement defines. Members nested in XML may also have their own statements. */
function objectsOf(statement: Statement): readonly { readonly key: string; readonly value: unknown }[] {
  if (statement.kind !== 'xml')
    return CUMULATIVE_KINDS.has(statement.kind) ? [] : [{ key: keyOf(statement), value: statement }];
  return statement.entities.map((entity) => {
    const key = entity.kind === 'node' ? `node ${entity.value.name}` : entityId(entity);
    return { key, value: entity };
  });
}
