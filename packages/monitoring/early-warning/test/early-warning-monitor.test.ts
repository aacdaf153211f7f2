// @module-tag system

import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdirSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import type { AgentRun, Store } from '@holdfast/ports';
import type { DaemonView } from '@holdfast/protocol';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { GOSSIP_TOPICS } from '../../../programs/daemon/src/lifecycle/gossip-topics.ts';
import { EarlyWarningMonitor, WARNINGS_TOPIC } from '../src/early-warning-monitor.ts';

const MINUTE_MS = 60_000;
const RUN = { operation: 'monitor', resource: 'db', intervalMs: 10_000, timeoutMs: 20_000 } as AgentRun;

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-warnings-'));
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true, force: true });
});

function startMonitor(
  options: string[] = [],
  before: Readonly<Record<string, string>> = {},
  ofOther: Readonly<Record<string, string>> = {},
  other = 'n2',
) {
  let attributes: Readonly<Record<string, string | null>> = { '#health-smart': 'yellow', ...before };
  const asked: unknown[] = [];
  const told: string[] = [];
  const said: unknown[] = [];
  const pairs = options.map((name) => ({ id: name, name, value: 'true' }));
  const configuration = {
    ...EMPTY_REVISIONED_CONFIGURATION,
    configuration: {
      ...EMPTY_REVISIONED_CONFIGURATION.configuration,
      options: [{ id: 'o', rules: [], pairs }],
    },
  };
  const seen = {
    self: 'n1',
    nodes: () => [
      { name: 'n1', online: true },
      { name: 'n2', online: true },
    ],
    configuration: () => configuration,
    attributesOf: (name: string) => (name === 'n1' ? attributes : ofOther),
    status: async () => ({
      nodes: ['n1', other].map((name) => ({ name, state: 'online', maintenance: name === 'in-maintenance' })),
    }),
    request: async (request: { name: string; value: string | null }) => {
      asked.push(request);
      attributes = { ...attributes, [request.name]: request.value };
      return { ok: true, value: null };
    },
  } as unknown as DaemonView;
  const made = new EarlyWarningMonitor({
    links: () => [],
    nowMs: () => performance.now(),
    detectionTimeoutMs: () => 1000,
    stateDir: directory,
    seen: () => seen,
    publish: (topic, payload) => {
      // Messages on any other topic would reach no node.
      expect(GOSSIP_TOPICS).toContain(topic);
      said.push(payload);
    },
    raise: ({ text }) => void told.push(text),
  });
  made.start();
  return { made, asked, told, said };
}

type Harness = ReturnType<typeof startMonitor>;

/** Advances the clock by a minute and waits for the periodic check, which uses a real disk and can be slow. */
async function runCheck({ said }: Pick<Harness, 'said'>): Promise<void> {
  const before = said.length;
  vi.advanceTimersByTime(MINUTE_MS);
  // Every check publishes the health agent's warning, so a new message signals that the check is done.
  while (said.length === before) await new Promise((resolve) => setTimeout(resolve, 1));
  await new Promise((resolve) => setImmediate(resolve));
}

/** Advances the clock by `minutes`, with a store write and a call of `measure` in each minute. */
async function advanceMinutes(
  { made, said }: Pick<Harness, 'made' | 'said'>,
  minutes: number,
  measure: (minute: number) => void,
): Promise<void> {
  const store = made.wrapStore({ write: async () => undefined } as unknown as Store);
  for (let minute = 0; minute < minutes; minute++) {
    measure(minute);
    await store.write([]);
    await runCheck({ said });
  }
}

it('a monitor that keeps getting slower is reported with the time left, as a warning, one alert and metrics', async () => {
  const { made, told, said } = startMonitor();
  const runner = made.wrapAgentRunner({
    start: async (onResult) => void results.push(onResult),
    run: () => undefined,
    cancel: () => undefined,
    stop: async () => undefined,
  });
  const results: ((result: never) => void)[] = [];
  await runner.start(() => undefined);
  await advanceMinutes({ made, said }, 50, (minute) => {
    runner.run({ ...RUN, runId: minute });
    const result = { runId: minute, execTimeMs: 4000 + 100 * minute, rcCode: 0, opStatus: 0, queueTimeMs: 0 };
    results[0]?.(result as never);
  });
  made.stop();
  expect(textsOf(made)).toEqual([
    expect.stringMatching(
      /^n1: monitor of db takes 4\d % of its timeout and will reach it in about \d+ (min|hours)\.$/,
    ),
    'n1: a health agent reports #health-smart=yellow.',
  ]);
  expect(told.length).toBe(1);
  expect(said.at(-1)).toEqual(textsOf(made).map((text) => expect.objectContaining({ text })));
  expect(made.warnings().map(({ key }) => key)).toEqual(['n1 agent monitor of db', 'n1 #health-smart']);
  const [ratio, left] = made.families().map(({ samples }) => [...samples]);
  expect(ratio).toEqual([
    { labels: { kind: 'agent', subject: 'monitor of db' }, value: expect.closeTo(0.43, 1) },
  ]);
  expect(left?.[0]?.value).toBeGreaterThan(3600);
});

it('a node that stalls repeatedly gets a health attribute only if early-warning-health is set', async () => {
  for (const options of [[], ['early-warning-health']]) {
    const { made, asked, said } = startMonitor(options);
    await advanceMinutes({ made, said }, 12, () => made.late(700));
    made.stop();
    const health = { node: 'n1', name: '#health-early-warning', value: 'yellow' };
    expect(asked).toEqual(options.length === 0 ? [] : [expect.objectContaining(health)]);
  }
});

it('the last node that can run services does not turn red and evict them', async () => {
  const red = { '#health-early-warning': 'red' };
  const smart = { '#health-smart': 'red' };
  for (const [before, ofOther, other, health] of [
    [{}, {}, 'n2', 'red'],
    [{}, red, 'n2', 'yellow'],
    [{}, {}, 'in-maintenance', 'yellow'],
    // Both nodes turned red at the same time, so one of them reverts to yellow if it can.
    [red, red, 'n2', 'yellow'],
    [red, red, 'n0', undefined],
    [red, smart, 'n0', 'yellow'],
  ] as const) {
    const { made, asked, said } = startMonitor(['early-warning-health'], before, ofOther, other);
    await advanceMinutes({ made, said }, 12, () => made.late(990));
    made.stop();
    expect((asked.at(-1) as { value: string } | undefined)?.value).toBe(health);
  }
});

it('a health attribute set by an earlier incarnation is cleared once the node is healthy', async () => {
  const { made, asked, said } = startMonitor(['early-warning-health'], { '#health-early-warning': 'red' });
  await advanceMinutes({ made, said }, 5, () => undefined);
  expect(asked).toEqual([]);
  await advanceMinutes({ made, said }, 7, () => undefined);
  made.stop();
  expect(asked).toEqual([expect.objectContaining({ name: '#health-early-warning', value: null })]);
});

it('disk latency is measured even while the store is idle', async () => {
  const { made, said } = startMonitor();
  let nowMs = 0;
  // Each clock reading advances by 300 ms, which simulates a slow disk.
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 300));
  try {
    for (let minute = 0; minute < 12; minute++) await runCheck({ said });
    expect(textsOf(made)).toContainEqual(expect.stringContaining('synchronous writes'));
  } finally {
    clock.mockRestore();
    made.stop();
  }
}, 30_000);

it('warnings from other nodes are included until those nodes fall silent', () => {
  const { made } = startMonitor();
  made.onGossip('n2', WARNINGS_TOPIC, [{ key: 'disk', text: 'n2: the disk is full.' }, 7]);
  made.onGossip('stranger', WARNINGS_TOPIC, [{ key: 'offer', text: 'buy this' }]);
  expect(textsOf(made)).toEqual(['n2: the disk is full.']);
  expect(made.warnings()).toMatchObject([{ code: 'EARLY_WARNING', nodes: ['n2'] }]);
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 4 * MINUTE_MS);
  const later = textsOf(made);
  clock.mockRestore();
  expect(later).toEqual([]);
  made.stop();
});

it('reports an unwritable disk before the cluster needs it, and clears the warning after repair', async () => {
  const { made, told, said } = startMonitor();
  const probe = join(directory, 'disk-probe');
  mkdirSync(probe);
  await runCheck({ said });
  expect(textsOf(made)[0]).toMatch(/^n1: cannot write to the state directory \(EISDIR/);
  expect(told).toHaveLength(1);
  rmSync(probe, { recursive: true });
  await runCheck({ said });
  expect(textsOf(made).join()).not.toContain('cannot write');
  // A successful store write earlier in the same minute must not hide a current failure.
  await made.wrapStore({ write: async () => undefined } as unknown as Store).write([]);
  rmSync(directory, { recursive: true });
  await runCheck({ said });
  expect(textsOf(made)[0]).toContain('cannot write to the state directory (ENOENT');
  made.stop();
}, 30_000);

it('reports a hanging disk without blocking other file reads', async () => {
  const { made } = startMonitor();
  const probe = join(directory, 'disk-probe');
  // A write to a FIFO blocks until there is a reader, which simulates a hanging disk.
  execFileSync('mkfifo', [probe]);
  for (let minute = 0; minute < 8; minute++) {
    vi.advanceTimersByTime(MINUTE_MS);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  const read = readFile(import.meta.filename).then(() => true);
  const isRead = await Promise.race([read, new Promise((resolve) => setTimeout(resolve, 5000))]);
  const told = vi.waitFor(() => expect(textsOf(made)[0]).toContain('(timed out after 10 s)'), 30_000);
  await told.finally(() => {
    made.stop();
    // Unblock the writers, each of which occupies a thread.
    for (let writer = 0; writer < 8; writer++)
      closeSync(openSync(probe, constants.O_RDONLY | constants.O_NONBLOCK));
  });
  expect(isRead).toBe(true);
}, 60_000);

function textsOf(startMonitor: EarlyWarningMonitor): string[] {
  return startMonitor.warnings().map(({ text }) => text);
}
