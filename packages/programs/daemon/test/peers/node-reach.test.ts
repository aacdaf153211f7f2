import { expect, test } from 'vitest';
import { nodeReach } from '../../src/peers/node-reach.ts';

test('each node is reported with its addresses and the state of each link to it', () => {
  const peer = (name: string) =>
    ({ name, peerId: name, addresses: [`${name}:1`, `${name}:2`], role: 'member' }) as const;
  const link = (to: string, number: number, connected: boolean) => {
    return { peer: to, link: number, connected, queuedBytes: 0, silentMs: 0 };
  };
  const links = [link('n2', 0, false), link('n2', 1, true), link('n3', 0, true)];
  expect(nodeReach(peer('n1'), [peer('n2'), peer('n3')], links)).toEqual([
    { name: 'n1', addresses: ['n1:1', 'n1:2'], connected: [] },
    { name: 'n2', addresses: ['n2:1', 'n2:2'], connected: [false, true] },
    { name: 'n3', addresses: ['n3:1', 'n3:2'], connected: [true, false] },
  ]);
});
