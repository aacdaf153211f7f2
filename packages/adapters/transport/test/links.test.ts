// @module-tag system

import { createServer, type Socket } from 'node:net';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { probeTcp } from '../src/tcp-probe.ts';
import { CuttableProxy } from './cuttable-proxy.ts';
import { connectNodes, dialOrder, isConnected, pause, startNode, stopNodes, until } from './test-nodes.ts';

vi.mock('../src/tcp-probe.ts', { spy: true });

afterEach(stopNodes);

function missedProbes(): number {
  return vi.mocked(probeTcp).mock.settledResults.filter(({ value }) => value === false).length;
}

describe('links', () => {
  for (const restarted of ['the member that dials', 'the member that is dialled'] as const) {
    test(`reconnect after a restart of ${restarted}, regardless of the redial backoff`, async () => {
      const [first, second] = await dialOrder();
      const dials = restarted === 'the member that dials';
      // With these delays, the member that stays up would not retry before the test is over.
      const timing = { redialMinMs: 600_000, redialMaxMs: 600_000, knockMinMs: 600_000, knockMaxMs: 600_000 };
      const stays = await startNode('stays', { identity: dials ? second : first, timing });
      const identity = dials ? first : second;
      const before = await startNode('restarts', { identity });
      await connectNodes(stays, before);
      await before.transport.stop();
      await until(() => stays.transport.links().every((link) => !link.connected));
      const after = await startNode('restarts', { identity, listen: before.peer.addresses });
      after.transport.setPeers([stays.peer]);
      await until(() => isConnected(stays) && isConnected(after));
      expect(stays.transport.send('restarts', Buffer.from('again'))).toBe(true);
      await until(() => after.received.length === 1);
      expect(stays.transport.links().map(({ reconnections }) => reconnections)).toEqual([1, 1]);
    });
  }

  test('finish a slow handshake instead of starting it again', async () => {
    const [first, second] = await dialOrder();
    const options = { listen: ['127.0.0.1:0'] };
    const a = await startNode('a', { identity: first, ...options });
    const b = await startNode('b', { identity: second, ...options });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    proxy.delayMs = 300;
    b.transport.setPeers([{ ...a.peer, addresses: [] }]);
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }]);
    await until(() => isConnected(a));
    expect(proxy.connections).toBe(1);
    await proxy.stop();
  });

  test('abandon a handshake that is lost, as soon as a knock has succeeded', async () => {
    const [first, second] = await dialOrder();
    const options = {
      listen: ['127.0.0.1:0'],
      timing: { helloTimeoutMs: 600_000, stallMs: 100, silentMs: 2000 },
    };
    const a = await startNode('a', { identity: first, ...options });
    const b = await startNode('b', { identity: second, ...options });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    proxy.stall();
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }]);
    await until(() => proxy.connections > 0);
    proxy.passNewConnections();
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && isConnected(b));
    await proxy.stop();
  });

  test("stay connected when the peer's address is changed, and use the new one once the peer has moved", async () => {
    const [first, second] = await dialOrder();
    const a = await startNode('a', { identity: first });
    const before = await startNode('b', { identity: second });
    await connectNodes(a, before);
    const next = await CuttableProxy.start('127.0.0.1:1');
    const moved = { ...before.peer, addresses: [next.address, before.peer.addresses[1]!] };
    await next.stop();
    a.transport.setPeers([moved]);
    await pause(300);
    expect(isConnected(a)).toBe(true);
    await before.transport.stop();
    await until(() => a.transport.links().every((link) => !link.connected));
    const after = await startNode('b', { identity: second, listen: moved.addresses });
    after.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && isConnected(after));
  });

  test('fail over to the second link when the first dies, and the first reconnects later', async () => {
    const [first, second] = await dialOrder();
    const a = await startNode('a', { identity: first });
    // With these delays, only the dialling side's own retries can restore the link.
    const timing = { knockMinMs: 600_000, knockMaxMs: 600_000 };
    const b = await startNode('b', { identity: second, timing });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    const throughProxy = { ...b.peer, addresses: [proxy.address, b.peer.addresses[1]!] };
    a.transport.setPeers([throughProxy]);
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && isConnected(b));
    expect(a.transport.send('b', Buffer.from('one'))).toBe(true);
    await until(() => b.received.length === 1);
    expect(b.received[0]!.link).toBe(0);

    proxy.cut();
    await until(() => !a.transport.links()[0]!.connected);
    expect(a.transport.links()[1]!.connected).toBe(true);
    expect(a.transport.send('b', Buffer.from('two'))).toBe(true);
    await until(() => b.received.length === 2);
    expect(b.received[1]!.link).toBe(1);
    const answer = await a.transport.request({
      to: 'b',
      protocol: '/x/1',
      bytes: Buffer.from('q'),
      timeoutMs: 30_000,
    });
    expect(Buffer.from(answer).toString()).toBe('a /x/1 q');

    proxy.restore();
    await until(() => isConnected(a) && isConnected(b));
    await proxy.stop();
  });

  test('that stall without an error are avoided immediately and replaced when the network is back', async () => {
    const [first, second] = await dialOrder();
    const timing = { stallMs: 600, stuckMs: 150 };
    const a = await startNode('a', { identity: first, timing });
    const b = await startNode('b', { identity: second, timing });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address, b.peer.addresses[1]!] }]);
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && isConnected(b));
    const beats = setInterval(() => {
      for (const link of [0, 1]) {
        a.transport.send('b', Buffer.from('beat'), link);
        b.transport.send('a', Buffer.from('beat'), link);
      }
    }, 20);
    try {
      await pause(200);
      proxy.stall();
      await until(() => {
        const [stalled, other] = a.transport.links();
        return stalled!.silentMs - other!.silentMs > 2 * timing.stuckMs;
      });
      expect(a.transport.links().map((link) => link.connected)).toEqual([true, true]);
      a.transport.send('b', Buffer.from('chosen'));
      // The message would never arrive if it had been sent on the stalled link.
      await until(() => b.received.some((one) => Buffer.from(one.bytes).toString() === 'chosen'));
      await pause(800);
      const receivedBefore = b.received.filter((one) => one.link === 0).length;
      proxy.passNewConnections();
      await until(() => b.received.filter((one) => one.link === 0).length > receivedBefore + 5);
    } finally {
      clearInterval(beats);
      await proxy.stop();
    }
  });

  test('that were cut reconnect as soon as the path is open, long before TCP would retransmit', async () => {
    const [first, second] = await dialOrder();
    // Stall detection is disabled, so only the detection of the reopened path can restore the link.
    const timing = { stallMs: 600_000, silentMs: 150, probeTimeoutMs: 100 };
    const a = await startNode('a', { identity: first, timing });
    const b = await startNode('b', { identity: second, timing, listen: ['127.0.0.1:0'] });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }]);
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && b.transport.links()[0]!.connected);
    const beats = setInterval(() => {
      a.transport.send('b', Buffer.from('beat'), 0);
      b.transport.send('a', Buffer.from('beat'), 0);
    }, 20);
    try {
      for (let round = 0; round < 2; round++) {
        const before = b.received.length;
        await until(() => b.received.length > before + 5);
        await proxy.unplug();
        // A path counts as cut after two failed probes in a row. A third may belong to an earlier outage.
        const missedBefore = missedProbes();
        await until(() => missedProbes() >= missedBefore + 3);
        const cut = b.received.length;
        await proxy.plugIn();
        await until(() => b.received.length > cut + 5);
      }
    } finally {
      clearInterval(beats);
      await proxy.stop();
    }
  });

  test('that drop large packets are avoided, even though small messages pass in both directions', async () => {
    const [first, second] = await dialOrder();
    const timing = { stallMs: 600, stuckMs: 150 };
    const a = await startNode('a', { identity: first, timing });
    const b = await startNode('b', { identity: second, timing });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address, b.peer.addresses[1]!] }]);
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a) && isConnected(b));
    let round = 0;
    const beats = setInterval(() => {
      for (const link of [0, 1]) {
        a.transport.send('b', Buffer.from('beat'), link);
        b.transport.send('a', Buffer.from('beat'), link);
      }
      round += 1;
      a.transport.publish('compliance', Buffer.from(`${round}`));
      // Send large messages rarely enough that they never fill the link's queue.
      if (round % 8 === 0) a.transport.send('b', Buffer.from(`${round}`.padEnd(5000)));
    }, 20);
    const arrived = () =>
      b.received.filter(({ bytes }) => bytes.length === 5000).map(({ bytes }) => Number(Buffer.from(bytes)));
    try {
      await until(() => arrived().length > 0 && b.gossip.length > 0);
      proxy.loseAbove(4000);
      const before = round;
      // Require an unbroken sequence that outlasts a reconnect of the faulty link, which must not be trusted
      // immediately.
      await until(() => {
        const [first = 0, ...others] = arrived().slice(-12);
        return first > before && others.at(-1) === first + 8 * 11;
      });
      await until(() => b.gossip.some((text) => Number(text.split(' ').at(-1)) > before + 50));
    } finally {
      clearInterval(beats);
      await proxy.stop();
    }
  });

  test('connect to a distant peer even if the handshake takes longer than the dial timeout', async () => {
    const [first, second] = await dialOrder();
    const a = await startNode('a', { identity: first, timing: { dialTimeoutMs: 150 } });
    const b = await startNode('b', { identity: second, listen: ['127.0.0.1:0'] });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    proxy.delayMs = 50;
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }]);
    b.transport.setPeers([a.peer]);
    await until(() => isConnected(a));
    await proxy.stop();
  });

  test('to a host that never responds do not delay other links', async () => {
    const silent: Socket[] = [];
    const server = createServer((socket) => silent.push(socket)).listen(0, '127.0.0.1');
    await until(() => server.listening);
    const port = (server.address() as { port: number }).port;
    const [first, second] = await dialOrder();
    // With this timeout, the test would hang if the other link or the shutdown waited for the unresponsive host.
    const a = await startNode('a', { identity: first, timing: { dialTimeoutMs: 600_000 } });
    const b = await startNode('b', { identity: second });
    const addresses = [`127.0.0.1:${port}`, b.peer.addresses[1]!];
    a.transport.setPeers([{ ...b.peer, addresses }]);
    b.transport.setPeers([a.peer]);
    await until(() => a.transport.links()[1]!.connected && silent.length > 0);
    expect(a.transport.links().map((link) => link.connected)).toEqual([false, true]);
    await stopNodes();
    for (const socket of silent) socket.destroy();
    server.close();
  });

  test('keep one connection per link and peer when all members start at the same time', async () => {
    const members = await Promise.all(['a', 'b', 'c', 'd'].map((name) => startNode(name)));
    await connectNodes(...members);
    await pause(1500);
    for (const member of members) {
      expect(isConnected(member)).toBe(true);
      expect(member.log.filter((record) => record.event === 'link-down')).toEqual([]);
    }
  });

  test('are each pinged for their round trip', async () => {
    const [a, b] = [await startNode('a'), await startNode('b')];
    await connectNodes(a, b);
    await until(() => a.transport.links().every(({ roundTripMs = 0 }) => roundTripMs > 0));
    expect(a.transport.links()).toMatchObject([{ reconnections: 0 }, { reconnections: 0 }]);
  });

  test('are limited to the number of addresses that both sides have', async () => {
    const one = await startNode('one', { listen: ['127.0.0.1:0'] });
    const two = await startNode('two');
    await connectNodes(one, two);
    expect(one.transport.links().length).toBe(1);
    expect(two.transport.links().length).toBe(1);
  });

  test('start if a local address does not exist yet, but not if a port is in use', async () => {
    const a = await startNode('a', { listen: ['127.0.0.1:0', '198.51.100.7:0'] });
    expect(a.log.map((record) => record.event)).toContain('listen-failed');
    const taken = a.peer.addresses[0]!;
    await expect(startNode('b', { listen: [taken] })).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});
