import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DEFAULT_TIMING, type IdentityStanding, timingFor } from '@holdfast/protocol';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { HardwareRecord } from '../../src/join/hardware-record.ts';
import {
  identityStatusOf,
  ReplacementWatch,
  refuseDuplicateIdentity,
} from '../../src/join/identity-check.ts';

const FACTS = { name: 'n2', stateDir: '/state' };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('a daemon that starts with an identity', () => {
  const start = (...rounds: (readonly IdentityStanding[])[]) => startOn(false, rounds);
  async function startOn(
    hasBooted: boolean,
    rounds: (readonly IdentityStanding[])[],
    timing = DEFAULT_TIMING,
  ): Promise<string> {
    const ask = async () => rounds.shift() ?? [];
    const outcome = refuseDuplicateIdentity(ask, FACTS, timing, hasBooted).then(
      () => `after ${(performance.now() - startMs) / 1000} s`,
      (error) => error.code,
    );
    const startMs = performance.now();
    await vi.advanceTimersByTimeAsync(20_000);
    return outcome;
  }
  const lastSeen = (silentMs: number | null): IdentityStanding => ({ kind: 'member', silentMs });

  test('proceeds immediately if no peer responds or has recently received from that identity', async () => {
    expect(await start([])).toBe('after 0 s');
    expect(await start([lastSeen(null), lastSeen(5000)])).toBe('after 0 s');
  });

  test('on other hardware, proceeds only once a peer has answered', async () => {
    const stateDir = mkdtempSync(join(tmpdir(), 'holdfast-hardware-'));
    onTestFinished(() => rmSync(stateDir, { recursive: true }));
    const on = (uuid: string) => {
      writeFileSync(join(stateDir, 'product_uuid'), uuid);
      return new HardwareRecord(stateDir, join(stateDir, 'product_uuid'));
    };
    expect(on('original').hasChanged).toBe(false);
    on('original').save();
    expect(['ORIGINAL\n', '', 'copy'].map((each) => on(each).hasChanged)).toEqual([false, false, true]);
    const check = (answers: IdentityStanding[]) =>
      refuseDuplicateIdentity(async () => answers, FACTS, DEFAULT_TIMING, true, true);
    await expect(check([])).rejects.toMatchObject({ code: 'MEMBER_MOVED' });
    await expect(check([lastSeen(60_000)])).resolves.toBeUndefined();
  });

  test('waits if the identity was recently active, and exits as a duplicate if it stays active', async () => {
    expect(await start([lastSeen(100)], [lastSeen(1100)])).toBe('after 1 s');
    expect(await start([lastSeen(100)], [lastSeen(150), lastSeen(null)], [lastSeen(20)])).toBe(
      'MEMBER_COPIED',
    );
  });

  test('does not mistake a busy original on another host for one that has exited', async () => {
    expect(
      await startOn(true, [
        [lastSeen(1500)],
        [lastSeen(300)],
        [lastSeen(1300)],
        [lastSeen(20)],
        [lastSeen(90)],
      ]),
    ).toBe('MEMBER_COPIED');
    expect(await startOn(true, [[lastSeen(3500)], [lastSeen(4500)], [lastSeen(5500)]])).toBe('after 2 s');
    expect(await startOn(true, [[lastSeen(null), lastSeen(20_000)]])).toBe('after 0 s');
  });

  test('repeats an unanswered query with a longer timeout after a boot, because its host may be slow', async () => {
    const slow = vi.fn(async (timeoutMs = 1000) => (timeoutMs > 3000 ? [lastSeen(100)] : []));
    const outcome = refuseDuplicateIdentity(slow, FACTS, DEFAULT_TIMING, true).catch((error) => error.code);
    await vi.advanceTimersByTimeAsync(20_000);
    expect(await outcome).toBe('MEMBER_COPIED');
    expect(await startOn(true, [[], []])).toBe('after 0 s');
  });

  test('does not mistake the pause between two slow heartbeats for an exit', async () => {
    const rounds = [[lastSeen(1900)], [lastSeen(1900)], [lastSeen(1900)]];
    expect(await startOn(false, rounds, timingFor(10_000))).toBe('MEMBER_COPIED');
  });

  test('waits less with a short detection timeout, but needs the same silence after a boot', async () => {
    const fast = timingFor(300);
    expect(await startOn(false, [[lastSeen(50)], [lastSeen(350)]], fast)).toBe('after 0.3 s');
    expect(await startOn(true, [[lastSeen(4500)], [lastSeen(4800)], [lastSeen(5100)]], fast)).toBe(
      'after 0.6 s',
    );
  });

  test('exits if its name was given to another host', async () => {
    expect(await start([lastSeen(null), { kind: 'replaced' }])).toBe('MEMBER_REPLACED');
  });

  test('exits if it was removed, and reports by whom and when', async () => {
    const removal = { by: 'ann on n1', atMs: Date.UTC(2026, 0, 2, 3, 4, 5) };
    // Nodes before 0.9.0 do not report the details of a removal.
    const answers: IdentityStanding[] = [{ kind: 'replaced' }, { kind: 'replaced', removal }];
    await expect(refuseDuplicateIdentity(async () => answers, FACTS, DEFAULT_TIMING)).rejects.toThrow(
      'this host is no longer node n2: ann on n1 removed it at 2026-01-02T03:04:05.000Z',
    );
  });
});

test('a node periodically checks whether it was replaced, but only while it has no leader', async () => {
  const exitCodes: unknown[] = [];
  let leader = true;
  let asked = 0;
  let answers: IdentityStanding[] = [];
  const watch = new ReplacementWatch({
    ...FACTS,
    knowsLeader: () => leader,
    ask: async () => {
      asked++;
      return answers;
    },
    onReplaced: ({ code }) => exitCodes.push(code),
  });
  watch.start();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(asked).toBe(0);
  leader = false;
  await vi.advanceTimersByTimeAsync(600_000);
  expect(asked).toBeGreaterThan(5);
  expect(asked).toBeLessThan(20);
  expect(exitCodes).toEqual([]);
  answers = [{ kind: 'replaced' }];
  await vi.advanceTimersByTimeAsync(60_000);
  expect(exitCodes[0]).toBe('MEMBER_REPLACED');
  watch.stop();
  const before = asked;
  await vi.advanceTimersByTimeAsync(600_000);
  expect(asked).toBe(before);
});

test("a node reports a peer's identity as a member, with the time since last contact, or as replaced", () => {
  const peer = { name: 'n2', peerId: 'p', addresses: [], role: 'member' } as const;
  const link = { peer: 'n2', connected: true, queuedBytes: 0 };
  const links = [
    { ...link, link: 0, silentMs: 900 },
    { ...link, link: 1, silentMs: 40 },
  ];
  expect(identityStatusOf(peer, links)).toEqual({ kind: 'member', silentMs: 40 });
  const stuck = { ...link, link: 0, silentMs: 9000, datagramSilentMs: 30 };
  expect(identityStatusOf(peer, [stuck])).toEqual({ kind: 'member', silentMs: 30 });
  expect(identityStatusOf(peer, [])).toEqual({ kind: 'member', silentMs: null });
  expect(identityStatusOf({ ...peer, role: 'asker' }, links)).toEqual({ kind: 'replaced' });
  const removal = { by: 'ann', atMs: 5 };
  expect(identityStatusOf({ ...peer, role: 'asker', removal }, [])).toEqual({ kind: 'replaced', removal });
});
