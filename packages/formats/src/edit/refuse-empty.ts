import { type AttributeBlock, HoldfastError, type TextPosition } from '@holdfast/model';

/**
 * Rejects options and defaults without a value, because an empty value would be invalid.
 * @throws HoldfastError CONFIG_SYNTAX
 */
export function rejectEmptyValues({ pairs }: AttributeBlock, position: TextPosition): void {
  const empty = pairs.find(({ idRef, value }) => idRef === undefined && (value ?? '') === '');
  if (empty === undefined) return;
  const name = empty.name ?? '';
  const problem = `${name} has no value (expected ${name}=VALUE)`;
  throw new HoldfastError('CONFIG_SYNTAX', { problem }, position);
}
