// @module-tag system

import type { ControlClient, StatusReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { expect, test } from 'vitest';
import { followFencing } from '../../src/cluster/follow-fencing.ts';
import { testFencing } from '../../src/cluster/try-fencing.ts';

interface StatusOptions {
  readonly leader?: string | null;
  readonly ended?: 'done' | 'failed';
  readonly isBusy?: boolean;
  readonly state?: string;
  readonly life?: number;
  readonly up?: boolean;
}

/** Builds the status of a cluster in which node `b` may be fenced. */
function status({
  leader = 'a',
  ended,
  isBusy,
  state = 'online',
  life = 3,
  up = false,
}: StatusOptions = {}): StatusReport {
  const about = { target: 'b', targetIncarnation: 3, device: 'power', atMs: 1 };
  return {
    leader,
    quorate: leader !== null,
    nodes: [{ name: 'b', state, incarnation: life, links: [{ link: 0, up }] }],
    fencing: {
      pending: isBusy ? [{ ...about, state: 'pending' }] : [],
      history: ended ? [{ ...about, state: ended, error: 'no route to host' }] : [],
    },
  } as unknown as StatusReport;
}

/** Fakes a client that returns these statuses in order, repeats the last one, and uses `fence` for fencing requests. */
function fakeClient(seen: readonly StatusReport[], fence: () => Promise<unknown>): ControlClient {
  let next = 0;
  return {
    status: async () => seen[Math.min(next++, seen.length - 1)],
    fence,
    machines: async () => ({ machines: [], unheard: [] }),
    watch: async function* () {
      for (const each of seen) yield { kind: 'status', status: each };
    },
  } as unknown as ControlClient;
}

const b = { node: 'b', action: 'reboot' } as const;
const lost = (): Promise<never> =>
  Promise.reject(
    new HoldfastError('TIMEOUT', { operation: 'x', timeoutMs: 1, problem: 'the leader changed' }),
  );

test('a fenced node counts as back only when its next incarnation is online, and then its links are awaited', async () => {
  const ended = 'done';
  const next = [
    status({ state: 'pending', life: 4, ended }),
    status({ life: 4, ended }),
    status({ life: 4, ended, up: true }),
  ];
  const seen = [status(), status(), status({ ended }), status({ state: 'fenced', ended }), ...next];
  /** The status at which each wait has ended. */
  const reached: StatusReport[] = [];
  const client = fakeClient(seen, async () => null);
  client.watch = async function* () {
    const wait = reached.length;
    for (const each of seen) {
      reached[wait] = each;
      yield { kind: 'status', status: each };
    }
  };
  await testFencing(client, 'b', () => undefined);
  expect(reached).toEqual(seen.slice(-2));
});

test('follows fencing to the next leader if the response is lost with the previous leader', async () => {
  const away = status({ leader: null });
  const proven = fakeClient(
    [status(), away, status({ leader: 'c' }), status({ leader: 'c', ended: 'done' })],
    lost,
  );
  expect(await followFencing(proven, b, { log: () => undefined })).toMatchObject({ device: 'power' });
  const failed = fakeClient([status(), away, status({ leader: 'c', ended: 'failed' })], lost);
  await expect(followFencing(failed, b, { log: () => undefined })).rejects.toMatchObject({
    code: 'FENCING_FAILED',
    details: { problem: 'no route to host' },
  });
});

test('waits for a slow fence device and prints progress', async () => {
  const printed: string[] = [];
  let confirm = (_answer: null): void => undefined;
  const slow = () =>
    new Promise<null>((resolve) => {
      confirm = resolve;
    });
  const client = fakeClient([status(), status({ ended: 'done' })], slow);
  const log = (line: string): void => {
    printed.push(line);
    confirm(null);
  };
  expect(await followFencing(client, b, { log })).toMatchObject({ device: 'power' });
  expect(printed).toEqual([expect.stringMatching(/^still fencing b after \d+ s; a is the leader$/)]);
}, 60_000);

test('stops waiting after the given timeout', async () => {
  const client = fakeClient([status({ isBusy: true })], () => new Promise(() => undefined));
  const waiting = followFencing(client, b, { log: () => undefined, timeoutMs: 1 });
  await expect(waiting).rejects.toMatchObject({
    code: 'TIMEOUT',
    details: { problem: 'fencing is still in progress' },
  });
});

test('passes on an error from the cluster unchanged', async () => {
  const refused = new HoldfastError('NO_SUCH_OBJECT', { kind: 'member', id: 'b' });
  const client = fakeClient([status()], () => Promise.reject(refused));
  await expect(followFencing(client, b, { log: () => undefined })).rejects.toBe(refused);
});

test.each([
  ['online', false],
  ['lost', true],
])(
  'a failure under the next leader, for a node that is %s, suggests a confirmation: %s',
  async (state, isSuggested) => {
    const seen = [status({ state }), status({ state, leader: 'c', ended: 'failed' })];
    const error = await followFencing(fakeClient(seen, lost), b, { log: () => undefined }).catch(
      (each) => each,
    );
    expect([error.code, error.action.includes('node confirm')]).toEqual(['FENCING_FAILED', isSuggested]);
  },
);
