// @module-tag soak

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { encodeFrame } from '@holdfast/protocol';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { OverloadGauge } from '../src/overload-gauge.ts';
import { parseHostPort } from '../src/peer-address.ts';
import { probeTcp } from '../src/tcp-probe.ts';
import { CuttableProxy } from './cuttable-proxy.ts';
import { startRawPeer } from './raw-peer.ts';
import { connectNodes, dialOrder, isConnected, pause, startNode, stopNodes, until } from './test-nodes.ts';

vi.mock('../src/tcp-probe.ts', { spy: true });

afterEach(stopNodes);

const listen = ['127.0.0.1:0'];
const BEAT = Buffer.from('beat');

/** Returns enough peers to make a cluster large. They are never dialled. */
async function passivePeers() {
  const others = await Promise.all([...'cdefghij'].map((name) => startNode(name, { listen })));
  return others.map(({ peer }) => ({ ...peer, contact: 'passive' as const }));
}

function mockOverload(isOverloaded: () => boolean) {
  const gauge = vi.spyOn(OverloadGauge.prototype, 'sample').mockImplementation(function (
    this: OverloadGauge,
  ) {
    this.isOverloaded = isOverloaded();
  });
  onTestFinished(() => gauge.mockRestore());
}

/** Starts two members that exchange heartbeats. `a` dials through a TCP proxy, so only its datagrams are lost. */
async function startPair(redialGapMs = 200) {
  const [first, second] = await dialOrder();
  // The stall time is out of reach, so only a probe can cause a redial.
  const timing = { stallMs: 600_000, silentMs: 200, troubleMs: 500, redialGapMs };
  const datagrams: string[] = [];
  const reconnects: string[] = [];
  const handlers = {
    onDatagram: (from: string, _link: number, bytes: Uint8Array) =>
      datagrams.push(`${from} ${Buffer.from(bytes)}`),
    onReconnect: (peer: string) => reconnects.push(peer),
  };
  const a = await startNode('a', { identity: first, timing, listen, handlers });
  const b = await startNode('b', { identity: second, timing, listen });
  const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
  a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }]);
  b.transport.setPeers([a.peer]);
  await until(() => isConnected(a) && isConnected(b));
  const beats = setInterval(() => {
    a.transport.send('b', BEAT, 0);
    b.transport.send('a', BEAT, 0);
  }, 20);
  onTestFinished(async () => {
    clearInterval(beats);
    await proxy.stop();
  });
  return { a, b, proxy, datagrams, reconnects };
}

test('a connection that a firewall has forgotten is replaced, and copies end some time later', async () => {
  const { a, b, proxy, reconnects } = await startPair();
  await until(() => !a.transport.needsCopies('b'));
  proxy.stall();
  proxy.passNewConnections();
  await until(() => a.transport.needsCopies('b'));
  const before = b.received.length;
  await until(() => b.received.length > before + 5);
  expect(reconnects).toContain('b');
  await until(() => !a.transport.needsCopies('b') && !b.transport.needsCopies('a'));
});

test('a connection that is stuck only towards the side that does not dial is replaced too', async () => {
  const { a, b, proxy } = await startPair();
  proxy.loseAbove(4000);
  a.transport.send('b', Buffer.alloc(5000));
  await until(() => b.transport.links()[0]!.silentMs > 100);
  const before = b.received.length;
  await until(() => b.received.length > before + 5);
});

test('a frame on a healthy link needs copies only if it is large', async () => {
  const timing = { silentMs: 60_000 };
  const a = await startNode('a', { listen, timing });
  await connectNodes(a, await startNode('b', { listen, timing }));
  a.transport.send('b', BEAT);
  expect(a.transport.needsCopies('b')).toBe(false);
  a.transport.send('b', Buffer.alloc(2000));
  expect(a.transport.needsCopies('b')).toBe(true);
});

test('an overloaded node of a large cluster sends copies beside a large frame, but not for late frames', async () => {
  let isOverloaded = true;
  mockOverload(() => isOverloaded);
  const a = await startNode('a', { listen, timing: { silentMs: 200 } });
  const b = await startNode('b', { listen, timing: { silentMs: 60_000 } });
  a.transport.setPeers([b.peer, ...(await passivePeers())]);
  b.transport.setPeers([a.peer]);
  await until(() => isConnected(a) && isConnected(b));
  // The greeting of a new link asks for copies.
  await pause(2200);
  await until(() => !a.transport.needsCopies('b'));
  expect(a.transport.links()[0]!.silentMs).toBeGreaterThan(200);
  a.transport.send('b', Buffer.alloc(2000));
  expect(a.transport.needsCopies('b')).toBe(true);
  await until(() => !a.transport.needsCopies('b'));
  isOverloaded = false;
  await until(() => a.transport.needsCopies('b'));
});

test.each([false, true])(
  'a large cluster redials a silent peer only once its datagrams arrive (overloaded: %s)',
  async (isOverloaded) => {
    mockOverload(() => isOverloaded);
    const [first, second] = await dialOrder();
    const timing = { stallMs: 500, silentMs: 200, helloTimeoutMs: 600_000 };
    const a = await startNode('a', { identity: first, timing, listen });
    const b = await startNode('b', { identity: second, timing: { silentMs: 600_000 }, listen });
    const proxy = await CuttableProxy.start(b.peer.addresses[0]!);
    onTestFinished(() => proxy.stop());
    b.transport.setPeers([a.peer]);
    a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }, ...(await passivePeers())]);
    const relay = await relayDatagrams(proxy.address, b.peer.addresses[0]!);
    const beats = setInterval(() => a.transport.send('b', BEAT), 20);
    onTestFinished(() => clearInterval(beats));
    await until(() => [a, b].every(({ transport }) => transport.links()[0]?.datagramSilentMs !== undefined));
    relay.isOpen = false;
    await pause(300);
    proxy.stall();
    proxy.passNewConnections();
    await pause(300);
    const { connections } = proxy;
    const before = b.received.length;
    await pause(2500);
    expect([proxy.connections, b.received.length]).toEqual([connections, before]);
    relay.isOpen = true;
    await until(() => b.received.length > before + 5);
  },
);

/** Forwards the datagrams for one address to another while it is open. */
async function relayDatagrams(from: string, to: string) {
  const [source, target] = [parseHostPort(from), parseHostPort(to)];
  const relay = { isOpen: true };
  const socket = createSocket('udp4').bind(source.port, source.host);
  socket.on('message', (datagram) => relay.isOpen && socket.send(datagram, target.port, target.host));
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  return relay;
}

test('an overloaded node of a large cluster waits to be dialled, and knocks when it has recovered', async () => {
  let isOverloaded = true;
  mockOverload(() => isOverloaded);
  const [first, second] = await dialOrder();
  const a = await startNode('a', { identity: first, listen });
  const b = await startNode('b', { identity: second, listen, timing: { helloTimeoutMs: 600_000 } });
  const proxy = await CuttableProxy.start(a.peer.addresses[0]!);
  onTestFinished(() => proxy.stop());
  b.transport.setPeers([{ ...a.peer, addresses: [proxy.address] }, ...(await passivePeers())]);
  await pause(1000);
  expect(proxy.connections).toBe(0);
  isOverloaded = false;
  await until(() => proxy.connections > 0);
});

test('after a change to slower heartbeats, the gaps between them need no copies', async () => {
  const [a, b] = [await startNode('a', { listen }), await startNode('b', { listen })];
  await connectNodes(a, b);
  for (const { transport } of [a, b])
    transport.setTiming({ heartbeatIntervalMs: 2000, detectionTimeoutMs: 10_000 });
  await pause(600);
  expect(a.transport.needsCopies('b')).toBe(false);
});

test('a host that accepts connections but never answers is not flooded with them', async () => {
  const { proxy } = await startPair(1000);
  proxy.stall();
  vi.mocked(probeTcp).mockClear();
  await pause(1500);
  const probes = vi.mocked(probeTcp).mock.calls.filter(([{ address }]) => address === proxy.address);
  expect(probes.length).toBeLessThanOrEqual(2);
});

test('copies arrive once each without any connection, until their sender is removed', async () => {
  const { a, b, proxy, datagrams } = await startPair();
  proxy.cut();
  await until(() => !isConnected(a) && !isConnected(b));
  expect(b.transport.needsCopies('a')).toBe(true);
  for (const text of ['one', 'two']) b.transport.sendCopy('a', Buffer.from(text));
  await until(() => datagrams.includes('b two'));
  a.transport.setPeers([]);
  a.transport.setPeers([{ ...b.peer, addresses: [proxy.address] }]);
  b.transport.sendCopy('a', Buffer.from('three'));
  await pause(100);
  expect(datagrams).toEqual(['b one', 'b two']);
});

test('a copy takes every link and the other stream, unless it names a link', async () => {
  const arrived: string[] = [];
  const onDatagram = (_from: string, link: number, bytes: Uint8Array) =>
    arrived.push(`${Buffer.from(bytes)} ${link}`);
  const a = await startNode('a');
  const b = await startNode('b', { handlers: { onDatagram } });
  await connectNodes(a, b);
  await pause(50);
  a.transport.sendCopy('b', Buffer.from('named'), 1);
  a.transport.sendCopy('b', Buffer.from('any'));
  await until(() => arrived.length === 3 && b.received.length === 1);
  expect(arrived.sort()).toEqual(['any 0', 'any 1', 'named 1']);
  expect(Buffer.from(b.received[0]!.bytes).toString()).toBe('any');
});

test('a peer whose hello offers no datagrams gets no copies', async () => {
  const [first, second] = await dialOrder();
  const a = await startNode('a', { identity: second, listen, timing: { silentMs: 10 } });
  a.transport.setPeers([{ name: 'old', peerId: first.peerId, addresses: [], role: 'member' }]);
  const old = await startRawPeer(first, { address: a.peer.addresses[0]!, peerId: a.peer.peerId });
  onTestFinished(old.stop);
  const { stream } = await old.openLink();
  stream.send(encodeFrame(Buffer.from('{"version":1,"link":0}'), 100));
  await until(() => isConnected(a));
  await pause(50);
  expect(a.transport.needsCopies('old')).toBe(false);
});

test('a member whose UDP port is occupied logs that once, and works without it', async () => {
  const earlier = await startNode('a', { listen });
  await earlier.transport.stop();
  const { host, port } = parseHostPort(earlier.peer.addresses[0]!);
  const squatter = createSocket('udp4').bind(port, host);
  onTestFinished(() => void squatter.close());
  await once(squatter, 'listening');
  const a = await startNode('a', { listen: earlier.peer.addresses });
  await connectNodes(a, await startNode('b', { listen }));
  expect(a.log.filter(({ event }) => event === 'datagrams-unavailable')).toHaveLength(1);
});
