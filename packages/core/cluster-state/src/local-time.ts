import type { ReadOnlyNode } from './read-only-node.ts';

/** Returns this host's current offset ahead of UTC in seconds. Dates in rules are in local time. */
export function utcOffsetOf({ options, wallMs }: Pick<ReadOnlyNode, 'options' | 'wallMs'>): number {
  return options.utcOffsetSeconds?.(wallMs) ?? 0;
}
