import { connect } from 'node:net';
import type { MultiaddrConnection } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, expect, test } from 'vitest';
import { HandshakeLimits } from '../src/handshake-limits.ts';
import { startNode, stopNodes } from './test-nodes.ts';

afterEach(stopNodes);

test('a client that keeps proposing protocols gets a few responses and is then disconnected', async () => {
  const member = await startNode('member');
  const [host = '', port] = member.peer.addresses[0]!.split(':');
  const socket = connect({ host, port: Number(port) });
  let received = '';
  socket.on('data', (bytes) => {
    received += bytes.toString();
  });
  socket.on('error', () => undefined);
  socket.write(`\x13/multistream/1.0.0\n${'\x03/x\n'.repeat(2000)}`);
  await new Promise((resolve) => socket.once('close', resolve));
  expect(received.split('na\n').length).toBeLessThan(20);
});

test('one host cannot take all places for connections that are not authenticated', () => {
  const limits = new HandshakeLimits();
  const from = (host: string) =>
    Object.assign(new EventTarget(), {
      remoteAddr: multiaddr(`/ip4/${host}/tcp/1`),
      onData: () => undefined,
      send: () => true,
    }) as unknown as MultiaddrConnection;
  const accepted = Array.from({ length: 256 }, () => from('10.0.0.1')).filter((each) =>
    limits.restrict(each),
  );
  expect(accepted).toHaveLength(200);
  expect(limits.restrict(from('10.0.0.2'))).toBe(true);
  limits.release(accepted[0]!);
  accepted[1]!.dispatchEvent(new Event('close'));
  expect([1, 2, 3].map(() => limits.restrict(from('10.0.0.1')))).toEqual([true, true, false]);
});
