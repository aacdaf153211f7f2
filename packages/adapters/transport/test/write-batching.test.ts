// @module-tag system

import { Socket } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { connectNodes, startNode, stopNodes, until } from './test-nodes.ts';

afterEach(stopNodes);

async function startPair() {
  const options = { listen: ['127.0.0.1:0'], timing: { silentMs: 600_000, stallMs: 600_000 } };
  const [a, b] = [await startNode('a', options), await startNode('b', options)];
  await connectNodes(a, b);
  return { a, b };
}

test('a small message costs one write to a socket', async () => {
  const { a, b } = await startPair();
  const write = vi.spyOn(Socket.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  for (let round = 1; round <= 200; round++) {
    a.transport.send('b', Buffer.alloc(200));
    b.transport.send('a', Buffer.alloc(200));
    await until(() => a.received.length === round && b.received.length === round);
  }
  // The rest is for gossip and pings.
  expect(write.mock.calls.length).toBeLessThan(500);
});

test('a heartbeat costs one write if the interval is long', async () => {
  const { a, b } = await startPair();
  for (const { transport } of [a, b])
    transport.setTiming({ heartbeatIntervalMs: 60_000, detectionTimeoutMs: 300_000 });
  // The subscriptions of gossip and the first ping come first.
  await setTimeout(1500);
  const write = vi.spyOn(Socket.prototype, 'write');
  onTestFinished(() => write.mockRestore());
  for (let round = 1; round <= 8; round++) {
    a.transport.send('b', Buffer.alloc(200));
    b.transport.send('a', Buffer.alloc(200));
    await setTimeout(300);
  }
  expect(write.mock.calls.length).toBeLessThan(28);
});

test('small messages keep arriving after they have used up several windows', async () => {
  const { a, b } = await startPair();
  for (let round = 1; round <= 400; round++) {
    a.transport.send('b', Buffer.alloc(10_000));
    await until(() => b.received.length === round);
  }
  expect(a.transport.links()).toMatchObject([{ queuedBytes: 0, reconnections: 0 }]);
});
