import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';

/** Arguments of the commands that set, show or delete a node value. oclif does not inherit arguments. */
export const NODE_VALUE_ARGS = {
  node: Args.string({ description: 'the node', required: true }),
  action: Args.string({ description: 'what to do', required: true, options: ['set', 'show', 'delete'] }),
  name: Args.string({ description: 'the name', required: true }),
  value: Args.string({ description: 'the value, for set' }),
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
    throw new HoldfastError('USAGE', { problem: 'the value is missing' });
  return action === 'set' ? (value ?? '') : null;
}
