import { privateAttribute } from '../values/node-attribute.ts';
import type { PoolState } from './pool-state-types.ts';
import { fromShortText, SHORT, toShortText } from './short-pool-text.ts';

/** Attribute in which the balancer of a pool on a machine tells how its servers are. */
export function poolStateName(pool: string): string {
  return `pool-state-${pool}`;
}

/** True for the private attribute in which a balancer tells of its pool: people see it, though no rule does. */
export function isPoolState(attribute: string): boolean {
  return attribute.startsWith(privateAttribute(poolStateName('')));
}

/** A longer text of the first form takes the second one, which members of version 0.3 cannot read. */
const LONGEST_PLAIN = 60_000;

/**
 * The state as an attribute holds it: without quotes, which the commands of agents do not print readably. Large pools
 * have a shorter form: a command takes no more than 128 KiB.
 */
export function poolStateToText(state: PoolState): string {
  const plain = encodeURIComponent(JSON.stringify(state));
  return plain.length <= LONGEST_PLAIN ? plain : toShortText(state);
}

/** Undefined: the text is no state of a pool. */
export function poolStateFromText(text: string): PoolState | undefined {
  try {
    const isShort = text.startsWith(SHORT);
    const state = isShort ? fromShortText(text) : (JSON.parse(decodeURIComponent(text)) as PoolState);
    return typeof state.service === 'string' && Array.isArray(state.servers) ? state : undefined;
  } catch {
    return undefined;
  }
}
