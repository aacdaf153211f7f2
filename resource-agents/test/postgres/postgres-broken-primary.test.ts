// @module-tag soak

import { existsSync } from 'node:fs';
import {
  PROMOTION_DEFERRED_EXIT_CODE,
  replicaReportFromText,
  replicationRecordFromText,
} from '@holdfast/replication';
import { afterEach, describe, expect, test } from 'vitest';
import { scaled } from '../../../test/harness/timing.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: scaled(40_000), interval: 300 };

describe.skipIf(isMissing(needs, 'a broken primary'))(
  'a primary that opens no session, but shuts down cleanly',
  () => {
    let agents: BuiltAgents;
    let n1: PostgresNode;
    let n2: PostgresNode;

    const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
    const record = () => replicationRecordFromText(n1.record());
    const eventually = <T>(read: () => T) =>
      expect.poll(() => Promise.all([n1.monitor(), n2.monitor()]).then(read), POLL_OPTIONS);
    const setMode = (mode: string) => sh(`chmod ${mode} ${n1.pgdata}/global/pg_filenode.map`);
    const promote = (node: PostgresNode) => node.run('promote', 0, scaled(60_000));

    const setUp = async (synchronous: string) => {
      agents = new BuiltAgents();
      await agents.start();
      [n1, n2] = [
        new PostgresNode(agents.directory, 'n1', 5471),
        new PostgresNode(agents.directory, 'n2', 5472),
      ];
      prepareNodes(agents.directory, [n1, n2]);
      for (const node of [n1, n2]) {
        node.parameters = { synchronous };
        expect(await node.run('start')).toBe('0');
      }
      await eventually(() => n1.attribute('master-pg')).toBe('100');
      expect(await promote(n1)).toBe('0');
      await eventually(() => [reportOf(n2)?.upstream, record()?.acknowledgement.count]).toEqual([
        'n1',
        synchronous === 'off' ? 0 : 1,
      ]);
      n1.query("create table t as select 'first' as v");
      await expect.poll(() => n2.query('table t'), POLL_OPTIONS).toBe('first');
    };
    /** The replica ends its stream when it sees the failure, and so misses the shutdown checkpoint. */
    const breakPrimary = async () => {
      setMode('0');
      expect(await n1.monitor()).toMatch(/^1: /);
      expect(await n2.monitor()).toBe('0');
      expect(await n1.run('demote')).toBe('0');
      expect(record()?.shutdown).toBeDefined();
    };
    /** Runs what precedes the promotion of the replica, and has the former primary start as a standby. */
    const announcePromotion = async () => {
      n1.parameters = {
        ...n1.parameters,
        CRM_meta_notify_operation: 'promote',
        CRM_meta_notify_type: 'pre',
        CRM_meta_notify_promote_uname: 'n2',
      };
      expect(await n1.run('notify')).toBe('0');
    };
    /** Commits a row that the replica does not receive. */
    const commitAlone = async () => {
      expect(await n2.run('stop')).toBe('0');
      await expect.poll(() => n1.monitor().then(() => record()?.acknowledgement.count), POLL_OPTIONS).toBe(0);
      await expect
        .poll(() => n1.monitor().then(() => n1.query('show synchronous_standby_names')), POLL_OPTIONS)
        .toBe('');
      n1.query("insert into t values ('alone')");
      setMode('0');
      expect(await n1.monitor()).toMatch(/^1: /);
      expect([await n1.run('demote'), await n2.run('start')]).toEqual(['0', '0']);
      await eventually(() => n2.attribute('master-pg')).toBe('100');
    };

    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail')
        console.error(
          sh(`cd ${agents.directory} && tail -n 12 n?/data/startup.log n?/run/*.log cluster/*-pg/* || true`),
        );
      await Promise.all([n1, n2].map((each) => each.run('stop')));
      await agents.stop();
    });

    test('is replaced by a replica that has every acknowledged commit, and follows it once repaired', async () => {
      await setUp('strict');
      await breakPrimary();
      await announcePromotion();
      expect(await promote(n2)).toBe('0');
      expect([n2.query('table t'), record()?.promotions.at(-1)?.lost]).toEqual(['first', 0n]);
      await eventually(() => [reportOf(n1)?.trouble, n1.attribute('master-pg')]).toEqual([
        expect.stringContaining('opens no session'),
        '',
      ]);
      setMode('600');
      await eventually(() => reportOf(n1)).toMatchObject({ role: 'replica', upstream: 'n2' });
      n2.query("insert into t values ('second')");
      await expect.poll(() => n1.query('table t'), POLL_OPTIONS).toBe('first\nsecond');
    });

    test('ranks below its replica after a restart of the instance', async () => {
      await setUp('strict');
      await breakPrimary();
      expect([await n1.run('stop'), await n1.run('start')]).toEqual(['0', '0']);
      await eventually(() => n1.attribute('master-pg')).not.toBe('');
      expect([n1, n2].map((each) => each.attribute('master-pg'))).toEqual(['5', '100']);
    });

    test('is awaited if it alone has an acknowledged commit', async () => {
      await setUp('on');
      await commitAlone();
      await announcePromotion();
      expect(await promote(n2)).toMatch(new RegExp(`^${PROMOTION_DEFERRED_EXIT_CODE}: .*waiting for n1`));
      await eventually(() => [reportOf(n2)?.trouble, n2.attribute('master-pg')]).toEqual([
        expect.stringContaining('may be missing the latest commits'),
        '',
      ]);
      setMode('600');
      await eventually(() => n2.attribute('master-pg')).toBe('100');
      expect(await promote(n2)).toBe('0');
      expect(n2.query('table t')).toBe('first\nalone');
    });

    test('is replaced with synchronous=off, and the loss is recorded', async () => {
      await setUp('off');
      await commitAlone();
      await announcePromotion();
      expect(await promote(n2)).toBe('0');
      expect([n2.query('table t'), record()?.promotions.at(-1)?.lost]).toEqual(['first', undefined]);
      setMode('600');
      await eventually(() => reportOf(n1)).toMatchObject({ role: 'replica', upstream: 'n2' });
      expect(record()?.promotions.at(-1)?.keptIn).toContain('n1:');
    });
  },
);
