import {
  type Acknowledgement,
  type CopyReport,
  chooseCopy,
  compareData,
  covers,
  type DataPosition,
  dataBeyond,
  dataPositionFromText,
  dataPositionToText,
  isSameAcknowledgement,
  nextAcknowledgementStep,
  PRIMARY_ALONE,
  type ReplicationRecord,
  replicaReportFromText,
  replicaReportToText,
  replicationRecordFromText,
  replicationRecordToText,
  wantedAcknowledgement,
} from '@holdfast/replication';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';

fc.configureGlobal({ seed: 20_261_223 });

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const demand = fc
  .subarray(NODES.slice(1))
  .chain((among) => fc.nat(among.length).map((count): Acknowledgement => ({ count, among })));

function subsets<T>(list: readonly T[]): T[][] {
  return Array.from({ length: 2 ** list.length }, (_, bits) => list.filter((_each, at) => (bits >> at) & 1));
}

/** Lists every acknowledgement requirement on these replicas, including counts one above their number. */
function requirementsOn(nodes: readonly string[]): Acknowledgement[] {
  return subsets(nodes).flatMap((among) =>
    Array.from({ length: among.length + 2 }, (_, count) => ({ count, among })),
  );
}

function pairsOf<T>(list: readonly T[]): [T, T][] {
  return list.flatMap((one) => list.map((other): [T, T] => [one, other]));
}

/** Builds a data position from its end offset and its history branches (`NAME@FROM`). */
function data(at: number, ...branches: readonly string[]): DataPosition {
  const parsed = dataPositionFromText(`main/${at}/${branches.join(',')}`);
  if (!parsed) throw new Error('no position');
  return parsed;
}

describe('data positions of replicas', () => {
  test.each([
    [data(10, '1@0'), data(10, '1@0'), 'same', 0n],
    [data(12, '1@0'), data(10, '1@0'), 'ahead', 2n],
    [data(12, '1@0', '2@11'), data(11, '1@0'), 'ahead', 1n],
    // A newer branch outranks a higher position.
    [data(12, '1@0', '2@11'), data(15, '1@0'), 'diverged', 1n],
    [data(15, '1@0'), data(12, '1@0', '2@11'), 'diverged', 4n],
    // Both second branches have the same number, but different promotions created them.
    [data(15, '1@0', '2@11'), data(15, '1@0', '2@12'), 'diverged', 4n],
    [{}, data(15, '1@0'), 'behind', 0n],
    // The oldest branches are eventually pruned.
    [data(30, '2@11', '3@20'), data(25, '1@0', '2@11', '3@20'), 'ahead', 5n],
  ] as const)('%o compared with %o: %s', (one, other, relation, beyond) => {
    expect(compareData(one, other)).toBe(relation);
    expect(dataBeyond(one, other)).toBe(beyond);
  });

  test('with several streams are ahead only if they are behind in no stream', () => {
    const one = { ...dataPositionFromText('0/5/1@0:1/7/1@0') };
    expect(compareData(one, { ...one, 1: { at: 6n, branches: [{ name: '1', from: 0n }] } })).toBe('ahead');
    expect(compareData(one, dataPositionFromText('0/6/1@0:1/6/1@0') ?? {})).toBe('diverged');
  });
});

describe('the string encoding', () => {
  const position = data(4_000_000_000_000, '1@0', '2@77');

  test('round-trips a report and needs no escaping in shells or XML', () => {
    const report: CopyReport = {
      node: 'n2',
      role: 'replica',
      position,
      shown: '2/0/3000148',
      address: '[fd00::2]:5432',
      upstream: 'n1',
      lag: 0n,
      lagMs: 12,
      sync: 'waits',
      atMs: 1_766_000_000_000,
      cutAt: 7,
      trouble: `it's "full" & <gone>; $HOME`,
    };
    const text = replicaReportToText(report);
    expect(text).toMatch(/^[\w/:@,.%= -]+$/);
    expect(replicaReportFromText('n2', text)).toEqual(report);
    expect(replicaReportFromText('n2', `${text} new=1`)).toEqual(report);
    for (const other of ['', 'role=boss atMs=1', 'role=replica'])
      expect(replicaReportFromText('n2', other)).toBeUndefined();
  });

  test('round-trips a replication record', () => {
    const record: ReplicationRecord = {
      revision: 9,
      term: 3,
      primary: 'n1',
      since: position,
      acknowledgement: { count: 1, among: ['n2', 'n3'] },
      promotions: [
        { term: 2, node: 'n2', atMs: 5, lost: 4096n, keptIn: "n1:/srv/it's, 1" },
        { term: 3, node: 'n1', atMs: 6 },
      ],
    };
    const text = replicationRecordToText(record);
    expect(text).toMatch(/^[\w/:@,.%= -]+$/);
    expect(replicationRecordFromText(text)).toEqual(record);
    expect(replicationRecordFromText('revision=1')).toBeUndefined();
    expect(dataPositionToText(position)).toBe('main/4000000000000/1@0,2@77');
  });
});

describe('the acknowledgement requirement of a database', () => {
  test('is covered by a record if and only if every set of replicas that satisfies the record has every commit', () => {
    const wrong = pairsOf(requirementsOn(NODES.slice(1))).filter(([record, database]) => {
      const satisfying = subsets(NODES.slice(1)).filter(
        (answered) => record.among.filter((each) => !answered.includes(each)).length < record.count,
      );
      const acknowledging = subsets(database.among).filter((set) => set.length === database.count);
      const isSafe = satisfying.every((answered) =>
        acknowledging.every((set) => set.some((each) => answered.includes(each))),
      );
      return covers(record, database) !== isSafe;
    });
    expect(wrong).toEqual([]);
  });

  test('drops to the primary alone or blocks writes when no replica follows, depending on the mode', () => {
    const present = { count: 1, among: ['n2'] };
    const wanted = (mode: 'off' | 'on' | 'strict', following: readonly string[]) =>
      wantedAcknowledgement({ mode, count: 1, following, present });
    expect(wanted('off', ['n2'])).toEqual(PRIMARY_ALONE);
    expect(wanted('on', [])).toEqual(PRIMARY_ALONE);
    expect(wanted('on', ['n3', 'n2'])).toEqual({ count: 1, among: ['n2', 'n3'] });
    expect(wanted('strict', [])).toEqual(present);
    expect(wanted('strict', ['n3'])).toEqual({ count: 1, among: ['n3'] });
  });

  test('reaches any other requirement in a few steps and is covered by the record at each step', () => {
    const demands = requirementsOn(['n2', 'n3', 'n4']);
    const covered = pairsOf(demands).filter(([record, database]) => covers(record, database));
    const wrong = covered.flatMap((from) =>
      demands.filter((to) => !converges(from, to)).map((to) => [from, to]),
    );
    expect(covered.length).toBeGreaterThan(100);
    expect(wrong).toEqual([]);
  });
});

function converges(
  [record, database]: readonly [Acknowledgement, Acknowledgement],
  to: Acknowledgement,
): boolean {
  for (let steps = 0; steps < 5; steps++) {
    const step = nextAcknowledgementStep({ record, database, wanted: to, isSettled: true });
    if (step.kind === 'done') return isSameAcknowledgement(database, to);
    if (step.kind === 'record') record = step.to;
    if (step.kind === 'database') database = step.to;
    if (!covers(record, database)) return false;
  }
  return false;
}

/** Simulates a primary `n1` whose replicas receive at their own pace. Everything may stop at any moment. */
class SimulatedDatabase {
  /** The position up to which each replica has received data. */
  readonly received = new Map(NODES.slice(1).map((node) => [node, 0]));
  written = 0;
  acknowledged = 0;
  record: Acknowledgement = PRIMARY_ALONE;
  demand: Acknowledgement = PRIMARY_ALONE;
  #demandedAt = 0;
  #revision = 1;

  write(): void {
    this.written++;
  }

  receive(node: string, amount: number): void {
    this.received.set(node, Math.min(this.written, (this.received.get(node) ?? 0) + amount));
  }

  /** Acknowledges to clients every commit that the required number of replicas has received. */
  acknowledge(): void {
    this.acknowledged = Math.max(this.acknowledged, this.#confirmed());
  }

  change(wanted: Acknowledgement): void {
    const isSettled = this.#confirmed() >= this.#demandedAt;
    const { record, demand: database } = this;
    const step = nextAcknowledgementStep({ record, database, wanted, isSettled });
    if (step.kind === 'record') {
      this.record = step.to;
      this.#revision++;
    }
    if (step.kind !== 'database') return;
    this.demand = step.to;
    this.#demandedAt = this.written;
  }

  /** Chooses which of the responding replicas to promote after the primary is lost. */
  choose(responding: readonly string[]): ReturnType<typeof chooseCopy> {
    const cutAt = this.#revision;
    const reports = responding.map(
      (node): CopyReport => ({
        node,
        role: 'replica',
        position: data(this.received.get(node) ?? 0, '1@0'),
        atMs: 0,
        cutAt,
      }),
    );
    const acknowledgement = this.record;
    const record = { revision: cutAt, term: 1, primary: 'n1', acknowledgement, promotions: [] };
    return chooseCopy({ record, reports, expected: [], acceptsLoss: false });
  }

  #confirmed(): number {
    const { count, among } = this.demand;
    const ends = among.map((node) => this.received.get(node) ?? 0).sort((a, b) => b - a);
    return count === 0 ? this.written : (ends[count - 1] ?? 0);
  }
}

const event = fc.oneof(
  { weight: 4, arbitrary: fc.constant({ kind: 'write' as const }) },
  { weight: 4, arbitrary: fc.constant({ kind: 'acknowledge' as const }) },
  {
    weight: 5,
    arbitrary: fc.record({ kind: fc.constant('receive' as const), node: fc.constantFrom(...NODES.slice(1)) }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('change' as const), wanted: demand }) },
);

test('the chosen replica has every acknowledged commit, whenever the primary is lost', async () => {
  let chosenOnes = 0;
  await fc.assert(
    fc.property(
      fc.array(event, { maxLength: 80, size: 'max' }),
      fc.subarray(NODES.slice(1)),
      (events, responding) => {
        const database = new SimulatedDatabase();
        let wanted: Acknowledgement = { count: 1, among: ['n2', 'n3'] };
        for (const each of events) {
          if (each.kind === 'write') database.write();
          else if (each.kind === 'acknowledge') database.acknowledge();
          else if (each.kind === 'receive') database.receive(each.node, 3);
          else wanted = each.wanted;
          database.change(wanted);
        }
        const choice = database.choose(responding);
        if (choice.kind !== 'chosen') return;
        chosenOnes++;
        expect(database.received.get(choice.node)).toBeGreaterThanOrEqual(database.acknowledged);
      },
    ),
    { numRuns: 3000 },
  );
  expect(chosenOnes).toBeGreaterThan(200);
});

test('all nodes with the same reports choose the same replica at the first attempt', async () => {
  const ends = fc.array(fc.nat(3), { minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(ends, fc.iterator(fc.nat(10), { minLength: Infinity }), (positions, order) => {
      const reports = positions.map(
        (at, index): CopyReport => ({
          node: `n${index}`,
          role: 'replica',
          position: data(at + 1, '1@0'),
          atMs: 0,
        }),
      );
      const expected = reports.map(({ node }) => node);
      const choose = (all: readonly CopyReport[]) =>
        chooseCopy({ record: undefined, reports: all, expected, acceptsLoss: false });
      const shuffled = reports.map((each) => ({ each, key: order.next().value ?? 0 }));
      const others = shuffled.sort((a, b) => a.key - b.key).map(({ each }) => each);
      const choice = choose(reports);
      const other = choose(others);
      expect(choice.kind).toBe('chosen');
      expect([other.kind, 'node' in other && other.node]).toEqual([
        'chosen',
        'node' in choice && choice.node,
      ]);
    }),
  );
});

describe('a replica is not chosen for promotion', () => {
  const record: ReplicationRecord = {
    revision: 4,
    term: 2,
    primary: 'n1',
    since: data(100, '1@0', '2@100'),
    acknowledgement: { count: 1, among: ['n2', 'n3'] },
    promotions: [],
  };
  const report = (node: string, position: DataPosition, cutAt = 4): CopyReport => ({
    node,
    role: 'replica',
    position,
    atMs: 0,
    cutAt,
  });
  const choose = (reports: readonly CopyReport[], acceptsLoss = false) =>
    chooseCopy({ record, reports, expected: NODES, acceptsLoss });
  const newer = data(130, '1@0', '2@100');

  test('if another replica may have more data', () => {
    expect(choose([report('n2', newer)])).toEqual({ kind: 'refused', why: 'too-few', nodes: ['n1', 'n3'] });
    expect(choose([report('n2', newer)], true)).toMatchObject({ kind: 'chosen', node: 'n2', mayLose: true });
    const both = [report('n2', newer), report('n3', data(131, '1@0', '2@100'))];
    expect(choose(both)).toEqual({ kind: 'chosen', node: 'n3', followers: ['n2'], mayLose: false });
  });

  test('if the primary continued without replicas and only a replica has returned', () => {
    const alone = { ...record, acknowledgement: PRIMARY_ALONE };
    const choice = { record: alone, expected: [], acceptsLoss: false };
    const back = report('n2', newer);
    expect(chooseCopy({ ...choice, reports: [back] })).toEqual({
      kind: 'refused',
      why: 'too-few',
      nodes: ['n1'],
    });
    const last = report('n1', data(131, '1@0', '2@100'));
    expect(chooseCopy({ ...choice, reports: [back, last] })).toMatchObject({ node: 'n1', mayLose: false });
  });

  test('if no responding replica was within the lag limit', () => {
    const limited = { ...record, acknowledgement: PRIMARY_ALONE, withinLagLimit: ['n3'] };
    const among = (...reports: CopyReport[]) =>
      chooseCopy({ record: limited, reports, expected: [], acceptsLoss: 'within-lag-limit' });
    const far = report('n2', data(101, '1@0', '2@100'));
    expect(among(far)).toEqual({ kind: 'refused', why: 'lagging', nodes: ['n1'] });
    expect(among(far, { ...report('n3', newer), incomplete: true })).toMatchObject({ why: 'lagging' });
    expect(among(far, report('n3', newer))).toMatchObject({ node: 'n3', followers: ['n2'], mayLose: true });
    expect(among(far, report('n1', newer))).toMatchObject({ node: 'n1', mayLose: false });
  });

  test('based on a report made before replication was stopped', () => {
    expect(choose([report('n2', newer), report('n3', newer, 3)]).kind).toBe('refused');
  });

  test('while a primary still accepts writes', () => {
    const writer: CopyReport = { node: 'n1', role: 'primary', position: newer, atMs: 0 };
    expect(choose([writer, report('n2', newer), report('n3', newer)])).toMatchObject({
      why: 'primary-lives',
    });
  });

  test('if it diverged before the last promotion, however much data it has', () => {
    const stray = report('n3', data(900, '1@0'));
    expect(choose([stray])).toMatchObject({ why: 'diverged', nodes: ['n3'] });
    expect(choose([stray, report('n2', newer), report('n1', newer)])).toMatchObject({
      node: 'n1',
      followers: ['n2'],
    });
  });

  test('before all nodes have responded, if none was ever promoted', () => {
    const first = { record: undefined, expected: ['n1', 'n2'], acceptsLoss: false };
    const old = report('n1', data(5, '1@0'));
    expect(chooseCopy({ ...first, reports: [old] })).toMatchObject({ why: 'too-few', nodes: ['n2'] });
    const empty: CopyReport = { node: 'n2', role: 'empty', atMs: 0 };
    const unknown: CopyReport = { node: 'n2', role: 'stopped', atMs: 0 };
    expect(chooseCopy({ ...first, reports: [old, unknown] })).toMatchObject({ why: 'too-few' });
    expect(chooseCopy({ ...first, reports: [old, empty] })).toMatchObject({ kind: 'chosen', node: 'n1' });
    expect(chooseCopy({ ...first, reports: [empty] })).toMatchObject({ why: 'no-data', nodes: ['n1'] });
  });
});
