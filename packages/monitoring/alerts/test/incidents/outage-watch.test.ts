import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type NodeReport,
  type StatusReport,
  statusWarning,
  type TypedEvent,
  warningFields,
} from '@holdfast/protocol';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { node, resource, statusOf } from '../../../metrics/test/cluster-fixtures.ts';
import type { ClusterOutage } from '../../src/incidents/outage-detector.ts';
import { OutageWatch } from '../../src/incidents/outage-watch.ts';

const disk = vi.hoisted(() => ({ writes: 0 }));
vi.mock('node:fs/promises', () => ({
  mkdir: async () => undefined,
  rm: async (file: string) => rmSync(file, { force: true }),
}));
vi.mock('@holdfast/store/files', () => ({
  replaceFile: async (file: string, text: string) => {
    disk.writes += 1;
    writeFileSync(file, text);
  },
}));

let folder: string;
let reported: ClusterOutage[];
beforeEach(() => {
  vi.useFakeTimers();
  folder = mkdtempSync(join(tmpdir(), 'holdfast-outage-'));
  reported = [];
  disk.writes = 0;
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

const nodes = (...incarnations: number[]) =>
  incarnations.map((incarnation, at) => node(`n${at + 1}`, { incarnation }));
const up = [resource('web', [{}])];
const down = [resource('web', [], { sinceMs: 1 })];

function boot(bootId: string) {
  const file = join(folder, 'running.json');
  const watch = new OutageWatch({
    self: 'n1',
    file,
    bootId,
    wallMs: Date.now,
    onOutage: (each) => reported.push(each),
  });
  watch.start();
  const run = async (seconds: number, facts: Partial<StatusReport>) => {
    for (let second = 0; second < seconds; second += 5) {
      watch.onStatus(statusOf({ leader: 'n1', resources: up, ...facts }));
      await vi.advanceTimersByTimeAsync(5000);
    }
  };
  return { watch, run, file };
}

test.each([600, 625, 655])('a power loss after %i s is reported once, with its downtime', async (seconds) => {
  await boot('a').run(seconds, { nodes: nodes(1, 1) });
  expect(disk.writes).toBeLessThanOrEqual(11);
  const lostMs = Date.now();
  await vi.advanceTimersByTimeAsync(300_000);
  const { run } = boot('b');
  const absent: NodeReport[] = [...nodes(2), node('n2', { state: 'unclean' })];
  await run(100, { nodes: absent, resources: down });
  await run(10, { nodes: nodes(2, 2), resources: down });
  await run(200, { nodes: nodes(2, 2) });
  expect(reported).toMatchObject([
    {
      incident: {
        resources: ['web'],
        resolvedMs: lostMs + 410_000,
        summary: expect.stringContaining('about'),
      },
      outages: [{ resource: 'web', untilMs: lostMs + 410_000 }],
    },
  ]);
  expect(Math.abs(reported[0]!.incident.sinceMs - lostMs)).toBeLessThanOrEqual(30_000);
});

test.each([
  ['has run', ['web'], 1],
  ['was cancelled by a probe', [], 0],
  ['belongs to a transition that does not end', undefined, 1],
])('after a crash of all daemons, a planned start that %s decides the report', async (_, started, count) => {
  await boot('a').run(10, { nodes: nodes(1, 1) });
  const { watch, run } = boot('a');
  const log = (event: TypedEvent['event'], fields: object) =>
    watch.onEvent({ event, fields: { transition: '2.1', ...fields } } as TypedEvent);
  log('transition', { steps: [{ operation: 'start', resource: 'web', node: 'n1' }] });
  await run(10, { nodes: nodes(2, 2) });
  if (started) log('transition-ended', { started });
  await run(100, { nodes: nodes(2, 2) });
  expect(reported).toHaveLength(count);
});

const stopping = warningFields([statusWarning('CLUSTER_STOPPING', 'stopping')]);
test.each([
  ['a clean shutdown', { isClean: true }],
  ['a power loss during a stop of the cluster', { before: stopping }],
  ['the reboot of some nodes', { after: { nodes: nodes(2, 1) } }],
  ['a return to a working cluster', { after: { leader: 'n2' } }],
  ['a crash of all daemons that the resources survive', { bootId: 'a' }],
])(
  '%s is no outage',
  async (_, given: { isClean?: boolean; before?: object; after?: object; bootId?: string }) => {
    const first = boot('a');
    await first.run(10, { nodes: nodes(1, 1) });
    await first.run(10, { nodes: nodes(1, 1), ...given.before });
    if (given.isClean) await first.watch.stop();
    const { run, file } = boot(given.bootId ?? 'b');
    await run(100, { nodes: nodes(2, 2), ...given.after });
    expect(reported).toEqual([]);
    expect(JSON.parse(readFileSync(file, 'utf8')).incarnations.n1).toBe(2);
  },
);
