// @module-tag soak

import { appendFileSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  replicaReportFromText,
  replicationRecordFromText,
  replicationRecordToText,
} from '@holdfast/replication';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, PROGRAMS, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: 120_000, interval: 500 };

/** Before each test, n2 is promoted without a commit that the crashed standby n3 has only in its WAL. */
describe.skipIf(isMissing(needs, 'PostgreSQL with a WAL archive'))(
  'a standby that is ahead of a new timeline in the WAL archive',
  () => {
    let agents: BuiltAgents;
    let [n1, n2, n3] = [] as unknown as [PostgresNode, PostgresNode, PostgresNode];
    const setMembers = (names: string) => writeFileSync(join(agents.directory, 'cluster/members'), names);
    const reported = (node: PostgresNode) =>
      expect.poll(
        () => node.monitor().then(() => replicaReportFromText(node.name, node.attribute())),
        POLL_OPTIONS,
      );
    const run = async (node: PostgresNode, ...actions: string[]) => {
      for (const action of actions) expect(await node.run(action), action).toBe('0');
    };
    const expectSaved = () => {
      expect(sh(`cat ${n3.pgdata}.lost-*/* | grep -ac only-on-n3 || true`)).toBe('1\n');
      expect(replicationRecordFromText(n3.record())?.promotions.at(-1)?.keptIn).toContain(n3.pgdata);
    };

    beforeEach(async () => {
      agents = new BuiltAgents();
      const { directory } = agents;
      const archive = join(directory, 'archive');
      const node = (index: number) => new PostgresNode(directory, `n${index}`, 5465 + index);
      [n1, n2, n3] = [node(1), node(2), node(3)];
      await agents.start();
      prepareNodes(directory, [n1, n2, n3]);
      sh(`install -d -o postgres ${archive}`);
      appendFileSync(
        join(n1.pgdata, 'postgresql.conf'),
        `archive_mode = on\narchive_command = 'cp %p ${archive}/new && mv ${archive}/new ${archive}/%f'
        restore_command = 'cp ${archive}/%f %p'\nwal_retrieve_retry_interval = 200ms\nbgwriter_lru_maxpages = 0\n`,
      );
      // These replicas write no page, so their control files will not even show the timeline of the first promotion.
      for (const { pgdata } of [n2, n3])
        sh(`cp -a ${n1.pgdata}/. ${pgdata} && touch ${pgdata}/standby.signal`);
      for (const each of [n1, n2, n3]) {
        each.parameters = { synchronous: 'off' };
        await run(each, 'start');
      }
      for (const each of [n1, n2, n3]) await reported(each).toMatchObject({ cutAt: 0 });
      await run(n1, 'promote');
      n1.query('create table t (v text)');
      for (const each of [n2, n3]) await reported(each).toMatchObject({ upstream: 'n1', lag: 0n });
      await run(n2, 'stop');
      sh(`cp -a ${n2.pgdata} ${n3.pgdata}-lagging`);
      n1.query("insert into t values ('only-on-n3')");
      await expect.poll(() => n3.query('table t'), POLL_OPTIONS).toBe('only-on-n3');
      for (const each of [n3, n1]) {
        each.kill();
        await run(each, 'stop');
      }
      setMembers('n2\n');
      await run(n2, 'start', 'promote');
      const last = n2.query("insert into t values ('new'); select pg_walfile_name(pg_current_wal_lsn())");
      n2.query('select pg_switch_wal()');
      await expect.poll(() => readdirSync(archive), POLL_OPTIONS).toContain(last);
      setMembers('n2 n3\n');
    });

    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail')
        console.error(sh(`tail -n 25 ${n3.pgdata}/startup.log ${agents.directory}/n3/run/*.log || true`));
      await Promise.all([n1, n2, n3].map((each) => each.run('stop')));
      await agents.stop();
    }, 60_000);

    test.each(['running', 'down'])('saves its commits while the new primary is %s', async (state) => {
      if (state === 'down') await run(n2, 'stop');
      await run(n3, 'start');
      await reported(n3).toMatchObject({ role: 'replica' });
      await expect.poll(() => n3.query('table t'), POLL_OPTIONS).toBe('new');
      expectSaved();
    });

    test('never serves them if the archive has only the history of the new timeline', async () => {
      sh(`rm ${agents.directory}/archive/0000000${n2.timeline()}0*`);
      await run(n3, 'start');
      const served = () =>
        sh(`psql -h 127.0.0.1 -p ${n3.port} -U postgres -Atc 'table t' 2> /dev/null || true`);
      let rows = '';
      await expect.poll(() => (rows = served()), POLL_OPTIONS).not.toBe('');
      expect(rows).toBe('new\n');
      await reported(n3).toMatchObject({ role: 'replica', upstream: 'n2' });
      expectSaved();
    });

    test('never serves them if only the archive has them', async () => {
      const archive = `${agents.directory}/archive`;
      const [last = ''] = sh(`grep -al only-on-n3 ${n3.pgdata}/pg_wal/0*`).split('\n');
      // The former primary has archived the commit, and the new one has archived nothing yet.
      sh(`cp -p ${last} ${archive} && rm ${archive}/0000000${n2.timeline()}* && rm -r ${n3.pgdata}`);
      sh(`mv ${n3.pgdata}-lagging ${n3.pgdata}`);
      await run(n3, 'start');
      const served = () =>
        sh(`psql -h 127.0.0.1 -p ${n3.port} -U postgres -Atc 'table t' 2> /dev/null || true`);
      let rows = '';
      await expect.poll(() => (rows = served()), POLL_OPTIONS).not.toBe('');
      expect(rows).toBe('new\n');
    });

    test('saves its commits without pg_waldump', async () => {
      const bindir = join(agents.directory, 'bin');
      sh(`mkdir ${bindir} && ln -s ${PROGRAMS}/* ${bindir} && rm ${bindir}/pg_waldump`);
      n3.parameters = { ...n3.parameters, bindir };
      await run(n3, 'start');
      await reported(n3).toMatchObject({ role: 'replica', upstream: 'n2' });
      expect(n3.query('table t')).toBe('new');
      expectSaved();
    });

    test('does not start if the promotion was recorded as lossless', async () => {
      const record = replicationRecordFromText(n2.record())!;
      const promotions = record.promotions.map((each) => ({ ...each, lost: 0n }));
      writeFileSync(
        join(agents.directory, 'cluster/record'),
        replicationRecordToText({ ...record, promotions }),
      );
      await run(n3, 'start');
      await reported(n3).toMatchObject({ role: 'stopped', hasLostCommits: true });
    });

    test('waits, and deletes nothing, while saved WAL takes more space than is free', async () => {
      const old = `${n3.pgdata}.unacknowledged-1-0-1000000`;
      // The file is sparse.
      sh(`mkdir ${old} && truncate -s $(df -B1 --output=size ${old} | tail -n 1) ${old}/segment`);
      await run(n3, 'start');
      await reported(n3).toMatchObject({ trouble: expect.stringContaining('*.unacknowledged-*') });
      rmSync(old, { recursive: true });
      await run(n3, 'stop', 'start');
      await reported(n3).toMatchObject({ role: 'replica', upstream: 'n2' });
      expectSaved();
    });
  },
);
