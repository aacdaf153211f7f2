import {
  advancedRecord,
  type CopyReport,
  chooseCopy,
  compareData,
  type DataPosition,
  dataPositionFromText,
  isMerelyAdvanced,
  type ReplicationRecord,
  recordWithLonePosition,
  refusalReason,
  replicationRecordFromText,
  replicationRecordToText,
} from '@holdfast/replication';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

fc.configureGlobal({ seed: 20_261_229, numRuns: 3000 });

const NODES = ['n1', 'n2', 'n3'];
const at = (text: string) => dataPositionFromText(text) as DataPosition;

/** PostgreSQL names the stream after the database. MariaDB does not, and has data without any history. */
const PRODUCTS = {
  postgres: {
    current: at('71/600/1@0,2@100'),
    reached: at('71/500/1@0,2@100'),
    behind: at('71/300/1@0,2@100'),
    diverged: at('71/900/1@0'),
    another: at('88/900/1@0,2@100'),
    default: at('99/20/1@0'),
  },
  mariadb: {
    current: at('0/600/1@0,1000001@100'),
    reached: at('0/500/1@0,1000001@100'),
    behind: at('0/300/1@0,1000001@100'),
    diverged: at('0/900/1@0'),
    another: at('0/900/7@0'),
    default: at('0/0/'),
  },
};
const KINDS = [
  'current',
  'behind',
  'diverged',
  'another',
  'default',
  'empty',
  'silent',
  'recovering',
] as const;
type Kind = (typeof KINDS)[number];
type Product = (typeof PRODUCTS)['postgres'];

function reportsOf(product: Product, kinds: readonly Kind[]): CopyReport[] {
  return kinds.flatMap((kind, index): CopyReport | [] => {
    const base = { node: NODES[index] ?? '', atMs: 0 };
    if (kind === 'silent') return [];
    if (kind === 'empty') return { ...base, role: 'empty' };
    if (kind === 'recovering') return { ...base, role: 'stopped', recovering: true };
    return { ...base, role: 'replica', position: product[kind], cutAt: 5 };
  });
}

function recordOf(since: DataPosition, among: readonly string[]): ReplicationRecord {
  const acknowledgement = { count: Math.min(1, among.length), among };
  return { revision: 5, term: 2, primary: 'n1', since, acknowledgement, promotions: [] };
}

const product = fc.constantFrom(...Object.values(PRODUCTS));
const kinds = fc.array(fc.constantFrom(...KINDS), { minLength: 3, maxLength: 3 });

test('with a record, the choice is the complete data or a refusal that names a node', async () => {
  await fc.assert(
    fc.property(product, kinds, fc.subarray(['n2', 'n3']), (data, drawn, among) => {
      const reports = reportsOf(data, drawn);
      const choice = chooseCopy({
        record: recordOf(data.reached, among),
        reports,
        expected: [],
        acceptsLoss: false,
      });
      if (choice.kind === 'chosen') expect(drawn[NODES.indexOf(choice.node)]).toBe('current');
      else expect(refusalReason(choice)).toMatch(/n\d/);
      if (drawn.every((kind) => kind === 'current')) expect(choice.kind).toBe('chosen');
    }),
  );
});

test('the first promotion waits for every node, and discards no data', async () => {
  await fc.assert(
    fc.property(product, kinds, fc.boolean(), (data, drawn, acceptsLoss) => {
      const reports = reportsOf(data, drawn);
      const choice = chooseCopy({ record: undefined, reports, expected: NODES, acceptsLoss });
      const found = new Set(drawn.filter((kind) => kind !== 'empty'));
      const isOneDatabase =
        drawn.filter((kind) => kind !== 'empty').length === 1 ||
        [...found].every((kind) => kind === 'current' || kind === 'behind');
      const isKnown = found.size > 0 && !found.has('silent') && !found.has('recovering');
      if (isOneDatabase && isKnown) expect(choice.kind).toBe('chosen');
      if (choice.kind === 'refused') {
        if (found.size > 0) expect(refusalReason(choice)).toMatch(/n\d/);
        return;
      }
      expect(isKnown).toBe(true);
      expect(found.size === 1 || isOneDatabase).toBe(true);
      const chosen = reports.find(({ node }) => node === choice.node)?.position ?? {};
      for (const { position = chosen } of reports)
        expect(['same', 'behind']).toContain(compareData(position, chosen));
    }),
  );
});

test.each([
  [['behind', 'recovering', 'recovering'], false, 'recovering'],
  [['behind', 'behind', 'recovering'], true, 'recovering'],
  [['behind', 'silent', 'silent'], false, 'too-few'],
  [['behind', 'current', 'silent'], false, 'too-few'],
] as const)(
  'an old copy that is newer than the record is not trusted among %j',
  (drawn, acceptsLoss, why) => {
    const record = recordOf(at('71/200/1@0,2@100'), ['n2', 'n3']);
    const reports = reportsOf(PRODUCTS.postgres, drawn);
    expect(chooseCopy({ record, reports, expected: [], acceptsLoss })).toMatchObject({ why });
  },
);

test('a last primary that has verified its data needs no other report', () => {
  const { postgres } = PRODUCTS;
  const [own, ...others] = reportsOf(postgres, ['current', 'recovering', 'silent']);
  const reports = [{ ...(own as CopyReport), verified: true as const }, ...others];
  const record = recordOf(postgres.reached, ['n2', 'n3']);
  expect(chooseCopy({ record, reports, expected: [], acceptsLoss: false })).toMatchObject({ node: 'n1' });
});

test('the position of a primary that commits alone exposes its old copy, and concerns no replica', () => {
  const { current, reached, behind } = PRODUCTS.postgres;
  const waiting = recordOf(behind, ['n2', 'n3']);
  expect(recordWithLonePosition(waiting, current)).toBeUndefined();
  const before = { ...waiting, acknowledgement: { count: 0, among: ['n2', 'n3'] } };
  const alone = recordWithLonePosition(before, current) as ReplicationRecord;
  expect(replicationRecordFromText(replicationRecordToText(alone))).toEqual(alone);
  expect(isMerelyAdvanced(replicationRecordToText(before), replicationRecordToText(alone))).toBe(true);
  const report = (node: string, position: DataPosition): CopyReport => ({
    node,
    role: 'replica',
    position,
    atMs: 0,
    cutAt: 9,
  });
  const choose = (record: ReplicationRecord, ...reports: CopyReport[]) =>
    chooseCopy({ record, reports, expected: [], acceptsLoss: false });
  expect(choose(alone, report('n1', reached))).toMatchObject({ why: 'outdated', nodes: ['n1'] });
  expect(choose(alone, report('n1', reached), report('n2', reached))).toMatchObject({ kind: 'refused' });
  expect(choose(alone, report('n1', current), report('n2', reached))).toMatchObject({ node: 'n1' });

  const again = { ...alone, acknowledgement: waiting.acknowledgement };
  expect(choose(again, report('n2', current), report('n3', reached))).toMatchObject({ node: 'n2' });
  expect(replicationRecordToText(again)).not.toContain('alone');
});

test('the record advances to the oldest position of the primary and its replicas', () => {
  const { current, reached, behind } = PRODUCTS.postgres;
  const record = recordOf(behind, ['n2']);
  const primary: CopyReport = { node: 'n1', role: 'primary', position: current, atMs: 0 };
  const replica: CopyReport = { node: 'n2', role: 'replica', upstream: 'n1', position: reached, atMs: 0 };
  const advanced = advancedRecord(record, [primary, replica]) as ReplicationRecord;
  expect(advanced).toEqual({ ...record, revision: 6, since: reached });
  expect(advancedRecord(advanced, [primary, replica])).toBeUndefined();
  expect(advancedRecord(record, [primary])).toBeUndefined();
  const [before, after, other] = [record, advanced, { ...advanced, primary: 'n2' }].map(
    replicationRecordToText,
  );
  expect([isMerelyAdvanced(before, after), isMerelyAdvanced(before, other)]).toEqual([true, false]);
});
