// @module-tag system

import { type ClusterInformation, EMPTY_CONFIGURATION } from '@holdfast/model';
import type { PolicyAnswer } from '@holdfast/node';
import { afterEach, expect, test } from 'vitest';
import { PolicyThread } from '../../src/policy/policy-thread.ts';

const answers = new Map<number, PolicyAnswer>();
const events: string[] = [];
const thread = new PolicyThread({
  privateNames: async () => [],
  entry: new URL('../workers/scripted-worker.mjs', import.meta.url),
  // Filling the heap takes seconds on a busy host. The timeout cannot be much longer, because one test waits for it.
  timeoutMs: 5_000,
  memoryMb: 32,
  logger: { log: (record) => void events.push(record.event) },
  onDone: (token, result) => void answers.set(token, result),
  onForecast: (token) => void events.push(`forecastComputed ${token}`),
  onInputPacked: (transition) => void events.push(`kept ${transition}`),
});

const input = (behave: string, value = '') =>
  ({
    behave,
    value,
    configuration: EMPTY_CONFIGURATION,
    status: { nodes: [], tickets: [] },
  }) as unknown as ClusterInformation;

async function answered(token: number): Promise<PolicyAnswer | undefined> {
  for (let turn = 0; turn < 1000 && !answers.has(token); turn += 1) {
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  return answers.get(token);
}

afterEach(() => thread.stop());

test('computations run one at a time and complete in order', async () => {
  for (let token = 1; token <= 3; token += 1) thread.compute(token, input('answer', `result ${token}`));
  await answered(3);
  expect([...answers].map(([token, { summary }]) => [token, summary[0]])).toEqual([
    [1, 'result 1'],
    [2, 'result 2'],
    [3, 'result 3'],
  ]);
});

test('the thread of a large cluster gets a larger young generation', async () => {
  const blocks = { meta: [], params: [], utilization: [], operations: [] };
  const of = (resources: number, members: number) => ({
    ...input('measure'),
    configuration: {
      ...EMPTY_CONFIGURATION,
      resources: Array.from({ length: resources }, (_, i) => ({ kind: 'primitive', id: `r${i}`, ...blocks })),
    },
    status: {
      nodes: Array.from({ length: members }, (_, i) => ({ id: `n${i}`, resources: [] })),
      tickets: [],
    },
  });
  const measure = async (token: number, cluster: unknown) => {
    thread.compute(token, cluster as ClusterInformation);
    const [room] = (await answered(token))?.summary ?? [];
    await thread.stop();
    return Number(room);
  };
  expect(await measure(101, of(1000, 32))).toBeGreaterThan(await measure(102, of(10, 3)));
}, 20_000);

test.each([
  ['throws', 'crash', /out of order/],
  ['exits', 'leave', /exited with code 3/],
  ['takes too long', 'hang', /timed out after 5000 ms/],
  ['needs too much memory', 'grow', /memory limit/],
])(
  'a thread that %s yields an error result, and the next computation gets a new thread',
  async (_, behave, error) => {
    const token = 10 + behave.length * 2;
    answers.clear();
    thread.compute(token, input(behave));
    thread.compute(token + 1, input('answer', 'well'));
    expect((await answered(token))?.error).toMatch(error);
    expect((await answered(token + 1))?.summary).toEqual(['well']);
    expect(events).toContain('policy-thread-ended');
  },
  20_000,
);
