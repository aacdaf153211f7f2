import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FINDINGS } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { OPEN } from '../../../packages/monitoring/alerts/test/incident-fixtures.ts';
import {
  metricsText,
  resource,
  statusOf,
} from '../../../packages/monitoring/metrics/test/cluster-fixtures.ts';
import { ROOT } from '../../structure/source-files.ts';

const DIRECTORY = join(ROOT, 'examples/monitoring');
const HAS_PROMTOOL = spawnSync('promtool', ['--version']).error === undefined;
const RULES = readFileSync(join(DIRECTORY, 'holdfast.rules.yml'), 'utf8');

interface Dashboard {
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
}

const dashboard = JSON.parse(readFileSync(join(DIRECTORY, 'dashboard.json'), 'utf8')) as Dashboard;
/** The panel queries with their variables substituted, as Grafana sends them. */
const expressions = dashboard.panels.flatMap(({ targets }) =>
  targets.map(({ expr }) => expr.replaceAll('$cluster', 'shop').replaceAll('$__range', '6h')),
);

function promtool(...args: readonly string[]) {
  const { status, stdout, stderr } = spawnSync('promtool', [...args], { cwd: DIRECTORY, encoding: 'utf8' });
  return { status, said: stdout + stderr };
}

test('the example rules and dashboard use only metrics that exist', async () => {
  const forecast = [{ member: 'n1', quorum: true, proof: true, stops: [] }];
  const status = statusOf({ resources: [resource('web', [{}])], forecast, incidents: [OPEN] });
  const known = new Set((await metricsText({ status })).match(/(?<=^# TYPE )\S+/gm));
  // These metrics appear only after their first event, and are covered by the tests of their collectors.
  const later = [
    'agent_duration_seconds',
    'agent_timeout_seconds',
    'store_write_duration_seconds',
    'alerts_total',
    'warning',
  ];
  for (const name of [...later, 'failover_duration_seconds', 'resource_down_seconds_total'])
    known.add(`holdfast_${name}`);
  const used = [...expressions, RULES].join('\n').match(/\b(?:ha_cluster|holdfast)_\w+/g) ?? [];
  const names = new Set(used.map((name) => name.replace(/(?<=_seconds)_(bucket|sum|count)$/, '')));
  expect(names.size).toBeGreaterThan(12);
  expect([...names].filter((name) => !known.has(name))).toEqual([]);
});

test('every condition of an incident has exactly one rule', () => {
  const covered = [...RULES.matchAll(/^ +incident: (\w+)$/gm)].map(([, code]) => code);
  const conditions = Object.entries(FINDINGS).flatMap(([code, row]) =>
    row.source !== 'status' && 'delay' in row ? code : [],
  );
  expect(covered).toEqual(expect.arrayContaining(['NO_QUORUM', ...conditions]));
  // The rule for all other incidents must exclude exactly these. HoldfastNoQuorum also fires without a leader.
  const excluded = [...RULES.matchAll(/code!~"(.*)"/g)].flatMap(([, codes = '']) => codes.split('|'));
  expect(excluded.toSorted()).toEqual([...covered, 'NO_LEADER'].toSorted());
});

test.runIf(HAS_PROMTOOL)('promtool accepts the rules, their tests and the scrape configuration', () => {
  expect(promtool('check', 'config', 'prometheus.yml')).toMatchObject({ status: 0 });
  expect(promtool('test', 'rules', 'holdfast.rules.test.yml')).toMatchObject({ status: 0 });
});

test.runIf(HAS_PROMTOOL)('promtool accepts every expression of the dashboard', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-rules-'));
  const rules = expressions.map((expr, index) => ({ record: `panel:${index}`, expr }));
  writeFileSync(join(directory, 'panels.yml'), JSON.stringify({ groups: [{ name: 'panels', rules }] }));
  expect(promtool('check', 'rules', join(directory, 'panels.yml'))).toMatchObject({ status: 0 });
  rmSync(directory, { recursive: true, force: true });
});
