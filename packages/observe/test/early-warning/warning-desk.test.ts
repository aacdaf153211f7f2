import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdirSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import type { AgentRun, Store } from '@holdfast/ports';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { GOSSIP_TOPICS } from '../../../daemon/src/lifecycle/gossip-topics.ts';
import type { Cluster } from '../../../pacemaker-tools/src/cluster.ts';
import { WARNINGS_TOPIC, WarningDesk } from '../../src/early-warning/warning-desk.ts';

const MINUTE_MS = 60_000;
const RUN = { operation: 'monitor', resource: 'db', intervalMs: 10_000, timeoutMs: 20_000 } as AgentRun;

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-warnings-'));
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true, force: true });
});

function desk(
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
    status: async () => ({ nodes: ['n1', other].map((name) => ({ name, state: 'online' })) }),
    request: async (request: { name: string; value: string | null }) => {
      asked.push(request);
      attributes = { ...attributes, [request.name]: request.value };
      return { ok: true, value: null };
    },
  } as unknown as Cluster;
  const made = new WarningDesk({
    heartbeatIntervalMs: 200,
    detectionTimeoutMs: 1000,
    stateDir: folder,
    seen: () => seen,
    publish: (topic, payload) => {
      // Nobody gets what is told on another one.
      expect(GOSSIP_TOPICS).toContain(topic);
      said.push(payload);
    },
    tell: ({ text }) => void told.push(text),
  });
  made.start();
  return { made, asked, told, said };
}

type Desk = ReturnType<typeof desk>;

/** Lets a minute pass, and what is looked at then: a real disk takes its time, above all on a busy machine. */
async function look({ said }: Pick<Desk, 'said'>): Promise<void> {
  const before = said.length;
  vi.advanceTimersByTime(MINUTE_MS);
  // What its health agent says is told each time.
  while (said.length === before) await new Promise((resolve) => setTimeout(resolve, 1));
  await new Promise((resolve) => setImmediate(resolve));
}

/** Lets minutes pass in which the store writes, and something is measured. */
async function pass(
  { made, said }: Pick<Desk, 'made' | 'said'>,
  minutes: number,
  measure: (minute: number) => void,
): Promise<void> {
  const store = made.ofStore({ write: async () => undefined } as unknown as Store);
  for (let minute = 0; minute < minutes; minute++) {
    measure(minute);
    await store.write([]);
    await look({ said });
  }
}

it('a monitor that takes longer and longer is told with the time left: in words, once as an alert, in numbers', async () => {
  const { made, told, said } = desk();
  const runner = made.ofAgents({
    start: async (onResult) => void results.push(onResult),
    run: () => undefined,
    cancel: () => undefined,
    stop: async () => undefined,
  });
  const results: ((result: never) => void)[] = [];
  await runner.start(() => undefined);
  await pass({ made, said }, 50, (minute) => {
    runner.run({ ...RUN, runId: minute });
    const result = { runId: minute, execTimeMs: 4000 + 100 * minute, rcCode: 0, opStatus: 0, queueTimeMs: 0 };
    results[0]?.(result as never);
  });
  made.stop();
  expect(textsOf(made)).toEqual([
    expect.stringMatching(
      /^n1: monitor of db takes 4\d % of its timeout, and reaches it in about \d+ (min|hours)\.$/,
    ),
    'n1: its health agent says #health-smart=yellow.',
  ]);
  expect(told.length).toBe(1);
  expect(said.at(-1)).toEqual(textsOf(made));
  const [ratio, left] = made.families().map(({ samples }) => [...samples]);
  expect(ratio).toEqual([
    { labels: { kind: 'agent', subject: 'monitor of db' }, value: expect.closeTo(0.43, 1) },
  ]);
  expect(left?.[0]?.value).toBeGreaterThan(3600);
});

it('a machine that is late again and again is called ill where the cluster asks for it', async () => {
  for (const options of [[], ['early-warning-health']]) {
    const { made, asked, said } = desk(options);
    await pass({ made, said }, 12, () => made.late(700));
    made.stop();
    const health = { node: 'n1', name: '#health-early-warning', value: 'yellow' };
    expect(asked).toEqual(options.length === 0 ? [] : [expect.objectContaining(health)]);
  }
});

it('the last machine that can run services does not send them away', async () => {
  const red = { '#health-early-warning': 'red' };
  const smart = { '#health-smart': 'red' };
  for (const [before, ofOther, other, health] of [
    [{}, {}, 'n2', 'red'],
    [{}, red, 'n2', 'yellow'],
    // Both said so in the same moment: one takes it back, if it can.
    [red, red, 'n2', 'yellow'],
    [red, red, 'n0', undefined],
    [red, smart, 'n0', 'yellow'],
  ] as const) {
    const { made, asked, said } = desk(['early-warning-health'], before, ofOther, other);
    await pass({ made, said }, 12, () => made.late(990));
    made.stop();
    expect((asked.at(-1) as { value: string } | undefined)?.value).toBe(health);
  }
});

it('the word of an earlier life of the daemon ends when the machine is well', async () => {
  const { made, asked, said } = desk(['early-warning-health'], { '#health-early-warning': 'red' });
  await pass({ made, said }, 5, () => undefined);
  expect(asked).toEqual([]);
  await pass({ made, said }, 7, () => undefined);
  made.stop();
  expect(asked).toEqual([expect.objectContaining({ name: '#health-early-warning', value: null })]);
});

it('a link that repeats what it has lost is told, though each heartbeat comes in the end', async () => {
  const { made, said } = desk();
  await pass({ made, said }, 12, (minute) => {
    for (let beat = 0; beat < 60; beat++) {
      // One in three is lost at first, and comes with the next one.
      const nowMs = minute * MINUTE_MS + 200 * (beat % 3 === 1 ? beat + 1 : beat);
      const body = { type: 'heartbeat', sequence: 1000 * minute + beat, echoMs: nowMs - 150 };
      made.heardMessage('n2', 1, { parts: [{ kind: 'membership', body }] }, nowMs);
    }
  });
  made.stop();
  expect(textsOf(made)).toContain('n1: link 1 to n2 has 34 % of the heartbeats late or not at all.');
});

it('a disk is measured also while the store writes nothing', async () => {
  const { made, said } = desk();
  let nowMs = 0;
  // Each look at the clock is later by so much: as if the disk had taken that long.
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 300));
  try {
    for (let minute = 0; minute < 12; minute++) await look({ said });
    expect(textsOf(made)).toContainEqual(expect.stringContaining('synced writes'));
  } finally {
    clock.mockRestore();
    made.stop();
  }
}, 30_000);

it('what others see coming is told too, as long as they are heard', () => {
  const { made } = desk();
  made.heard('n2', WARNINGS_TOPIC, ['n2: the disk is full.', 7]);
  made.heard('stranger', WARNINGS_TOPIC, ['buy this']);
  expect(textsOf(made)).toEqual(['n2: the disk is full.']);
  expect(made.warnings()).toMatchObject([{ code: 'EARLY_WARNING', nodes: ['n2'] }]);
  vi.advanceTimersByTime(4 * MINUTE_MS);
  expect(textsOf(made)).toEqual([]);
  made.stop();
});

it('tells of a disk that refuses to be written before the cluster needs it, and of its repair', async () => {
  const { made, told, said } = desk();
  const probe = join(folder, 'disk-probe');
  mkdirSync(probe);
  await look({ said });
  expect(textsOf(made)[0]).toMatch(/^n1: the disk of the daemon's state refuses to be written \(EISDIR/);
  expect(told).toHaveLength(1);
  rmSync(probe, { recursive: true });
  await look({ said });
  expect(textsOf(made).join()).not.toContain('refuses');
  // That the store has written in the same minute says nothing about now.
  await made.ofStore({ write: async () => undefined } as unknown as Store).write([]);
  rmSync(folder, { recursive: true });
  await look({ said });
  expect(textsOf(made)[0]).toContain('refuses to be written (ENOENT');
  made.stop();
}, 30_000);

it('tells of a disk that hangs, and lets it keep nothing else from being read', async () => {
  const { made } = desk();
  const probe = join(folder, 'disk-probe');
  // Whoever writes into it waits for a reader.
  execFileSync('mkfifo', [probe]);
  for (let minute = 0; minute < 8; minute++) {
    vi.advanceTimersByTime(MINUTE_MS);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  const read = readFile(import.meta.filename).then(() => true);
  const isRead = await Promise.race([read, new Promise((resolve) => setTimeout(resolve, 5000))]);
  const told = vi.waitFor(() => expect(textsOf(made)[0]).toContain('(no answer within 10 s)'), 30_000);
  await told.finally(() => {
    made.stop();
    // Ends the writers, of which each has a thread.
    for (let writer = 0; writer < 8; writer++)
      closeSync(openSync(probe, constants.O_RDONLY | constants.O_NONBLOCK));
  });
  expect(isRead).toBe(true);
}, 60_000);

function textsOf(desk: WarningDesk): string[] {
  return desk.warnings().map(({ text }) => text);
}
