import type { NodeInstance } from '../state/node-instance.ts';

/*
 * Reproduces the order in which Pacemaker iterates over nodes. The comparison of capacities is intransitive: with two
 * capacities, A may beat B on one and B beat C on the other, while names decide the remaining pairs. The best node, and
 * the order of equal nodes, then depend on the iteration order. Pacemaker keeps nodes in a hash table keyed by id
 * (case-insensitive multiplicative string hash, modulo a prime, with quadratic probing as in GLib) and iterates in slot
 * order. This was observed with random capacities and ids on three to five nodes.
 */

/** The largest prime below each power of two, starting from 8. */
const PRIMES = [7, 13, 31, 61, 127, 251, 509, 1021, 2039, 4093, 8191, 16381, 32749, 65521];

/** Returns the nodes in the slot order of Pacemaker's hash table, which is keyed by node id. */
export function inHashTableOrder(nodes: readonly NodeInstance[]): NodeInstance[] {
  let bits = 0;
  while (2 ** (bits + 3) <= nodes.length && bits + 1 < PRIMES.length) bits++;
  const size = 2 ** (bits + 3);
  const slots = new Array<NodeInstance | undefined>(size);
  for (const node of nodes) {
    let slot = (Math.imul(hashOf(node.id), 11) >>> 0) % (PRIMES[bits] as number);
    for (let step = 1; slots[slot] !== undefined; step++) slot = (slot + step) % size;
    slots[slot] = node;
  }
  return slots.filter((node) => node !== undefined);
}

function hashOf(id: string): number {
  let hash = 0;
  for (const byte of new TextEncoder().encode(id.replace(/[A-Z]+/g, (text) => text.toLowerCase())))
    hash = (Math.imul(hash, 31) + byte) | 0;
  return hash;
}
