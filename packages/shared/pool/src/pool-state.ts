import { codec, privateAttribute } from '@holdfast/model';
import { COMPACT_PREFIX, decodeCompactPoolState, encodeCompactPoolState } from './compact-pool-state.ts';
import type { PoolState } from './pool-state-types.ts';

const { accepts, lenient, list, number, oneOf, optional, text: string } = codec;

/** Returns the name of the node attribute in which a load balancer publishes the state of its pool. */
export function poolStateName(pool: string): string {
  return `pool-state-${pool}`;
}

/** Returns whether a private attribute holds a pool state. Such attributes are visible to users but not to rules. */
export function isPoolState(attribute: string): boolean {
  return attribute.startsWith(privateAttribute(poolStateName('')));
}

/** A state longer than this is written in the compact encoding, which version 0.3 cannot parse. */
const MAX_JSON_ENCODING_LENGTH = 60_000;

/**
 * Encodes a pool state as an attribute value. The value contains no quotes, because the attribute commands do not print
 * them readably. Large pools use a compact encoding because a command argument is limited to 128 KiB.
 */
export function poolStateToText(state: PoolState): string {
  const plain = encodeURIComponent(JSON.stringify(state));
  return plain.length <= MAX_JSON_ENCODING_LENGTH ? plain : encodeCompactPoolState(state);
}

const SERVER = lenient({
  name: string,
  place: string,
  weight: number,
  state: oneOf('up', 'down', 'off', 'sorry'),
  sinceMs: number,
  connections: optional(number),
  problem: optional(string),
});
const POOL = lenient({ service: string, backend: optional(string), servers: list(SERVER, Infinity) });

/** Decodes a pool state. Returns undefined if the string is not one. */
export function poolStateFromText(text: string): PoolState | undefined {
  try {
    const isCompact = text.startsWith(COMPACT_PREFIX);
    const state = isCompact
      ? decodeCompactPoolState(text)
      : (JSON.parse(decodeURIComponent(text)) as PoolState);
    return accepts(POOL, state) ? state : undefined;
  } catch {
    return undefined;
  }
}
