import type { Primitive } from '@holdfast/model';
import type { InMemoryWorld } from './in-memory-world.ts';

/** Returns a primitive that is monitored every second. */
export function primitive(id: string): Primitive {
  return {
    kind: 'primitive',
    id,
    class: 'ocf',
    provider: 'test',
    type: 'Dummy',
    meta: [],
    params: [],
    utilization: [],
    operations: [
      { id: `${id}-monitor`, name: 'monitor', attributes: { interval: '1s' }, params: [], meta: [] },
    ],
  };
}

/** Returns a fence device that can fence every host. */
export function fenceDevice(): Primitive {
  return {
    kind: 'primitive',
    id: 'power',
    class: 'stonith',
    type: 'fence_test',
    meta: [{ rules: [], pairs: [{ name: 'provides', value: 'power' }] }],
    params: [{ id: 'power-params', rules: [], pairs: [{ id: 'p', name: 'ipport', value: '1' }] }],
    utilization: [],
    operations: [],
  };
}

/** Bootstraps the first node, joins the others as voters and waits until all are in the voter list. */
export function bootCluster(world: InMemoryWorld, names: readonly string[]): void {
  const [founder = 'n1', ...joiners] = names;
  world.addHost(founder, 'founder', [founder]);
  world.boot(founder);
  world.run(2000, () => world.leader() !== undefined);
  for (const name of joiners) joinNode(world, founder, name, names);
  world.run(10_000, () => world.host(founder).node?.inspect().voters.length === names.length);
}

/** Joins a new host to the cluster with an invitation and boots it. */
export function joinNode(
  world: InMemoryWorld,
  through: string,
  name: string,
  known: readonly string[],
  peerId = `peer-${name}`,
  witness = false,
): void {
  const invited = world.request(through, {
    kind: 'token',
    ticketPeerId: `ticket-${peerId}`,
    voter: true,
    witness,
    validMs: 60_000,
    origin: 'test',
  });
  world.run(1000, () => world.answers.has(invited));
  const join = world.request(through, {
    kind: 'join',
    ticketPeerId: `ticket-${peerId}`,
    peerId,
    name,
    addresses: [`${name}:1`],
  });
  world.run(12_000, () => world.answers.has(join));
  const answer = world.answers.get(join);
  if (!answer?.ok) throw new Error(`join refused: ${JSON.stringify(answer)}`);
  world.addHost(name, 'joiner', known, peerId);
  world.boot(name, peerId);
}

/** Joins a new host without a vote through n1, and boots it. */
export function joinNonVoter(world: InMemoryWorld, name: string, voters: readonly string[]): void {
  const invitation = { ticketPeerId: `ticket-${name}`, voter: false, witness: false, validMs: 60_000 };
  world.request('n1', { kind: 'token', ...invitation, origin: 'test' });
  world.run(100);
  const { ticketPeerId } = invitation;
  world.request('n1', {
    kind: 'join',
    ticketPeerId,
    peerId: `peer-${name}`,
    name,
    addresses: [`${name}:1`],
  });
  world.run(100);
  world.addHost(name, 'joiner', voters);
  world.boot(name);
}
