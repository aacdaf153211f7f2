import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { privateAttribute } from '@holdfast/model';
import type { ResourceReport } from '@holdfast/protocol';
import { type CopyReport, replicaReportToText, replicationRecordToText } from '@holdfast/replication';
import { describe, expect, test } from 'vitest';
import { ConfigurationFacts } from '../../../shared/model/src/configuration/configuration-facts.ts';
import type { ReportRegistry } from '../../cluster-state/src/reports/report-registry.ts';
import { databaseHealth } from '../src/database-health.ts';
import type { StatusView } from '../src/status-view.ts';

const first = { name: '1', from: 0n };
const position = { 0: { at: 7n, branches: [first, { name: '2', from: 5n }] } };
const record = {
  revision: 3,
  term: 1,
  primary: 'n1',
  since: { 0: { ...position[0], at: 5n } },
  acknowledgement: { count: 1, among: ['n2', 'n3'] },
  promotions: [],
};

/** Evaluates a primary on n1 and replicas on n2 and n3, whose healthy reports are overridden by `changes`. */
function health(
  changes: Record<string, Partial<CopyReport> | null>,
  params = '',
  inMaintenance = '',
  damage = (text: string) => text,
) {
  const draft = new ConfigurationDraft();
  draft.update(
    parseStatements(
      `primitive db ocf:holdfast:mariadb ${params}\nproperty replication-of-db="${damage(replicationRecordToText(record))}"`,
    ),
  );
  const configuration = draft.configuration();
  const members = new Map(
    ['n1', 'n2', 'n3'].map((name) => [name, { name, status: 'admitted', incarnation: 1 }]),
  );
  const replica = {
    facts: new ConfigurationFacts(configuration),
    state: { members, configuration: { configuration } },
  };
  const maintenanceScope = { coversNode: (node: string) => node === inMaintenance };
  const current = (node: string) => {
    if (changes[node] === null) return { attributes: {} };
    const report: CopyReport = {
      node,
      role: node === 'n1' ? 'primary' : 'replica',
      position,
      atMs: 1000,
      ...changes[node],
    };
    return { attributes: { [privateAttribute('replication-of-db')]: replicaReportToText(report) } };
  };
  const copies = [...members.keys()].map((node) => ({ node, unmanaged: node === inMaintenance })) as unknown;
  const { warnings, losses } = databaseHealth(
    { replica, maintenanceScope, wallMs: 2000 } as unknown as StatusView,
    { current } as unknown as ReportRegistry,
    [
      {
        id: 'db',
        maintenance: inMaintenance !== '',
        nodes: [...members.keys()],
        copies,
      } as unknown as ResourceReport,
    ],
  );
  const critical = warnings.filter(({ level }) => level === 'critical').map(({ code }) => code);
  return {
    ...(critical.length > 0 && { critical }),
    warnings: warnings.map(({ text }) => text),
    harmful: [...losses.keys()],
  };
}

describe('rule 23: the status promises a database failover only if the agents would perform it', () => {
  test('a node in maintenance does not hide the trouble of another', () => {
    const { warnings } = health({ n2: { trouble: 'it is broken' }, n3: { trouble: 'old' } }, '', 'n3');
    expect(warnings).toEqual([expect.stringContaining('on n2: it is broken.')]);
  });

  test('differing access rules are named, and a lack of spare space is not', () => {
    expect(
      health({ n1: { accessRules: 'a', dataBytes: 9, freeBytes: 1 }, n2: { accessRules: 'b' } }),
    ).toEqual({
      warnings: [expect.stringContaining('on n2: its rules for client access differ')],
      harmful: [],
    });
  });

  test('a replica that cannot serve is named, and the last one ends the promise', () => {
    const unfit = { obstacles: [{ prevents: 'service', reason: 'a library is missing' }] } as const;
    expect(health({ n2: unfit })).toEqual({
      warnings: [
        expect.stringContaining('on n2: this instance cannot serve the database, because a library'),
      ],
      harmful: [],
    });
    expect(health({ n2: unfit, n3: unfit }).harmful).toEqual(['n1']);
  });

  test('an instance that runs and protects nothing yet is named', () => {
    expect(
      health({ n2: { role: 'building' }, n3: { role: 'stopped', trouble: 'it is broken' } }).warnings,
    ).toEqual([
      expect.stringContaining('on n3: it is broken.'),
      expect.stringContaining('on n2: it is not replicating yet.'),
    ]);
    const alone = replicationRecordToText({ ...record, acknowledgement: { count: 0, among: [] } });
    expect(health({}, 'params synchronous=on', '', () => alone).warnings).toContainEqual(
      expect.stringContaining('on n2: commits do not wait for it yet.'),
    );
    expect(health({ n1: { role: 'replica' } }, 'params synchronous=on', '', () => alone).warnings).toEqual(
      [],
    );
    const one = replicationRecordToText({ ...record, acknowledgement: { count: 1, among: ['n2'] } });
    expect(health({}, '', '', () => one).warnings).toEqual([
      expect.stringContaining('on n3: commits do not'),
    ]);
    expect(health({ n3: { neverPromoted: true } }, '', '', () => one).warnings).toEqual([]);
    expect(health({}, 'params synchronous=off', '', () => alone).warnings).toEqual([]);
  });

  test.each([
    ['has not reported', null],
    ['has last reported as the primary', { role: 'primary' }],
  ] as const)('a running instance that %s is named, except in maintenance', (_, n2) => {
    const joining = expect.stringContaining('on n2: it is not replicating yet.');
    expect(health({ n2 }).warnings).toEqual([joining]);
    expect(health({ n2 }, '', 'n2').warnings).toEqual([]);
  });

  test('healthy replicas make every node safe to lose', () => {
    expect(health({})).toEqual({ warnings: [], harmful: [] });
  });

  test.each([' promotion-1=n1,1,0,/srv/kept%2', ' since=0/5', ' term=x'])(
    'a record that ends in "%s" is named',
    (end) => {
      expect(health({}, '', '', (text) => text + end)).toEqual({
        warnings: [expect.stringContaining('the cluster option replication-of-db is malformed')],
        harmful: ['n1'],
      });
    },
  );

  test('a malformed report is named', () => {
    expect(health({ n2: { atMs: Number.NaN } }).warnings).toEqual([
      expect.stringContaining('on n2: its state is unknown'),
    ]);
  });

  test('the primary is unsafe to lose if even one replica may have lost acknowledged commits', () => {
    expect(health({ n2: { incomplete: true } })).toEqual({
      warnings: [expect.stringContaining('Database db on n2: it has not caught up')],
      harmful: ['n1'],
    });
  });

  test('an instance with commits that the primary lacks is critical', () => {
    expect(health({ n2: { hasLostCommits: true } }).critical).toEqual(['DATABASE_LOST_COMMITS']);
  });

  test('a replica last known to be complete before the latest promotion does not count', () => {
    const earlier = { 0: { at: 4n, branches: [first] } };
    expect(health({ n2: { session: 'idle', position: earlier, cutAt: 1 } }).harmful).toEqual(['n1']);
    expect(health({ n2: { session: '30,31' } }).harmful).toEqual([]);
    // PostgreSQL keeps its WAL whichever primary it follows, and reports no session.
    expect(health({ n2: { position: earlier } }).harmful).toEqual([]);
  });

  test('a replica on a node in maintenance does not count', () => {
    expect(health({}, '', 'n2').harmful).toEqual(['n1']);
  });

  test('a stalled replica causes a warning, and prevents failover only if no other can be promoted', () => {
    expect(health({ n2: { stalled: true } })).toMatchObject({ warnings: { length: 1 }, harmful: [] });
    expect(health({ n2: { stalled: true }, n3: { stalled: true } }).harmful).toEqual(['n1']);
  });

  test('with strict replication, a node is unsafe to lose if commits would block without it', () => {
    const strict = 'params synchronous=strict';
    const broken = { stalled: true } as const;
    expect(health({}, strict)).toEqual({ warnings: [], harmful: [] });
    expect(health({ n2: broken }, strict)).toMatchObject({ warnings: { length: 1 }, harmful: ['n1', 'n3'] });
    expect(health({}, strict, 'n2').harmful).toEqual(['n1', 'n3']);
    expect(health({}, `${strict} confirmations=2`)).toEqual({ warnings: [], harmful: ['n1', 'n2', 'n3'] });
    const blocked = health({ n2: broken, n3: broken }, strict);
    expect(blocked.warnings.at(-1)).toContain('commits wait');
    expect(blocked.harmful).toEqual(['n1', 'n2', 'n3']);
  });

  test('with asynchronous replication, a failover does not require complete replicas', () => {
    expect(health({ n2: { incomplete: true } }, 'params synchronous=off').harmful).toEqual([]);
  });
});
