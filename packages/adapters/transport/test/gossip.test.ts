// @module-tag system

import { afterEach, describe, expect, onTestFinished, test } from 'vitest';
import { CuttableProxy } from './cuttable-proxy.ts';
import { startRawPeer } from './raw-peer.ts';
import { connectNodes, dialOrder, isConnected, pause, startNode, stopNodes, until } from './test-nodes.ts';

afterEach(stopNodes);

describe('gossip', () => {
  test('reaches members that are not directly connected to the publisher', async () => {
    const members = [await startNode('a'), await startNode('b'), await startNode('c')] as const;
    const [a, b, c] = members;
    a.transport.setPeers([b.peer, { ...c.peer, addresses: ['127.0.0.1:1', '127.0.0.2:1'] }]);
    b.transport.setPeers([a.peer, c.peer]);
    c.transport.setPeers([b.peer, { ...a.peer, addresses: ['127.0.0.1:1', '127.0.0.2:1'] }]);
    await until(() => isConnected(b));
    let number = 0;
    await until(() => {
      number += 1;
      a.transport.publish('compliance', Buffer.from(`${number}`));
      return c.gossip.length > 0;
    });
    expect(a.transport.links().some((link) => link.peer === 'c' && link.connected)).toBe(false);
    expect(c.gossip[0]).toMatch(/^a compliance /);
  });

  test('fails over to the other link when its link dies', async () => {
    const [first, second] = await dialOrder();
    const a = await startNode('a', { identity: first });
    const b = await startNode('b', { identity: second });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address, b.peer.addresses[1]!] }]);
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && isConnected(b));
    const bothReceive = async (text: string) => {
      await until(() => {
        a.transport.publish('compliance', Buffer.from(`${text} ${performance.now()}`));
        b.transport.publish('compliance', Buffer.from(`${text} ${performance.now()}`));
        return [a, b].every((member) => member.gossip.some((one) => one.includes(text)));
      });
    };
    await bothReceive('first');
    proxy.cut();
    await until(() => !a.transport.links()[0]!.connected && !b.transport.links()[0]!.connected);
    await bothReceive('second');
    expect(a.transport.links().map((link) => link.connected)).toEqual([false, true]);
    proxy.restore();
    await until(() => isConnected(a) && isConnected(b));
    await bothReceive('third');
    await proxy.stop();
  });

  test('keeps a peer whose replaced stream fails, and makes it subscribe again if its current one does', async () => {
    const [first, second] = await dialOrder();
    const { transport, peer } = await startNode('a', { identity: second });
    transport.setPeers([{ ...peer, name: 'raw', peerId: first.peerId }]);
    const raw = await startRawPeer(first, { address: peer.addresses[0]!, peerId: peer.peerId });
    onTestFinished(raw.stop);
    const open = async () => (await raw.connect()).newStream('/meshsub/1.2.0');
    const [earlier, current] = [await open(), await open()];
    await pause(1500);
    expect(current.status).toBe('open');
    earlier.abort(new Error('the link has failed'));
    await pause(1500);
    expect([current.status, current.remoteWriteStatus]).toEqual(['open', 'writable']);
    const oversizedLength = Uint8Array.of(0xff, 0xff, 0xff, 0x7f);
    current.send(oversizedLength);
    await expect.poll(() => current.status, { timeout: 5000 }).toBe('reset');
  });

  test('drops oversized messages and unconfigured topics', async () => {
    const a = await startNode('a', { limits: { maxGossipBytes: 1000 } });
    const b = await startNode('b', { limits: { maxGossipBytes: 1000 } });
    await connectNodes(a, b);
    await until(() => {
      a.transport.publish('compliance', Buffer.from(`${performance.now()}`));
      return b.gossip.length > 0;
    });
    a.transport.publish('compliance', Buffer.alloc(1001, 'L'));
    a.transport.publish('other', Buffer.from('other'));
    await pause(200);
    expect(b.gossip.some((one) => one.includes('LLL') || one.includes('other'))).toBe(false);
  });
});
