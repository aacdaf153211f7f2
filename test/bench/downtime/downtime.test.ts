import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { chartOf } from './chart.ts';
import { MIX, scheduleOf } from './schedule.ts';
import { type Run, tablesOf, withResults } from './tables.ts';

/** A run in which each event on the active host costs the same, and each daemon crash may reset a node. */
function runOf(name: string, downtimeMs: number, healthyResets = 0): Run {
  const outcomes = scheduleOf(7).map(({ event }) => ({
    event,
    hosts: ['m1'],
    beganAt: '',
    lastedMs: 0,
    downtimeMs: event.target === 'active' ? downtimeMs : 0,
    failedNew: 2,
    failedKept: 3,
    healthyResets: event.kind === 'daemon crash' ? healthyResets : 0,
    twoHoldersMs: 0,
    persons: 0,
  }));
  return { seed: 7, workload: 'two-nodes', name, outcomes, toleratedSeconds: 5 };
}

test('a seed changes the order of the 47 events, but not the mix', () => {
  const eventsOf = (seed: number) => scheduleOf(seed).map(({ event }) => JSON.stringify(event));
  expect(MIX).toHaveLength(47);
  expect(scheduleOf(1)).toEqual(scheduleOf(1));
  expect(eventsOf(1)).not.toEqual(eventsOf(2));
  expect(eventsOf(1).sort()).toEqual(eventsOf(2).sort());
});

test('the tables and the chart sum the events by kind', () => {
  const runs = [runOf('Holdfast', 1000), runOf('Pacemaker', 4000, 1)];
  const tables = tablesOf(runs);
  expect(tables).toContain('| daemon crash | 0.0 | 2.0 | 8.0 (R 3) |');
  expect(tables).toContain('| hang | 14.1 | 2.0 | 8.0 |');
  expect(tables).toContain("| **31.0** | **124.0 (R 3)** |\n| Holdfast's ratio |  |  | 0.25 |");
  expect(tables).toContain('| Two nodes, Holdfast | 82 | 123 | 12 | 18 |');
  expect(tables).toContain('| Two nodes, Pacemaker | 5 s | 4.0 s | 4.0 s | 4.0 s |');
  expect(chartOf(runs)).toMatch(/>31 s<.*>124 s</s);
});

test('a run that ended early has no total and gives no ratio', () => {
  const tables = tablesOf([{ ...runOf('Holdfast', 1000), failure: 'timeout' }, runOf('Pacemaker', 4000)]);
  expect(tables).toContain("| **incomplete** | **124.0** |\n| Holdfast's ratio |  |  |  |");
});

test('new results replace the published ones, and nothing else on the page', () => {
  const page = readFileSync(new URL('README.md', import.meta.url), 'utf8');
  const written = withResults(page, 'It costs $1.\n');
  expect(written).toContain('-->\n\nIt costs $1.\n\n<!-- End -->');
  expect(written).not.toContain("Holdfast's ratio");
  expect(written).toContain(page.slice(page.indexOf('## Method')));
});
