// @module-tag system

import { afterEach, expect, test } from 'vitest';
import { requestOutOfBand } from '../src/out-of-band-request.ts';
import { dialOrder, isConnected, pause, startNode, stopNodes, type TestNode, until } from './test-nodes.ts';

afterEach(stopNodes);

const BYTES = Buffer.from('x');
const listen = ['127.0.0.1:0'];
const passive = ({ peer }: TestNode) => ({ ...peer, contact: 'passive' as const });

test.each([0, 1])('a passive peer is linked only while one side wants it (side %i)', async (side) => {
  const identities = await dialOrder();
  const timing = { idleMs: 100 };
  const wanting = await startNode('a', { identity: identities[side]!, listen, timing });
  const other = await startNode('b', { identity: identities[1 - side]!, listen, timing });
  wanting.transport.setPeers([passive(other)]);
  other.transport.setPeers([passive(wanting)]);
  await pause(200);
  expect(wanting.transport.send('b', BYTES)).toBe(false);
  wanting.transport.setPeers([{ ...other.peer, contact: 'brief' }]);
  await until(() => wanting.transport.send('b', BYTES) && other.received.length > 0);
  wanting.transport.setPeers([passive(other)]);
  await pause(1100);
  await until(() => !wanting.transport.send('b', BYTES), 1000);
  expect([...wanting.transport.links(), ...other.transport.links()]).toEqual([]);
  expect([...wanting.log, ...other.log]).toEqual([]);
});

test.each([0, 1])('a passive peer answers a request on a temporary connection (side %i)', async (side) => {
  const identities = await dialOrder();
  const identity = identities[side]!;
  const asking = await startNode('a', { identity, listen });
  const other = await startNode('b', { identity: identities[1 - side]!, listen });
  asking.transport.setPeers([passive(other)]);
  other.transport.setPeers([passive(asking)]);
  const request = { identity, peers: [other.peer], protocol: '/test/1', bytes: BYTES, timeoutMs: 4000 };
  expect(await requestOutOfBand(request)).toHaveLength(1);
});

test('gossip from one leaf reaches more leaves than fit into the mesh of their only hub', async () => {
  const hub = await startNode('hub', { listen });
  const leaves: TestNode[] = [];
  for (let at = 0; at < 40; at++) leaves.push(await startNode(`leaf${at}`, { listen }));
  hub.transport.setPeers(leaves.map(({ peer }) => peer));
  for (const leaf of leaves) {
    leaf.transport.setPeers([hub.peer, ...leaves.map(passive)]);
    await until(() => isConnected(leaf));
  }
  // Gossipsub builds and prunes its mesh once a second.
  await pause(2200);
  const [author, ...others] = leaves;
  author?.transport.publish('compliance', BYTES);
  await until(() => others.every(({ gossip }) => gossip.length > 0), 5000);
  expect(new Set(others.map(({ gossip }) => gossip.join()))).toEqual(new Set(['leaf0 compliance x']));
}, 30_000);
