import type { NodeContext } from './node-context.ts';

/** Returns this host's current offset ahead of UTC in seconds. Dates in rules are in local time. */
export function utcOffsetOf({ options, wallMs }: Pick<NodeContext, 'options' | 'wallMs'>): number {
  return options.utcOffsetSeconds?.(wallMs) ?? 0;
}
