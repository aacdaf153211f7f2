import type { NodeContext } from './node-context.ts';

/** Seconds that this machine's time is ahead of UTC now: dates in rules are in local time. */
export function utcOffsetOf({ options, wallMs }: Pick<NodeContext, 'options' | 'wallMs'>): number {
  return options.utcOffsetSeconds?.(wallMs) ?? 0;
}
