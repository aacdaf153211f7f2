import type { NodeOutput } from '@holdfast/node';
import { type Envelope, livenessPartsOf } from '@holdfast/protocol';
import type { InMemoryWorld } from './in-memory-world.ts';

const SMALL_MTU = 1400;

/** Blocks all of a host's disk writes until the returned function is called. */
export function hangDisk(world: InMemoryWorld, name: string): () => void {
  const host = world.host(name);
  const node = host.node!;
  const step = node.step.bind(node);
  const held: Extract<NodeOutput, { kind: 'persist' }>[] = [];
  let hangs = true;
  node.step = (input) =>
    step(input).filter((output) => {
      if (!hangs || output.kind !== 'persist') return true;
      held.push(output);
      return false;
    });
  return () => {
    hangs = false;
    for (const { batch, token } of held) {
      host.write(batch);
      world.feed(host, { kind: 'persisted', token });
    }
  };
}

/** Lets only the messages that fit in a datagram pass to and from the given hosts, as behind a small MTU. */
export function blockStreams(world: InMemoryWorld, ...names: string[]): void {
  const filter = ({ name }: { readonly name: string }, envelope: Envelope) =>
    names.includes(name) ? (livenessPartsOf(envelope) ?? { ...envelope, parts: [] }) : envelope;
  world.encode = filter;
  world.decode = filter;
}

/**
 * Puts a host behind a small MTU. Its stream to a peer works until it has to carry a large message.
 * @param stalledPeers the peers whose streams have already met one
 */
export function dropLargePackets(world: InMemoryWorld, name: string, stalledPeers: readonly string[]): void {
  const stalled = new Set(stalledPeers);
  let sender = '';
  world.encode = (from, envelope) => {
    sender = from.name;
    return envelope;
  };
  world.decode = (to, envelope) => {
    if (sender !== name && to.name !== name) return envelope;
    const peer = sender === name ? to.name : sender;
    if (JSON.stringify(envelope).length > SMALL_MTU) stalled.add(peer);
    return stalled.has(peer) ? livenessPartsOf(envelope) : envelope;
  };
}
