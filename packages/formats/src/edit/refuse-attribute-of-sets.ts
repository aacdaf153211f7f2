import { HoldfastError, type TextPosition } from '@holdfast/model';
import type { Statement } from '../crm-syntax/statement.ts';

/**
 * Rejects `node-attribute` in a colocation with sets, because sets are always colocated by node.
 * @throws HoldfastError CONFIG_SYNTAX
 */
export function rejectNodeAttributeWithSets(statement: Statement, position: TextPosition): void {
  if (statement.kind !== 'constraint' || statement.constraint.kind !== 'colocation') return;
  const { nodeAttribute, sets } = statement.constraint;
  if (nodeAttribute === undefined || sets.length === 0) return;
  const problem = 'node-attribute is for two resources, not for sets';
  throw new HoldfastError('CONFIG_SYNTAX', { problem }, position);
}
