import type { MachinesReport } from '@holdfast/client';
import { expect, test } from 'vitest';
import { checkDatabase, formatDatabaseCheck } from '../src/index.ts';

const NODES = ['n1', 'n2', 'n3'];
const data = (role: string, position: string, more = '') =>
  `role=${role} position=${position} shown=${position.split('/')[1]} atMs=1 ${more}`;
const EMPTY = 'role=empty atMs=1';

function check(...answers: (string | undefined)[]) {
  const machines = answers.flatMap((each, at) => (each === undefined ? [] : { node: NODES[at], data: each }));
  return checkDatabase({ id: 'pg' }, NODES, { machines, unheard: [] } as unknown as MachinesReport);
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
