import { HoldfastError } from '@holdfast/model';
import type { LogRecord, Transport, TransportPeer } from '@holdfast/ports';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { EnvelopePort } from '../../src/driver/envelope-port.ts';
import { EpochGuard } from '../../src/driver/epoch-guard.ts';

const member: TransportPeer = { name: 'n2', peerId: 'P2', addresses: ['10.0.0.2:7420'], role: 'member' };
const joiner: TransportPeer = { name: 'joiner-T', peerId: 'T', addresses: [], role: 'joiner' };

let admitted: string[][];
let sent: string[];
let received: unknown[];
let logs: LogRecord[];
let dropped: Set<string>;
let leftBehind: string[];
let port: EnvelopePort;
let talk: Promise<void>;
let roles: string[];
let frames: Uint8Array[];
let needsCopies: boolean;
let copies: unknown[];

const EMPTY = { parts: [] };
const parse = (bytes: Uint8Array): unknown => JSON.parse(new TextDecoder().decode(bytes));
const bytesOf = (value: unknown) => Buffer.from(JSON.stringify(value));

beforeEach(() => {
  vi.useFakeTimers();
  talk = Promise.resolve();
  admitted = [];
  sent = [];
  frames = [];
  needsCopies = false;
  copies = [];
  received = [];
  logs = [];
  dropped = new Set();
  leftBehind = [];
  const transport = {
    setPeers: (peers: readonly TransportPeer[]) => {
      admitted.push(peers.map((peer) => peer.name));
      roles = peers.map((peer) => peer.role);
    },
    send: (to: string, bytes: Uint8Array) => {
      frames.push(bytes);
      return sent.push(to) > 0;
    },
    needsCopies: () => needsCopies,
    sendCopy: (_to: string, bytes: Uint8Array, link?: number) => copies.push([link, parse(bytes)]),
  } as unknown as Transport;
  port = new EnvelopePort({
    transport,
    codec: {
      encode: (message) => new TextEncoder().encode(JSON.stringify(message)),
      decode: (bytes) => {
        if (bytes.length === 0) throw new HoldfastError('FRAME_MALFORMED', { problem: 'empty' });
        if (bytes.length === 1) throw new HoldfastError('WRONG_CLUSTER', { theirs: 'U', ours: 'U+1' });
        return JSON.parse(new TextDecoder().decode(bytes));
      },
      encodeGossip: () => new Uint8Array(),
      decodeGossip: () => ({}),
    },
    filter: { drops: (peer) => dropped.has(peer) },
    logger: { log: (record) => void logs.push(record) },
    epochs: new EpochGuard('U+1'),
    onLeftBehind: (cluster) => void leftBehind.push(cluster),
    onMessage: (from, link, message) => void received.push([from, link, message]),
    onGossip: () => undefined,
    verifyIdentity: () => talk,
  });
});

afterEach(() => vi.useRealTimers());

test('a joining node stays admitted for ten seconds after using its invitation, to receive the response', () => {
  const peers = port.asDriverPort();
  peers.setPeers([member, joiner]);
  peers.setPeers([member]);
  expect(admitted.at(-1)).toEqual(['n2', 'joiner-T']);
  expect(port.peers).toContainEqual(joiner);
  vi.advanceTimersByTime(10_000);
  expect(admitted.at(-1)).toEqual(['n2']);
});

test('malformed frames are dropped and logged at most once per second', () => {
  for (let count = 0; count < 50; count += 1) port.receive('n2', 0, new Uint8Array());
  expect(received).toEqual([]);
  expect(logs.map((record) => record.fields.code)).toEqual(['FRAME_MALFORMED']);
});

test('frames of a blocked peer are neither sent nor received', () => {
  dropped.add('n2');
  needsCopies = true;
  port.asDriverPort().send('n2', { parts: [{ kind: 'leaseAsk' }] });
  for (const isDatagram of [false, true]) port.receive('n2', 0, bytesOf(EMPTY), isDatagram);
  expect([sent, copies, received]).toEqual([[], [], []]);
  dropped.clear();
  port.asDriverPort().send('n2', EMPTY);
  port.receive('n2', 1, bytesOf(EMPTY));
  expect([sent, received]).toEqual([['n2'], [['n2', 1, EMPTY]]]);
});

test('liveness parts are copied only when the transport needs that, and split to fit into datagrams', () => {
  const ask = { kind: 'leaseAsk', padding: 'x'.repeat(700) };
  const envelope = { parts: [ask, { kind: 'report' }, ask] };
  port.asDriverPort().send('n2', envelope, 1);
  expect(copies).toEqual([]);
  needsCopies = true;
  port.asDriverPort().send('n2', envelope, 1);
  const copy = [1, { parts: [ask] }];
  expect(copies).toEqual([copy, copy]);
});

test('recent requests are sent again after a reconnection, and are delivered only once', () => {
  const request = { kind: 'request', id: 7 };
  port.asDriverPort().send('n2', { parts: [{ kind: 'report' }, request] });
  port.reconnected('n3');
  port.reconnected('n2');
  vi.advanceTimersByTime(10_000);
  port.reconnected('n2');
  expect(frames.slice(1).map(parse)).toEqual([{ parts: [request] }]);
  for (const from of ['n2', 'n2', 'n3']) port.receive(from, 0, frames[1]!);
  expect(received).toEqual([
    ['n2', 0, { parts: [request] }],
    ['n2', 0, EMPTY],
    ['n3', 0, { parts: [request] }],
  ]);
});

test('rule 10: a peer with an older epoch is notified that it is barred', () => {
  port.receive('n2', 0, new Uint8Array(1));
  expect(sent).toEqual(['n2']);
  expect(received).toEqual([]);
  expect(logs[0]?.fields.code).toBe('WRONG_CLUSTER');
});

test('rule 10: a barred node reports that once and delivers no further messages', () => {
  const notice = (cluster: string) => Buffer.from(JSON.stringify({ parts: [{ kind: 'barred', cluster }] }));
  port.receive('n2', 0, notice('U'));
  expect(leftBehind).toEqual([]);
  port.receive('n2', 0, notice('U+2'));
  port.receive('n2', 0, notice('U+2'));
  expect(leftBehind).toEqual(['U+2']);
  expect(received).toHaveLength(1);
});

test('peers can only send queries until the duplicate identity check has passed', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  talk = promise;
  const peers = port.asDriverPort();
  peers.setPeers([member]);
  expect(roles).toEqual(['asker']);
  resolve();
  await promise;
  await Promise.resolve();
  expect(roles).toEqual(['member']);
});
