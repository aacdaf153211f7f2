import type { TransportPeer } from '@holdfast/ports';
import { expect, test } from 'vitest';
import { RequestRelay } from '../../src/peers/request-relay.ts';

const LEAVES = Array.from({ length: 50 }, (_, at) => `leaf${at}`);

/** Returns the relay of a non-voter whose first voter reaches nobody, and a record of the requests in flight. */
function network() {
  const load = { now: 0, most: 0 };
  const voter = (linked: readonly string[]) =>
    new RequestRelay({
      peers: () => [],
      linked: () => linked,
      transport: {
        request: async ({ to, protocol, bytes }) => Buffer.from(`${to} ${protocol} ${Buffer.from(bytes)}`),
      },
    });
  const voters = new Map([
    ['cut', voter([])],
    ['whole', voter(LEAVES.slice(1))],
  ]);
  const peers = LEAVES.map(
    (name): TransportPeer => ({ name, peerId: name, addresses: [], role: 'member', contact: 'passive' }),
  );
  const relay = new RequestRelay({
    peers: () => peers,
    linked: () => [...voters.keys()],
    transport: {
      request: async ({ to, bytes }) => {
        load.most = Math.max(load.most, ++load.now);
        return voters
          .get(to)!
          .handleRequest(bytes)
          .finally(() => load.now--);
      },
    },
  });
  return { relay, load, voter: voters.get('whole')! };
}

test('a question to all non-voters goes through a voter that reaches them, 16 at a time', async () => {
  const { relay, load } = network();
  const ask = (to: string) =>
    relay.request({ to, protocol: '/p', bytes: Buffer.from('a\nb'), timeoutMs: 100 });
  const results = await Promise.all(
    LEAVES.map((to) => ask(to).then((bytes) => Buffer.from(bytes).toString(), String)),
  );
  expect(results[0]).toContain('leaf0 is not connected');
  expect(results.slice(1)).toEqual(LEAVES.slice(1).map((to) => `${to} /p a\nb`));
  expect(load.most).toBe(16);
});

test.each(['', 'no header', '5 /holdfast/relay/1 leaf1\n', '5 /holdfast/join/1 leaf1\n'])(
  'a voter does not pass on %j',
  async (text) => {
    await expect(network().voter.handleRequest(Buffer.from(text))).rejects.toMatchObject({
      code: 'FRAME_MALFORMED',
    });
  },
);
