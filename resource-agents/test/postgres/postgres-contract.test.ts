// @module-tag soak

import { type ChildProcess, spawn } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { obstacleText, rehearse, replicaReportFromText, replicaWarnings } from '@holdfast/replication';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, PROGRAMS, prepareNodes } from '../postgres-node.ts';

const needs = { root: isRoot, PostgreSQL: existsSync('/usr/lib/postgresql') };
const POLL_OPTIONS = { timeout: 60_000, interval: 300 };
const AS_POSTGRES = 'cd / && setpriv --reuid=postgres --regid=postgres --clear-groups';

/** Before each test, n1 is the primary and n2 its synchronous standby. */
describe.skipIf(isMissing(needs, 'the contract of PostgreSQL'))(
  'the contract of the PostgreSQL agent',
  () => {
    const agents = new BuiltAgents();
    const { directory } = agents;
    const [n1, n2] = [new PostgresNode(directory, 'n1', 5481), new PostgresNode(directory, 'n2', 5482)];
    const archive = join(directory, 'archive');
    const clients: ChildProcess[] = [];
    const cluster = (name: string) => join(directory, 'cluster', name);
    const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
    const reports = () => [n1, n2].flatMap((each) => reportOf(each) ?? []);
    const obstacles = () =>
      rehearse(reports())
        .obstacles.map((each) => `${each.node}: ${obstacleText(each)}`)
        .join('\n');
    const after = <T>(node: PostgresNode, read: () => T) =>
      expect.poll(() => node.monitor().then(read), POLL_OPTIONS);
    const troubleOf = (node: PostgresNode) => after(node, () => reportOf(node)?.trouble);
    const run = async (node: PostgresNode, ...actions: string[]) => {
      for (const action of actions) expect(await node.run(action), action).toBe('0');
    };
    const follows = async (standby: PostgresNode, primary: PostgresNode) => {
      await after(standby, () => reportOf(standby)).toMatchObject({
        role: 'replica',
        upstream: primary.name,
      });
      await after(primary, () => primary.record()).toContain(`wait=1 among=${standby.name}`);
    };
    const asides = (node: PostgresNode) =>
      readdirSync(join(directory, node.name)).filter((name) => /aside/.test(name));
    const reload = (node: PostgresNode) => process.kill(postmasterPid(node.pgdata)!, 'SIGHUP');
    /** Makes the checks due that the agent repeats only now and then. */
    const forget = () => sh(`rm -f ${directory}/n?/run/*.rehearsal* ${directory}/n?/run/never-promoted-*`);
    /** Puts a line first in pg_hba.conf, and returns a function that removes it. */
    const putRule = (node: PostgresNode, line: string) => {
      const path = join(node.pgdata, 'pg_hba.conf');
      const before = readFileSync(path, 'utf8');
      const write = (text: string) => [writeFileSync(path, text), reload(node), forget()];
      write(`${line}\n${before}`);
      return () => write(before);
    };
    /** The nodes share this host, so each gets a tablespace directory of its own behind the same link. */
    const linkTablespace = (node: PostgresNode, oid: string, place: string) =>
      sh(`ln -sfn ${place} ${node.pgdata}/pg_tblspc/${oid}`);

    beforeAll(async () => {
      await agents.start();
      prepareNodes(directory, [n1, n2]);
      sh(`install -d -o postgres ${archive}`);
      appendFileSync(
        join(n1.pgdata, 'postgresql.conf'),
        `shared_buffers = 16MB\nwal_level = logical\nwal_retrieve_retry_interval = 200ms\narchive_mode = on
      archive_command = 'while [ -e ${archive}/hold ]; do sleep 0.1; done; [ ! -e ${archive}/fail ] && touch ${archive}/%f'\n`,
      );
      await run(n1, 'start', 'promote');
      n1.query('create table t (v text)');
      await run(n2, 'start');
    }, 180_000);
    beforeEach(() => follows(n2, n1), 180_000);
    afterEach(({ task }) => {
      if (task.result?.state === 'fail')
        console.error(
          sh(
            `tail -n 12 ${directory}/n?/data/startup.log ${directory}/n?/run/*.log ${cluster('*-pg/*')} || true`,
          ),
        );
      for (const each of clients.splice(0)) each.kill('SIGKILL');
      for (const each of [n1, n2]) each.parameters = {};
    });
    afterAll(async () => {
      sh(`rm -f ${archive}/hold`);
      await Promise.all([n1, n2].map((each) => each.run('stop')));
      await agents.stop();
    }, 60_000);

    test('a server that refuses the agent is alive, and its refusal is named', async () => {
      const restore = putRule(n1, 'local all all scram-sha-256');
      await after(n1, obstacles).toMatch(/n1: no replica could take over.*refuses it: .*password/);
      expect(await n1.monitor()).toBe('8');
      expect(n1.attribute('master-pg')).toBe('1000');
      restore();
      await after(n1, obstacles).toBe('');
    });

    test('the monitors write nothing to a log of all statements', async () => {
      const log = () => readFileSync(join(n1.pgdata, 'startup.log'), 'utf8');
      n1.query("alter system set log_statement = 'all'");
      reload(n1);
      await expect.poll(() => n1.query("select 'seen'") && log(), POLL_OPTIONS).toContain("select 'seen'");
      forget();
      await n1.monitor();
      expect(log()).not.toMatch(/json_build_object|has_function_privilege/);
      n1.query('alter system reset log_statement');
      reload(n1);
    });

    test('a standby that the other nodes cannot reach, or whose rules differ, is named', async () => {
      let restore = putRule(n2, 'host replication all 127.0.0.1/32 reject');
      await after(n1, obstacles).toMatch(
        /n2: this instance could not be promoted, because n1 cannot connect.*pg_hba/,
      );
      restore();
      restore = putRule(n2, 'host app app 192.0.2.0/24 trust');
      await after(n1, () => reportOf(n1)?.accessRules).toBeDefined();
      expect(obstacles()).toBe('');
      await after(n2, () => replicaWarnings(reportOf(n2)!, reports()).join()).toContain(
        'client access differ',
      );
      restore();
    });

    test('a subscription that does not wait for the standbys voids the guarantee', async () => {
      // It need not reach a publisher.
      n1.query("create subscription s connection 'host=/nowhere' publication p with (connect = false)");
      n1.query('alter subscription s enable');
      await troubleOf(n1).toContain('synchronous_commit is off for subscription s');
      expect(n1.record()).toContain('wait=0');
      n1.query("alter subscription s set (synchronous_commit = 'on')");
      await troubleOf(n1).toBeUndefined();
      n1.query('alter subscription s disable; alter subscription s set (slot_name = none)');
      n1.query('drop subscription s');
    });

    test('an outside standby is noticed while the replica whose name it has is not streaming', async () => {
      await after(n2, () => reportOf(n2)?.seenAs).toBe('127.0.0.1');
      // The report is that of a replica which has lost its stream.
      const report = n2.attribute().replace(/ upstream=\S+/, '');
      await run(n2, 'stop');
      writeFileSync(cluster('replication-of-pg/n2'), report);
      mkdirSync(join(directory, 'outside'));
      const args = [
        '--synchronous',
        '-D',
        `${directory}/outside`,
        '-h',
        `${directory}/socket`,
        '-p',
        `${n1.port}`,
      ];
      clients.push(
        spawn(sh(`echo ${PROGRAMS}/pg_receivewal`).trim(), [
          ...args,
          '-U',
          'postgres',
          '-d',
          'application_name=pg@n2',
        ]),
      );
      await after(n1, obstacles).toContain(
        'the outside standby at the Unix socket acknowledges commits as pg@n2',
      );
      expect(n1.record()).toContain('wait=0');
      await run(n2, 'start');
    });

    test('commits do not wait for a standby that is never promoted, unless they would block', async () => {
      n1.parameters = { synchronous: 'on' };
      const ban = (id: string) => {
        writeFileSync(
          cluster('constraints'),
          `<rsc_location id="${id}" rsc="pgs" role="Promoted" node="n2" score="-INFINITY"/>`,
        );
        forget();
      };
      writeFileSync(cluster('resources'), '<clone id="pgs">\n<primitive id="pg" type="postgres"/>\n</clone>');
      ban('late');
      await after(n2, () => reportOf(n2)?.neverPromoted).toBe(true);
      await after(n1, () => n1.query('show synchronous_standby_names')).toBe('');
      n1.parameters = { synchronous: 'strict' };
      await after(n1, () => n1.record()).toContain('wait=1 among=n2');
      ban('cli-ban-pgs-on-n2');
      await after(n2, () => reportOf(n2)?.neverPromoted).toBeUndefined();
    });

    test('a reload gives a waiting bring-up the new parameters', async () => {
      await run(n2, 'stop');
      sh(`rm -r ${n2.pgdata}/*`);
      writeFileSync(cluster('members'), 'n2\n');
      await run(n2, 'start');
      await troubleOf(n2).toContain('no primary to copy it from');
      n2.parameters = { create_replica_command: `touch ${archive}/reloaded; false` };
      await run(n2, 'reload-agent');
      // The step that is under way still has the old ones.
      const { atMs } = reportOf(n2)!;
      await after(n2, () => reportOf(n2)?.atMs).not.toBe(atMs);
      writeFileSync(cluster('members'), 'n1 n2\n');
      await follows(n2, n1);
      expect(readdirSync(archive)).toContain('reloaded');
    });

    test('a switchover names its costs, gets a checkpoint, and archives the backlog after the promotion', async () => {
      n1.query("select pg_create_logical_replication_slot('feed', 'pgoutput')");
      writeFileSync(join(archive, 'hold'), '');
      const last = n1
        .query("insert into t values ('x'); select pg_walfile_name(pg_switch_wal());".repeat(6))
        .split('\n')
        .at(-1);
      n1.query("insert into t values ('last')");
      await after(n1, () => reportOf(n1)).toMatchObject({
        wantsCheckpoint: true,
        localData: [{ kind: 'replication-slots', name: 'feed' }],
      });
      mkdirSync(cluster('checkpoint-of-pg'), { recursive: true });
      writeFileSync(cluster('checkpoint-of-pg/n1'), 'requested');
      await after(n1, () => reportOf(n1)?.wantsCheckpoint).toBeUndefined();
      const server = postmasterPid(n1.pgdata);
      expect(await n1.run('demote', 0, 120_000)).toBe('0');
      expect(postmasterPid(n1.pgdata)).toBe(server);
      rmSync(join(archive, 'hold'));
      await run(n2, 'promote');
      expect(n2.query('table t')).toContain('last');
      await follows(n1, n2);
      expect(readdirSync(archive)).toContain(last);
      expect(reportOf(n1)?.warnings).toEqual(['the unused logical slot feed retains WAL: drop it']);
      n1.query("select pg_drop_replication_slot('feed')");
      await run(n2, 'demote');
      await run(n1, 'promote');
    });

    test('a failing archive is named before it has a gap', async () => {
      writeFileSync(join(archive, 'fail'), '');
      n1.query("insert into t values ('x'); select pg_switch_wal()");
      await after(n1, () => reportOf(n1)?.warnings?.join()).toContain('archive_command is failing');
      rmSync(join(archive, 'fail'));
      n1.query("insert into t values ('x'); select pg_switch_wal()");
    });

    test('a standby that lacks the directory of a new tablespace keeps its data', async () => {
      n1.parameters = { synchronous: 'on' };
      const [place, moved] = [join(directory, 'space'), join(directory, 'space-n1')];
      await run(n2, 'stop');
      await after(n1, () => n1.query('show synchronous_standby_names')).toBe('');
      sh(`install -d -o postgres ${place}`);
      n1.query(`create tablespace space location '${place}'`);
      sh(`mv ${place} ${moved}`);
      linkTablespace(n1, n1.query("select oid from pg_tablespace where spcname = 'space'"), moved);
      n1.query("create table old tablespace space as select 'kept'");
      await run(n2, 'start');
      // The server may accept connections before it reaches that record. The cluster then restarts it.
      await expect
        .poll(async () => {
          const result = await n2.monitor();
          if (result.startsWith('7')) await run(n2, 'stop', 'start');
          return result + sh(`grep -c 'FATAL.*space" does not exist' ${n2.pgdata}/startup.log || true`);
        }, POLL_OPTIONS)
        .toMatch(/^1: .*failed to start: directory .* does not exist|[3-9]\n$/);
      expect(asides(n2)).toEqual([]);
      sh(`install -d -o postgres ${place}`);
      await run(n2, 'stop', 'start');
      await follows(n2, n1);
      expect(n2.query('table old')).toBe('kept');
    });

    test('a standby without its control file names the remedy, and keeps its data', async () => {
      const control = join(n2.pgdata, 'global/pg_control');
      await run(n2, 'stop');
      sh(`mv ${control} ${control}-gone`);
      await run(n2, 'start');
      await troubleOf(n2).toContain('pg_control is missing: restore it, or rebuild a replica');
      sh(`mv ${control}-gone ${control}`);
      await follows(n2, n1);
    });

    test('a standby without its tablespace is not promoted, does not start, and starts once it is back', async () => {
      const place = join(directory, 'space');
      sh(`mv ${place} ${place}-gone && mkdir ${place}`);
      await after(n2, obstacles).toContain(
        `n2: this instance could not be promoted, because the tablespace in ${place}`,
      );
      expect(n2.attribute('master-pg')).toBe('');
      await run(n2, 'stop', 'start');
      await troubleOf(n2).toContain('is missing: mount its volume');
      expect(postmasterPid(n2.pgdata)).toBeUndefined();
      sh(`rmdir ${place} && mv ${place}-gone ${place}`);
    });

    test('a former primary is not rewound from one that lacks a tablespace', async () => {
      const place = join(directory, 'space');
      n1.kill();
      await run(n1, 'stop');
      await run(n2, 'promote');
      // The primary's monitor has not seen this yet.
      sh(`mv ${place} ${place}-gone`);
      await run(n1, 'start');
      await troubleOf(n1).toContain('it lacks the files of the tablespace space');
      expect(sh(`find ${place}-n1 -type f`)).not.toBe('');
      sh(`mv ${place}-gone ${place}`);
      await follows(n1, n2);
      expect(n1.query('table old')).toBe('kept');
      n2.query('drop table old');
      n2.query('drop tablespace space');
      await run(n2, 'demote');
      await run(n1, 'promote');
    });

    test('the empty database of a new installation is called another database, and is left alone', async () => {
      await run(n2, 'stop');
      sh(`mv ${n2.pgdata} ${n2.pgdata}-real && install -d -o postgres ${n2.pgdata}`);
      sh(`${AS_POSTGRES} ${PROGRAMS}/initdb -N -D ${n2.pgdata}`);
      await run(n2, 'start');
      await troubleOf(n2).toContain('holds another database');
      expect([reportOf(n2)?.hasLostCommits, asides(n2)]).toEqual([undefined, []]);
      await run(n2, 'stop');
      sh(`rm -r ${n2.pgdata} && mv ${n2.pgdata}-real ${n2.pgdata}`);
      await run(n2, 'start');
    });

    test('a point-in-time recovery keeps its target, and is promoted once it is finished', async () => {
      n1.parameters = { synchronous: 'on' };
      await run(n2, 'stop');
      await after(n1, () => n1.query('show synchronous_standby_names')).toBe('');
      n1.query("truncate t; insert into t values ('wanted')");
      n1.query("select pg_create_restore_point('before')");
      n1.query('delete from t');
      await run(n1, 'demote', 'stop');
      // The stopped standby stands for a backup.
      sh(
        `cp -p ${n1.pgdata}/pg_wal/0* ${n2.pgdata}/pg_wal; mv ${n2.pgdata}/standby.signal ${n2.pgdata}/recovery.signal`,
      );
      appendFileSync(
        join(n2.pgdata, 'postgresql.conf'),
        "restore_command = 'false'\nrecovery_target_name = 'before'\n",
      );
      sh(`rm ${cluster('record')}`);
      // Version 0.12.0 has left such lines in all backups.
      appendFileSync(join(n2.pgdata, 'postgresql.auto.conf'), "recovery_target_name = ''\n");
      await run(n2, 'start');
      await troubleOf(n2).toContain('postgresql.auto.conf overrides recovery_target_name');
      await run(n2, 'stop');
      sh(`sed -i '$d' ${n2.pgdata}/postgresql.auto.conf`);
      await run(n2, 'start');
      await troubleOf(n2).toContain('the recovery to recovery_target_name is not finished');
      await run(n2, 'stop');
      n2.startManually();
      await expect.poll(() => n2.query('select pg_is_wal_replay_paused()'), POLL_OPTIONS).toBe('t');
      n2.query('select pg_wal_replay_resume()');
      await expect.poll(() => n2.query('select pg_is_in_recovery()'), POLL_OPTIONS).toBe('f');
      await run(n2, 'stop', 'start', 'promote');
      expect(n2.query('table t')).toBe('wanted');
    });
  },
);
