// @module-tag soak

import { randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { encodeFrame, frameHeader } from '@holdfast/protocol';
import type { Stream } from '@libp2p/interface';
import { afterEach, describe, expect, test } from 'vitest';
import { TRANSPORT_LIMITS } from '../src/index.ts';
import { REQUEST_PROTOCOL } from '../src/protocol-ids.ts';
import { type RawPeer, startRawPeer } from './raw-peer.ts';
import {
  connectNodes,
  dialOrder,
  isConnected,
  pause,
  startNode,
  stopNodes,
  type TestNode,
  until,
} from './test-nodes.ts';

const rawPeers: RawPeer[] = [];
afterEach(async () => {
  for (const peer of rawPeers.splice(0)) await peer.stop();
  await stopNodes();
});

/** Starts a member, and an admitted peer that can send it arbitrary bytes. */
async function nodeAndRawPeer(): Promise<{ member: TestNode; raw: RawPeer }> {
  const [first, second] = await dialOrder();
  const member = await startNode('member', { identity: second, timing: { helloTimeoutMs: 2000 } });
  const [address, secondAddress] = member.peer.addresses;
  const addresses = [address!, secondAddress!];
  member.transport.setPeers([{ name: 'raw', peerId: first.peerId, addresses, role: 'member' }]);
  const raw = await startRawPeer(first, { address: address!, peerId: second.peerId });
  rawPeers.push(raw);
  return { member, raw };
}

const hello = encodeFrame(Buffer.from(JSON.stringify({ version: 1, link: 0 })));

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heapMiB(): number {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1024 / 1024;
}

/** Resolves when the connection is closed. */
function closed(socket: Socket): Promise<void> {
  socket.on('error', () => undefined);
  return new Promise((resolve) => socket.once('close', () => resolve()));
}

describe('garbage from unauthenticated clients', () => {
  test('closes only their own connections, and memory use stays bounded', async () => {
    const a = await startNode('a', { timing: { helloTimeoutMs: 2000 } });
    const b = await startNode('b');
    await connectNodes(a, b);
    const port = Number(a.peer.addresses[0]!.split(':')[1]);
    const beforeMiB = heapMiB();
    const closings: Promise<void>[] = [];
    for (let round = 0; round < 40; round += 1) {
      const socket = connect(port, '127.0.0.1');
      closings.push(closed(socket));
      if (round % 4 === 0) socket.write(randomBytes(100_000));
      if (round % 4 === 1) socket.write('GET / HTTP/1.1\r\n\r\n');
      // Send a valid multistream header, then a length prefix that never terminates.
      if (round % 4 === 2)
        socket.write(Buffer.concat([Buffer.from('\x13/multistream/1.0.0\n'), Buffer.alloc(50_000, 0xff)]));
      // Every fourth client sends nothing and is disconnected by the timeout.
    }
    let peakMiB = 0;
    const flood = connect(port, '127.0.0.1');
    closings.push(closed(flood));
    for (let round = 0; round < 500 && !flood.destroyed; round += 1) {
      if (!flood.write(Buffer.alloc(64 * 1024))) await pause(1);
      peakMiB = Math.max(peakMiB, process.memoryUsage().arrayBuffers / 1024 / 1024);
    }
    await Promise.all(closings);
    expect(heapMiB() - beforeMiB).toBeLessThan(10);
    expect(peakMiB).toBeLessThan(60);
    expect(isConnected(a) && isConnected(b)).toBe(true);
    expect(b.transport.send('a', Buffer.from('still here'))).toBe(true);
    await until(() => a.received.length === 1);
  }, 60_000);
});

describe('a member that violates the protocol', () => {
  test('loses its link for an oversized frame, before memory is allocated for the frame', async () => {
    const { member, raw } = await nodeAndRawPeer();
    const { connection, stream } = await raw.openLink();
    stream.send(hello);
    await until(() => member.transport.links()[0]!.connected);
    const beforeMiB = heapMiB();
    stream.send(frameHeader(0xffff_fff0));
    await until(() => !member.transport.links()[0]!.connected);
    await until(() => connection.status !== 'open');
    expect(heapMiB() - beforeMiB).toBeLessThan(20);
    const down = member.log.find((record) => record.event === 'link-down');
    expect(down?.fields).toMatchObject({ node: 'raw', link: 0, code: 'FRAME_TOO_LARGE' });
    const again = await raw.openLink();
    again.stream.send(hello);
    await until(() => member.transport.links()[0]!.connected);
  });

  test('gets no link with an invalid hello', async () => {
    const { member, raw } = await nodeAndRawPeer();
    const wrong = [
      randomBytes(500),
      encodeFrame(Buffer.from('no json')),
      encodeFrame(Buffer.from('null')),
      encodeFrame(Buffer.from('{"version":1,"link":7}')),
      encodeFrame(Buffer.from('{"version":1,"link":-1}')),
      encodeFrame(Buffer.from('{"version":2,"link":0}')),
      encodeFrame(Buffer.alloc(5000, 0x20)),
      frameHeader(0),
    ];
    for (const bytes of wrong) {
      const { connection, stream } = await raw.openLink();
      stream.send(bytes);
      await until(() => connection.status !== 'open');
    }
    expect(member.transport.links().some((link) => link.connected)).toBe(false);
  });

  test('is disconnected if it connects and then sends nothing', async () => {
    const { raw } = await nodeAndRawPeer();
    const silent = await raw.connect();
    const withStream = await raw.openLink();
    await until(() => silent.status !== 'open' && withStream.connection.status !== 'open');
  });

  test('has malformed requests refused, and cannot open an unlimited number of streams', async () => {
    const { member, raw } = await nodeAndRawPeer();
    const { connection, stream } = await raw.openLink();
    stream.send(hello);
    await until(() => member.transport.links()[0]!.connected);
    // The garbage is not random, because random bytes may start with a valid length, and the member would then wait for
    // the rest of the frame.
    for (const bytes of [Buffer.alloc(2000, 'garbage'), frameHeader(0xffff_ffff)]) {
      const request = await connection.newStream(REQUEST_PROTOCOL);
      request.send(bytes);
      await until(() => request.status !== 'open');
    }
    await Promise.allSettled(
      Array.from({ length: 200 }, () => connection.newStream(REQUEST_PROTOCOL, { maxOutboundStreams: 1000 })),
    );
    const isOpenRequest = (one: Stream) => one.protocol === REQUEST_PROTOCOL && one.status === 'open';
    await until(() => connection.streams.filter(isOpenRequest).length <= TRANSPORT_LIMITS.maxRequests);
    expect(member.transport.links()[0]!.connected).toBe(true);
    stream.send(encodeFrame(Buffer.from('fine')));
    await until(() => member.received.length === 1);
  });
});
