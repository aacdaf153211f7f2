import { beforeEach, describe, expect, test, vi } from 'vitest';
import { DatagramChannel } from '../src/datagram-channel.ts';
import { type DatagramOffer, keyIdOf, readOffer } from '../src/datagram-cipher.ts';
import { DatagramListeners } from '../src/datagram-sockets.ts';

/** The receivers of each address by key id, the addresses that a firewall blocks, and the datagrams sent. */
const network = vi.hoisted(() => ({
  receivers: new Map<string, (datagram: Buffer) => void>(),
  blocked: new Set<string>(),
  sent: [] as Buffer[],
}));

vi.mock('../src/datagram-sockets.ts', () => ({
  DatagramListeners: class {
    subscribe(_link: number, keyId: string, receive: (datagram: Buffer) => void) {
      network.receivers.set(keyId, receive);
      return () => network.receivers.delete(keyId);
    }
  },
  DatagramSender: class {
    readonly address: string;
    constructor(address: string) {
      this.address = address;
    }
    send(datagram: Buffer) {
      network.sent.push(datagram);
      if (!network.blocked.has(this.address)) network.receivers.get(keyIdOf(datagram))?.(datagram);
    }
    fullSizeBytes() {}
    close() {}
  },
}));

beforeEach(() => {
  network.receivers.clear();
  network.blocked.clear();
});

function side(name: string) {
  const received: string[] = [];
  const onBlocked = vi.fn();
  const channel = new DatagramChannel({
    link: 0,
    listeners: new DatagramListeners(),
    source: undefined,
    isBusy: () => false,
    onPayload: (payload) => received.push(Buffer.from(payload).toString()),
    onBlocked,
    onLargeLost: () => undefined,
  });
  return { name, channel, received, onBlocked };
}

type Side = ReturnType<typeof side>;

const sent = (offer: DatagramOffer) => readOffer(JSON.parse(JSON.stringify(offer)));

/** Exchanges hellos and first frames. Returns whether each side took the other for the same process as before. */
function connect(a: Side, b: Side): boolean[] {
  const [fromA, fromB] = [a.channel.offer(), b.channel.offer()];
  const areKnown = [a.channel.adopt(sent(fromB), fromA), b.channel.adopt(sent(fromA), fromB)];
  a.channel.sendTo(b.name);
  b.channel.sendTo(a.name);
  for (const { channel } of [a, b]) channel.confirm();
  return areKnown;
}

/** Sends a copy, expects it to arrive, and returns the id of its key. */
function keyInUse(from: Side, to: Side): string {
  from.channel.send(Buffer.from('copy'), false);
  expect(to.received.splice(0)).toEqual(['copy']);
  return keyIdOf(network.sent.at(-1)!);
}

function check(times: number, ...sides: Side[]): void {
  for (let at = 0; at < times; at++) for (const { channel } of sides) channel.check();
}

describe('the key of a link', () => {
  test('is new for each connection, also to a peer that has restarted', () => {
    const [a, b, restarted] = [side('a'), side('b'), side('b')];
    expect(connect(a, b)).toEqual([false, false]);
    const keys = [keyInUse(a, b), keyInUse(b, a)];
    expect(connect(a, b)).toEqual([true, true]);
    keys.push(keyInUse(a, b), keyInUse(b, a));
    b.channel.close();
    expect(connect(a, restarted)).toEqual([false, false]);
    keys.push(keyInUse(a, restarted), keyInUse(restarted, a));
    expect(new Set(keys).size).toBe(6);
    expect(network.receivers.size).toBe(2);
  });

  test('keeps working through handshakes that get stuck halfway', () => {
    const [a, b] = [side('a'), side('b')];
    connect(a, b);
    for (let attempt = 0; attempt < 3; attempt++) {
      expect(b.channel.adopt(sent(a.channel.offer()), b.channel.offer())).toBe(true);
      // A frame on the old connection says nothing about the new hello.
      a.channel.confirm();
      keyInUse(a, b);
      keyInUse(b, a);
    }
  });

  test('accepts no datagram again after another hello', () => {
    const [a, b] = [side('a'), side('b')];
    connect(a, b);
    const hello = sent(a.channel.offer());
    keyInUse(a, b);
    b.channel.adopt(hello, b.channel.offer());
    const recorded = network.sent.at(-1)!;
    network.receivers.get(keyIdOf(recorded))?.(recorded);
    expect(b.received).toEqual([]);
  });
});

describe('a closed UDP port', () => {
  test('is noticed after 10 checks of a new link', () => {
    const [a, b] = [side('a'), side('b')];
    network.blocked.add('a');
    connect(a, b);
    check(9, a, b);
    expect(a.channel.isBlocked).toBe(false);
    check(1, a, b);
    expect([a.channel.isBlocked, b.channel.isBlocked]).toEqual([true, false]);
  });

  test('is noticed within 30 checks if it is closed later, and so is its repair', () => {
    const [a, b] = [side('a'), side('b')];
    connect(a, b);
    check(100, a, b);
    network.blocked.add('a');
    check(30, a, b);
    expect([a.channel.isBlocked, b.channel.isBlocked]).toEqual([true, false]);
    check(100, a, b);
    network.blocked.clear();
    check(10, a, b);
    expect([a.channel.isBlocked, a.onBlocked.mock.calls.length]).toEqual([false, 1]);
  });

  test('is not suspected of a peer that only answers', () => {
    const [a, b] = [side('a'), side('b')];
    connect(a, b);
    check(200, a);
    expect(a.onBlocked).not.toHaveBeenCalled();
  });

  test('is looked for without asking for copies while the datagrams arrive', () => {
    const [a, b] = [side('a'), side('b')];
    connect(a, b);
    check(1, a, b);
    const asked = [a.channel.askedMs, b.channel.askedMs];
    check(200, a, b);
    expect([a.channel.askedMs, b.channel.askedMs]).toEqual(asked);
  });
});
