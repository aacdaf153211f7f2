import type { MachinesReport } from '@holdfast/client';
import { type CopyReport, REPLACED_PROGRAM } from '@holdfast/replication';
import { expect, test } from 'vitest';
import { checkDatabase, describeDatabase, formatDatabaseCheck } from '../../src/index.ts';

const NODES = ['n1', 'n2', 'n3'];
const data = (role: string, position: string, more = '') =>
  `role=${role} position=${position} shown=${position.split('/')[1]} atMs=1 ${more}`;
const EMPTY = 'role=empty atMs=1';

const record = {
  revision: 1,
  term: 1,
  primary: 'n1',
  acknowledgement: { count: 0, among: [] },
  promotions: [],
};
const check = (...answers: (string | undefined)[]) => checkOf({ id: 'pg' }, ...answers);

function checkOf(database: Parameters<typeof checkDatabase>[0], ...answers: (string | undefined)[]) {
  const machines = answers.flatMap((each, at) => (each === undefined ? [] : { node: NODES[at], data: each }));
  return checkDatabase(database, NODES, { machines, unheard: [] } as unknown as MachinesReport);
}

test('shows the relations and hazards, and whose data would be promoted', () => {
  const result = check(
    data('primary', '7/600/1@0', 'hazards=fsync%20is%20off'),
    data('replica', '7/100/1@0'),
    EMPTY,
  );
  expect(formatDatabaseCheck(result)).toEqual([
    'pg:',
    '  n1  writable  600  ahead of n2',
    '  n2  present   100  behind n1',
    '  n3  empty     -',
    '  ! n1: fsync is off',
    "  the primary's data: n1",
  ]);
  expect([result.ok, check(EMPTY, data('replica', '7/100/1@0'), EMPTY).ok]).toEqual([false, true]);
});

test('shows a note without failing the check', () => {
  const result = check(data('replica', '7/100/1@0', 'notes=version%2099%20is%20untested'), EMPTY, EMPTY);
  expect(formatDatabaseCheck(result)).toContain('  note: n1: version 99 is untested');
  expect(result.ok).toBe(true);
});

test('a node that does not respond is unknown, and prevents the first promotion', () => {
  const result = check(undefined, data('replica', '7/100/1@0'), EMPTY);
  expect(result).toMatchObject({
    ok: false,
    primary: null,
    refusal: expect.stringContaining('waiting for n1'),
  });
  expect(result.nodes[0]).toMatchObject({ data: 'unknown', problems: ['the node did not respond'] });
});

test("the package's default database beside the real one prevents the first promotion", () => {
  const result = check(data('primary', '7/600/1@0'), data('replica', '9/20/1@0'), EMPTY);
  expect(result).toMatchObject({ ok: false, primary: null, refusal: expect.stringContaining('n1, n2') });
  expect(result.nodes[0]?.relations).toEqual({ n2: 'unrelated' });
});

test('a replica that has diverged from the serving primary is a problem', () => {
  const replicas = [data('replica', '7/400/1@0'), data('replica', '7/200/1@0')];
  const result = checkOf({ id: 'pg', record }, data('primary', '7/600/1@0,2@300'), ...replicas);
  expect(result.nodes.map(({ problems }) => problems)).toEqual([
    [],
    ['it has data that the primary lacks'],
    [],
  ]);
  expect(result.ok).toBe(false);
});

test('predicts the promotion of a replica that may lack commits only with synchronous=off', () => {
  const primaryWith = (synchronous: string) => {
    const parameter = (name: string) => (name === 'synchronous' ? synchronous : undefined);
    return checkOf({ id: 'pg', record, parameter }, undefined, data('replica', '7/100/1@0'), EMPTY).primary;
  };
  expect([primaryWith('on'), primaryWith('off')]).toEqual([null, 'n2']);
});

test('names what only the monitors can know, as db status does', () => {
  const monitored = (node: string, more: Partial<CopyReport>): CopyReport => ({
    node,
    role: 'replica',
    upstream: 'n1',
    atMs: 1,
    ...more,
  });
  const copies = [
    { node: 'n1', role: 'primary', atMs: 1, warnings: ['archive_command is failing'] } as const,
    monitored('n2', { obstacles: [{ prevents: 'service', reason: '$libdir/citext does not load' }] }),
    monitored('n3', { pendingRestart: [REPLACED_PROGRAM] }),
  ];
  const replica = data('replica', '7/600/1@0');
  const result = checkOf({ id: 'pg', record, copies }, data('primary', '7/600/1@0'), replica, replica);
  const alarms = describeDatabase({ id: 'pg', record, copies, safeToLose: [] }, 1)
    .lines.filter(({ tone }) => tone === 'alarm')
    .map(({ text }) => `  ! ${text}`);
  expect(alarms).toHaveLength(3);
  expect(
    formatDatabaseCheck(result)
      .filter((line) => line.includes('!'))
      .sort(),
  ).toEqual(alarms.sort());
  expect(result.ok).toBe(false);
});

test('a replica is not ahead of its serving primary, although it may have been read later', () => {
  const answers = [data('replica', '7/700/1@0'), data('replica', '7/600/1@0')];
  const relationsOf = (role: string, copies: CopyReport[]) =>
    checkOf({ id: 'pg', record, copies }, data(role, '7/600/1@0'), ...answers).nodes.map(
      ({ relations }) => relations,
    );
  const following: CopyReport[] = [{ node: 'n2', role: 'replica', upstream: 'n1', atMs: 1 }];
  expect(relationsOf('primary', following)).toMatchObject([{ n2: 'same' }, { n1: 'same' }, { n1: 'same' }]);
  const ahead = [{ n2: 'behind' }, { n1: 'ahead' }, { n1: 'same' }];
  expect([relationsOf('primary', []), relationsOf('replica', following)]).toMatchObject([ahead, ahead]);
});
