import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';

/** Arguments of the commands that set, show or delete a node value. oclif does not inherit arguments. */
export const NODE_VALUE_ARGS = {
  node: Args.string({ description: 'Node name', required: true }),
  action: Args.string({
    description: 'Action to perform',
    required: true,
    options: ['set', 'show', 'delete'],
  }),
  name: Args.string({ description: 'Attribute name', required: true }),
  value: Args.string({ description: 'Value to set' }),
};

/** Returns the value to set, or null to delete it. @throws HoldfastError USAGE */
export function wantedValue({
  action,
  value,
}: {
  action: string;
  value?: string | undefined;
}): string | null {
  if (action === 'set' && value === undefined)
    throw new HoldfastError('USAGE', { problem: 'set requires a value' });
  return action === 'set' ? (value ?? '') : null;
}
