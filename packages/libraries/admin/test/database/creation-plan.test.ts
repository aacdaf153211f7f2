import type { HostSurvey } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { planCreation } from '../../src/database/creation-plan.ts';

const EMPTY: HostSurvey = {
  directory: '/data',
  series: '15',
  port: '5432',
  data: 'empty',
  isReplica: false,
  isRunning: false,
};
const UNUSED = { data: 'unused', isRunning: true } as const;
const PRIMARY = { data: 'database', system: '1' } as const;
const REPLICA = { ...PRIMARY, isReplica: true } as const;

function plan(hosts: readonly Partial<HostSurvey>[], adopted?: string) {
  return planCreation(new Map(hosts.map((each, at) => [`n${at + 1}`, { ...EMPTY, ...each }])), adopted);
}

function own(settings: Record<string, string>, ...rules: string[]) {
  return { own: { settings: Object.entries(settings), rules } };
}

test('the first node is the source of a new database', () => {
  expect(plan([{}, UNUSED, {}])).toEqual({
    warnings: [],
    source: 'n1',
    port: '5432',
    directory: '/data',
    steps: [
      'n1: create a database in /data',
      'n2: stop the server, and move the unused database aside to copy the data of n1',
      'n3: copy the data of n1',
    ],
    settings: '',
    rules: [],
  });
});

test('an adoption keeps the data and its replicas', () => {
  expect(plan([REPLICA, PRIMARY], 'n2')).toMatchObject({
    source: 'n2',
    steps: ['n1: keep the replica in /data', 'n2: keep the data in /data; it will listen on all addresses'],
  });
});

test.each<[string, Partial<HostSurvey>[], string?]>([
  ['different versions: 15 on n1, 16 on n2', [{}, { series: '16' }]],
  ['different data directories', [{}, { directory: '/other' }]],
  ['different ports', [{}, { port: '5433' }]],
  ['n2 has no configuration', [own({}), {}]],
  ['on n1 holds data: keep it with --adopt n1', [PRIMARY, {}]],
  ['on n2 holds data: keep it with --adopt n2', [UNUSED, PRIMARY]],
  ['on n2 holds data: keep it with --adopt n2', [PRIMARY, PRIMARY]],
  ['n3 is not among the nodes', [PRIMARY, {}], 'n3'],
  ['on n1 holds no database to adopt', [{}, {}], 'n1'],
  ['on n1 holds a replica', [REPLICA, PRIMARY], 'n1'],
  ['on n2 holds data that is no replica of n1', [PRIMARY, PRIMARY], 'n1'],
  ['on n3 holds data that is no replica of n1', [PRIMARY, REPLICA, { ...REPLICA, system: '2' }], 'n1'],
])('refuses with "%s"', (message, hosts, adopted) => {
  expect(plan(hosts, adopted)).toEqual(expect.stringContaining(message));
});

test('only an adoption shares the settings that differ, and all rules if one differs', () => {
  const source = own({ work_mem: '9MB', ssl: 'on' }, 'a', 'b');
  const other = own({ work_mem: '4MB', ssl: 'on' }, 'b', 'a');
  expect(plan([{ ...PRIMARY, ...source }, source, other], 'n1')).toMatchObject({
    settings: 'work_mem=9MB',
    rules: ['a', 'b'],
  });
  expect(plan([{ ...PRIMARY, ...source }, source], 'n1')).toMatchObject({ settings: '', rules: [] });
  expect(plan([source, other])).toMatchObject({ settings: '', rules: [] });
});

test('an adoption needs the user maps that its rules name on every node', () => {
  const mapping = (...userMaps: string[]) => ({
    own: { settings: [], rules: ['local all all peer map="staff"'], userMaps },
  });
  const adoption = (...userMaps: string[]) =>
    plan([{ ...PRIMARY, ...mapping('staff ann app', 'unused bob app') }, mapping(...userMaps)], 'n1');
  expect(adoption()).toMatch(/user map staff .* to n2: copy pg_ident.conf from n1/);
  expect(adoption('staff ann app')).toMatchObject({ source: 'n1' });
});
