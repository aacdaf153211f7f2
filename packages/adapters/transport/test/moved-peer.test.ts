import { afterEach, expect, test } from 'vitest';
import { dialOrder, isConnected, startNode, stopNodes, until } from './test-nodes.ts';

afterEach(stopNodes);

test('a peer that knocks from a new address is dialled there, on each link', async () => {
  const [first, second] = await dialOrder();
  const dialler = await startNode('n1', { identity: first });
  const moved = await startNode('n2', { identity: second, listen: ['127.0.0.11:0', '127.0.0.12:0'] });
  const addresses = moved.peer.addresses.map((each) => each.replace('127.0.0.1', '127.0.0.2'));
  dialler.transport.setPeers([{ ...moved.peer, addresses }]);
  moved.transport.setPeers([dialler.peer]);
  await until(() => isConnected(dialler) && isConnected(moved));
  for (const link of [0, 1]) dialler.transport.send('n2', Uint8Array.of(link), link);
  await until(() => moved.received.length === 2);
  expect(moved.received.map(({ link, bytes }) => [link, bytes[0]]).sort()).toEqual([
    [0, 0],
    [1, 1],
  ]);
});
