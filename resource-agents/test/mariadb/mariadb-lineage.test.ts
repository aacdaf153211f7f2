import { replication } from '@holdfast/agent-sdk';
import {
  blocksCommits,
  replicaReportFromText,
  replicaReportToText,
  replicationRecordFromText,
  replicationRecordToText,
} from '@holdfast/replication';
import { expect, test } from 'vitest';
import {
  isOriginal,
  newestOf,
  positionAfterPromotion,
  positionOf,
  withActualDomain,
} from '../../ocf/mariadb/gtid.ts';
import { lostCommits, mayBeErrant } from '../../ocf/mariadb/lineage.ts';
import type { Context } from '../../ocf/mariadb/parameters.ts';
import { configuredFilters, filterFlags } from '../../shared/mysql-family/filters.ts';
import { isVerified, wasGivenUp } from '../../shared/mysql-family/lineage.ts';
import { replicaServerId } from '../../shared/mysql-family/server.ts';
import type { ReplicationState } from '../../shared/mysql-family/server-state.ts';

const at = (state: string) => positionOf(state, newestOf(state, ''));
const stateOf = (gtid: string) => ({ position: at(gtid), gtid }) as ReplicationState;
const FIRST = replication.promotedRecord(undefined, {
  node: 'n1',
  atMs: 0,
  since: positionAfterPromotion(at('0-1-10'), 5_000_000),
  lost: 0n,
});
const second = (loss: { lost?: bigint; keptIn?: string }) =>
  replication.promotedRecord(FIRST, {
    node: 'n2',
    atMs: 0,
    since: positionAfterPromotion(at('0-1-10,0-5000000-20'), 5_000_001),
    ...loss,
  });

test('data that a server wrote outside the cluster is not a copy of any other', () => {
  const original = (gtid: string, applied = '') => isOriginal(at(gtid), gtid, applied);
  expect([original(''), original('0-1-5'), original('0-1-5', '0-1-4')]).not.toContain(false);
  expect([original('0-1-5', '0-1-5'), original('0-5000000-6')]).not.toContain(true);
});

test('a last primary is verified only at the position at which it was demoted', () => {
  const state = stateOf('0-5000000-20');
  expect(isVerified(state, FIRST, undefined)).toBe(false);
  expect(isVerified(state, { ...FIRST, shutdown: '0-5000000-20' }, undefined)).toBe(true);
  expect(isVerified(state, { ...FIRST, shutdown: '0-5000000-30' }, undefined)).toBe(false);
  const last = { node: 'n1', role: 'replica', atMs: 0, shown: state.gtid, verified: true } as const;
  expect(isVerified(state, FIRST, { ...last, cutAt: 1 })).toBe(true);
  expect(isVerified(state, FIRST, { ...last, cutAt: 0 })).toBe(false);
});

test('a primary counts as given up from a promotion that may lose commits until its loss is known', () => {
  const keptIn = 'n1:/var/lib/mysql';
  const stored = replicationRecordFromText(replicationRecordToText(second({ keptIn })));
  expect([wasGivenUp('n1', stored), wasGivenUp('n3', stored)]).toEqual([true, false]);
  expect([wasGivenUp('n1', second({})), wasGivenUp('n1', second({ lost: 2n, keptIn }))]).toEqual([
    false,
    false,
  ]);
});

test('commits count as lost if a lossless promotion lacks them, except on the primary that it replaced', () => {
  const ahead = at('0-1-10,0-5000000-23');
  expect(lostCommits('n3', ahead, second({ lost: 0n }))).toBe(3n);
  expect(lostCommits('n1', ahead, second({ lost: 0n }))).toBe(0n);
  expect(lostCommits('n3', ahead, second({}))).toBe(0n);
  expect(lostCommits('n1', at('0-1-12'), FIRST)).toBe(2n);
  const harmless = ['0-1-10,0-5000000-19', '0-1-10,0-5000000-20,0-5000001-90', '0-7-90', ''];
  for (const each of [...harmless, `0-1-10,0-5000000-20,0-${replicaServerId('n3')}-21`])
    expect(lostCommits('n3', at(each), second({ lost: 0n })), each).toBe(0n);
});

test('a write on a replica may be errant unless the primary has reported it, but replicated ones are not', () => {
  const [reported, id] = ['0-1-10,0-5000000-20', replicaServerId('n3')];
  const written = `${reported},0-${id}-21`;
  for (const each of [written, `${reported},7-${id}-1`])
    expect(mayBeErrant(at(each), at(reported)), each).toBe(true);
  for (const each of ['0-1-9', '0-1-10,0-5000000-90', `${reported},7-5000000-1`, ''])
    expect(mayBeErrant(at(each), at(reported)), each).toBe(false);
  expect(mayBeErrant(at(written), at(`${written},0-5000001-22`))).toBe(false);
});

test('a promotion is recorded in the domain of the server, and a record of 0.10.0 is corrected', () => {
  const data = at('1-1-200,1-1000001-900');
  const since = positionAfterPromotion(at('1-1-200'), 1_000_001, '1');
  expect(replication.compareData(data, since)).toBe('ahead');
  expect(withActualDomain(since, data)).toBeUndefined();
  const old = positionAfterPromotion(at('1-1-200'), 1_000_001);
  expect(replication.compareData(data, old)).toBe('diverged');
  const corrected = withActualDomain(old, data) ?? {};
  expect(replication.compareData(corrected, since)).toBe('same');
  expect(withActualDomain(corrected, data)).toBeUndefined();
  expect(withActualDomain(old, at('0-1000001-1,1-1-200,1-1000001-900'))).toBeUndefined();
});

test('filters are found in the configuration file and in the parameter options', () => {
  const context = { parameters: { options: '--loose-replicate_wild_do_table=a.%' } } as Context;
  const options = '--binlog_do_db=a\n--binlog-format=row\n--slave-skip-errors=OFF\n--replicate-do-db=\n';
  expect(configuredFilters(context, options)).toEqual(['binlog_do_db', 'replicate_wild_do_table']);
  expect(configuredFilters(context, '--slave_skip_errors=1062')).toContain('slave_skip_errors');
});

test('a replica with a relaxed sync_binlog causes a warning, but does not count as blocking commits', () => {
  const context = { parameters: { datadir: '/nonexistent' } } as Context;
  const state = { ...stateOf(''), filters: [], fallbacks: [], unsynced: ['sync_binlog'] };
  const flags = filterFlags(context, state, 'replica');
  expect(flags.trouble).toBe('commits can be lost because of sync_binlog');
  const blocks = (lost: string[], more: Partial<replication.CopyReport> = {}) => {
    const report = {
      node: '',
      role: 'replica',
      atMs: 1,
      sync: 'waits',
      lagMs: 0,
      ...flags,
      ...more,
    } as const;
    const replicas = ['n2', 'n3'].flatMap(
      (node) => replicaReportFromText(node, replicaReportToText(report)) ?? [],
    );
    const reports = [{ node: 'n1', role: 'primary', atMs: 1 } as const, ...replicas];
    return blocksCommits(
      (name) => (name === 'synchronous' ? 'strict' : undefined),
      undefined,
      reports,
      1,
      lost,
    );
  };
  expect([blocks([]), blocks(['n1']), blocks(['n2'])]).toEqual([false, false, false]);
  expect([blocks(['n2', 'n3']), blocks([], { trouble: 'the file system is full' })]).toEqual([true, true]);
});
