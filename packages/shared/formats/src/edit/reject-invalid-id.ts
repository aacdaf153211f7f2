import { HoldfastError, type TextPosition } from '@holdfast/model';
import type { Statement } from '../crm-syntax/statement.ts';

/** Statement kinds whose ids are not checked, because host names and other tools determine them. */
const UNCHECKED_KINDS: ReadonlySet<Statement['kind']> = new Set([
  'node',
  'options',
  'resource-defaults',
  'operation-defaults',
  'fencing-topology',
  'monitor',
  'xml',
]);

/**
 * Rejects a new id that is not a valid XML name, since Pacemaker's tools could not read the resulting CIB. Existing ids
 * are not checked. @throws HoldfastError CONFIG_SYNTAX
 */
export function rejectInvalidId({ kind }: Statement, id: string, position?: TextPosition): void {
  if (UNCHECKED_KINDS.has(kind) || /^[\p{L}_][\p{L}\p{M}\p{N}_.-]*$/u.test(id)) return;
  const problem = `invalid id "${id}": expected a letter or "_", then letters, digits, ".", "_" or "-"`;
  throw new HoldfastError('CONFIG_SYNTAX', { problem }, position);
}
