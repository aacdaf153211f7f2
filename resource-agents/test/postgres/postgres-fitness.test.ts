// @module-tag soak

import { appendFileSync, existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  REPLACED_PROGRAM,
  replicaReportFromText,
  replicationRecordFromText,
  safeToLose,
  unfitReasons,
} from '@holdfast/replication';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { pause } from '../../../test/harness/timing.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { BuiltAgents, isMissing, isRoot, sh } from '../built-agents.ts';
import { PostgresNode, prepareNodes } from '../postgres-node.ts';

const needs = {
  root: isRoot,
  PostgreSQL: existsSync('/usr/lib/postgresql') && !process.env.HOLDFAST_POSTGRES,
};
const POLL_OPTIONS = { timeout: 120_000, interval: 200 };
/** The agent leaves a package manager this long to finish. */
const INSTALLATION_MS = 15_000;
const SETTINGS = `shared_buffers = 16MB\nwal_retrieve_retry_interval = 200ms\nlc_messages = 'de_DE.utf8'\n`;

/** Each node has its own copy of the package and its own locales, and speaks German. */
describe.skipIf(isMissing(needs, 'hosts that differ'))(
  'PostgreSQL on hosts that differ',
  { timeout: 300_000 },
  () => {
    const agents = new BuiltAgents();
    const { directory } = agents;
    const nodes = [1, 2, 3].map((each) => new PostgresNode(directory, `n${each}`, 5460 + each));
    const [n1, n2, n3] = nodes as [PostgresNode, PostgresNode, PostgresNode];
    const installed = () => sh('ls -d /usr/lib/postgresql/* | tail -n 1').trim();
    const packageOf = ({ name }: PostgresNode) => join(directory, name, installed());
    const localesOf = ({ name }: PostgresNode) => join(directory, name, 'locales');
    const reportOf = (node: PostgresNode) => replicaReportFromText(node.name, node.attribute());
    const unfit = () => nodes.map((each) => unfitReasons(reportOf(each) ?? {}).join());
    const scores = () => nodes.map((each) => each.attribute('master-pg'));
    const safe = () =>
      safeToLose(
        replicationRecordFromText(n1.record()),
        nodes.flatMap((each) => reportOf(each) ?? []),
        Date.now(),
      );
    const examined = ({ name }: PostgresNode) => join(directory, name, 'run/postgres-pg.rehearsal-fitness');
    /** Runs the monitors, each with an examination that is due. */
    const monitor = async (some = nodes) => {
      for (const node of some) {
        const path = examined(node);
        if (existsSync(path))
          writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), atSeconds: 0 }));
        await node.monitor();
      }
    };
    const eventually = <T>(read: () => T, some = nodes) =>
      expect.poll(() => monitor(some).then(read), POLL_OPTIONS);
    const run = async (node: PostgresNode, ...actions: string[]) => {
      for (const action of actions) expect(await node.run(action), action).toBe('0');
    };
    const queryIn = (node: PostgresNode, database: string, statement: string) =>
      sh(`psql -h 127.0.0.1 -p ${node.port} -U postgres -d ${database} -XAtqc "${statement}"`).trim();
    /** Replaces files as dpkg does. As between two minor versions, the new libraries need symbols of the new server. */
    const upgrade = (node: PostgresNode, symbols: Readonly<Record<string, string>>) => {
      for (const file of ['bin/postgres', 'lib/plpgsql.so', 'lib/libpqwalreceiver.so']) {
        const path = join(packageOf(node), file);
        let bytes = readFileSync(path, 'latin1');
        for (const [old, name] of Object.entries(symbols)) bytes = bytes.replaceAll(`${old}\0`, `${name}\0`);
        writeFileSync(`${path}.dpkg-new`, bytes, { encoding: 'latin1', mode: 0o755 });
        sh(`mv ${path}.dpkg-new ${path}`);
      }
    };

    beforeAll(async () => {
      await agents.start();
      prepareNodes(directory, [n1, n2, n3]);
      for (const node of nodes) {
        sh(`mkdir -p ${packageOf(node)}/lib ${localesOf(node)} && ln -s /usr/share ${directory}/${node.name}/usr/share
        cp -r ${installed()}/bin ${packageOf(node)} && cp ${installed()}/lib/*.so ${packageOf(node)}/lib
        for name in de_DE xx_XX yy_YY; do cp -r /usr/lib/locale/C.utf8 ${localesOf(node)}/$name.utf8; done`);
        node.environment = { LOCPATH: `${localesOf(node)}:/usr/lib/locale` };
        node.parameters = { bindir: `${packageOf(node)}/bin` };
      }
      appendFileSync(join(n1.pgdata, 'postgresql.conf'), SETTINGS);
      await run(n1, 'start', 'promote');
      n1.query("create database shop locale 'xx_XX.utf8' encoding 'UTF8' template template0");
      queryIn(
        n1,
        'shop',
        "create extension citext; create collation local (locale = 'yy_YY.utf8'); create table t (v text collate local)",
      );
      for (const node of [n2, n3]) await run(node, 'start');
    }, 300_000);
    beforeEach(async () => {
      await eventually(() => [scores().sort(), unfit(), safe().length]).toEqual([
        ['100', '100', '1000'],
        ['', '', ''],
        3,
      ]);
    }, 300_000);
    afterEach(({ task }) => {
      if (task.result?.state === 'fail')
        console.error(
          sh(
            `tail -n 12 ${directory}/n?/data/startup.log ${directory}/n?/run/*.log ${directory}/cluster/*-pg/* || true`,
          ),
        );
    });
    afterAll(async () => {
      await Promise.all(nodes.map((each) => each.run('stop')));
      await agents.stop();
    }, 60_000);

    /** Runs a check while some nodes lack a file. */
    const without = async (paths: readonly string[], check: () => Promise<unknown>) => {
      for (const path of paths) sh(`mv ${path} ${path}-away`);
      await check().finally(() => paths.map((path) => sh(`mv ${path}-away ${path}`)));
    };

    test('equal hosts lack nothing', async () => {
      await eventually(() => nodes.map((each) => reportOf(each)?.lacks)).toEqual([[], [], []]);
      expect(
        nodes.flatMap((each) => [reportOf(each)?.pendingRestart, reportOf(each)?.warnings]).filter(Boolean),
      ).toEqual([]);
    });

    test.each([
      [
        'the locale of a database',
        (node: PostgresNode) => `${localesOf(node)}/xx_XX.utf8`,
        'the database shop cannot be used',
      ],
      ['the locale of a collation', (node: PostgresNode) => `${localesOf(node)}/yy_YY.utf8`, 'yy_YY'],
      [
        'the library of an extension',
        (node: PostgresNode) => `${packageOf(node)}/lib/citext.so`,
        '$libdir/citext does not load',
      ],
    ])('replicas without %s come last, and end the promise', async (_, pathOf, reason) => {
      await without([pathOf(n2)], async () => {
        await eventually(unfit).toEqual(['', expect.stringContaining(reason), '']);
        expect([scores(), safe()]).toEqual([
          ['1000', '5', '100'],
          ['n1', 'n2', 'n3'],
        ]);
        await without([pathOf(n3)], () => eventually(safe).toEqual(['n2', 'n3']));
      });
    });

    test('replicas that cannot be examined end the promise', async () => {
      const paths = [n2, n3].map((each) => `${packageOf(each)}/bin/psql`);
      await without(paths, async () => {
        const script = `#!/bin/sh\ncase "$*" in *isFirstOfLocale*) exit 3 ;; esac\nexec "$0-away" "$@"\n`;
        for (const path of paths) writeFileSync(path, script, { mode: 0o755 });
        await eventually(safe).toEqual(['n2', 'n3']);
        expect(reportOf(n2)?.obstacles).toMatchObject([
          { reason: expect.stringContaining('cannot be verified') },
        ]);
      });
    });

    test('a replica whose C library has another version comes last', async () => {
      const restartWith = async (symbols: Readonly<Record<string, string>>) => {
        upgrade(n2, symbols);
        await run(n2, 'stop', 'start');
      };
      // The server then takes the word "stable" for the version.
      await restartWith({ gnu_get_libc_version: 'gnu_get_libc_release' });
      try {
        await eventually(unfit).toEqual(['', expect.stringContaining('collations have version stable'), '']);
        expect(scores()).toEqual(['1000', '5', '100']);
      } finally {
        await restartWith({ gnu_get_libc_release: 'gnu_get_libc_version' });
      }
    });

    test('what the primary lacks too counts against nobody', async () => {
      n1.query(
        "set check_function_bodies = off; create function gone() returns int language c as '\\$libdir/citext', 'citext_eq'",
      );
      n1.query("update pg_proc set probin = '\\$libdir/gone' where proname = 'gone'");
      await eventually(() => nodes.map((each) => reportOf(each)?.lacks?.length)).toEqual([1, 1, 1]);
      await monitor();
      expect([unfit(), scores()]).toEqual([
        ['', '', ''],
        ['1000', '100', '100'],
      ]);
      n1.query('drop function gone');
    });

    test('a library that crashes its process is a lack, and ends no session', async () => {
      const paths = [n1, n2].map((each) => `${packageOf(each)}/lib/citext.so`);
      const checkpointers = () =>
        [n1, n2].map((each) =>
          each.query("select pid from pg_stat_activity where backend_type = 'checkpointer'"),
        );
      const before = checkpointers();
      await without(paths, async () => {
        // The linker maps more than such a file has, and gets SIGBUS.
        for (const path of paths) sh(`head -c 4096 ${path}-away > ${path}`);
        await monitor([n1, n2]);
        await expect.poll(checkpointers, { timeout: 20_000 }).toEqual(before);
        await eventually(unfit).toEqual([expect.stringContaining('citext does not load'), '', '']);
        expect(reportOf(n2)?.lacks).toEqual(reportOf(n1)?.lacks);
      });
    });

    test('a harmless upgrade restarts nothing, even if a library is gone for good', async () => {
      const before = postmasterPid(n2.pgdata);
      await without(
        nodes.map((each) => `${packageOf(each)}/lib/citext.so`),
        async () => {
          upgrade(n2, {});
          await pause(INSTALLATION_MS);
          await eventually(() => nodes.map((each) => reportOf(each)?.lacks?.length)).toEqual([1, 1, 1]);
          for (let round = 0; round < 3; round++) await monitor();
          expect([unfit(), postmasterPid(n2.pgdata)]).toEqual([['', '', ''], before]);
        },
      );
      await run(n2, 'stop', 'start');
    });

    describe('a replica that has received no WAL for a minute', () => {
      const configure = (statement: string) => {
        n2.query(`alter system ${statement}`);
        n2.query('select pg_reload_conf()');
      };
      /** Ends the stream of n2, lets the minute pass, and returns whether its monitor then restarts it. */
      const isRestartedAfterStall = async () => {
        await eventually(() => reportOf(n2)?.upstream, [n2]).toBe('n1');
        const endStream =
          "select pg_terminate_backend(pid) from pg_stat_replication where application_name = 'pg@n2'";
        await eventually(() => [n1.query(endStream), reportOf(n2)?.trouble], [n2]).toEqual([
          '',
          expect.stringContaining('not receiving WAL'),
        ]);
        const before = postmasterPid(n2.pgdata);
        utimesSync(join(directory, 'n2/run/postgres-pg.alone'), 0, 0);
        await n2.monitor();
        return !reportOf(n2)?.trouble?.includes('not receiving WAL') || postmasterPid(n2.pgdata) !== before;
      };

      test('keeps running if its replay is what holds up the stream', async () => {
        configure("set recovery_min_apply_delay = '1h'");
        n1.query('create table delayed ()');
        const isRestarted = await isRestartedAfterStall();
        await eventually(() => n2.query('select 1'), [n2]).toBe('1');
        configure('reset recovery_min_apply_delay');
        expect(isRestarted).toBe(false);
      });

      test('is restarted unless it is unmanaged, and not again if that has helped only briefly', async () => {
        configure("set wal_retrieve_retry_interval = '1h'");
        const managed = n2.parameters;
        n2.parameters = { ...managed, CRM_meta_hands_off: 'true' };
        const results = [await isRestartedAfterStall()];
        n2.parameters = managed;
        await run(n2, 'stop', 'start');
        results.push(await isRestartedAfterStall(), await isRestartedAfterStall());
        await eventually(() => n2.query('select 1'), [n2]).toBe('1');
        configure('reset wal_retrieve_retry_interval');
        expect(results).toEqual([false, true, false]);
      });
    });

    test('a replica that would not answer on the virtual IP comes last', async () => {
      const constraints = join(directory, 'cluster/constraints');
      writeFileSync(
        join(directory, 'cluster/resources'),
        `<resources><clone id="pgs"><primitive id="pg" type="postgres"/></clone><group id="front"><primitive id="ip" type="vip">
        <instance_attributes id="a"><nvpair id="b" name="ip" value="127.0.0.1/8"/></instance_attributes></primitive></group></resources>`,
      );
      writeFileSync(
        constraints,
        '<rsc_colocation id="c" rsc="front" with-rsc="pgs" with-rsc-role="Promoted" score="INFINITY"/>',
      );
      // The nodes of this test share their address, and so differ in their ports.
      await eventually(unfit).toEqual([
        '',
        expect.stringContaining('listens on port 5462'),
        expect.stringContaining('port 5463'),
      ]);
      const resources = join(directory, 'cluster/resources');
      writeFileSync(resources, readFileSync(resources, 'utf8').replace('127.0.0.1/8', '127.0.0.9'));
      await eventually(() => reportOf(n1)?.lacks, [n1]).toEqual(['address 127.0.0.9']);
      rmSync(constraints);
    });

    test('an examination opens only some of many databases, and reaches them all in turn', async () => {
      const names = Array.from({ length: 24 }, (_, at) => `tenant${at}`);
      for (const name of names) n1.query(`create database ${name}`);
      queryIn(n1, 'tenant23', 'create extension hstore');
      await expect
        .poll(() => n2.query("select count(*) from pg_database where datname ~ '^tenant'"), POLL_OPTIONS)
        .toBe('24');
      await without([`${packageOf(n2)}/lib/hstore.so`], async () => {
        await monitor([n2]);
        expect(
          Object.keys(JSON.parse(readFileSync(examined(n2), 'utf8')).catalog.visits).length,
        ).toBeLessThan(15);
        await eventually(unfit).toEqual(['', expect.stringContaining('hstore'), '']);
      });
      for (const name of names) n1.query(`drop database ${name}`);
    });

    test('after an upgrade that breaks the sessions, the replicas restart in turn, and the primary then gives way', async () => {
      const pids = () => nodes.map(({ pgdata }) => postmasterPid(pgdata));
      const before = pids();
      // The new name has the same hash, so no linker is needed.
      for (const node of nodes) upgrade(node, { SPI_freetuptable: 'SPI_freetuptbAle' });
      expect(() => n1.query('do \\$\\$ begin end \\$\\$')).toThrow('SPI_freetuptbAle');
      await eventually(unfit).toEqual(Array(3).fill(expect.stringContaining('run holdfast db restart')));
      expect([reportOf(n1)?.pendingRestart, safe()]).toEqual([[REPLACED_PROGRAM], ['n2', 'n3']]);
      await eventually(() => {
        expect.soft([n2, n3].filter((each) => reportOf(each)?.upstream === 'n1')).not.toEqual([]);
        return scores();
      }).toEqual(['10', '100', '100']);
      expect(pids().map((pid, at) => pid === before[at])).toEqual([true, false, false]);
      await run(n1, 'demote');
      await run(n2, 'promote');
      n2.query('select 1');
    });

    test('a replica that cannot stream after an upgrade restarts', async () => {
      upgrade(n3, { WalReceiverFunctions: 'WalReceiverFunctipMs' });
      // With another replica out of service, it would not restart while it streams.
      await run(n1, 'stop');
      const before = postmasterPid(n3.pgdata);
      n2.query('select pg_terminate_backend(pid) from pg_stat_replication');
      await eventually(() => reportOf(n3)?.trouble, [n2, n3]).toBeDefined();
      await eventually(() => reportOf(n3)?.upstream, [n2, n3]).toBe('n2');
      expect(postmasterPid(n3.pgdata)).not.toBe(before);
      await run(n1, 'start');
    });

    test('a failover prefers the fit replica, which fetches the commits that only the unfit one has', async () => {
      await without([`${packageOf(n3)}/lib/citext.so`], async () => {
        await eventually(scores).toEqual(['100', '1000', '5']);
        const sender = Number(
          n2.query("select pid from pg_stat_replication where application_name = 'pg@n1'"),
        );
        process.kill(sender, 'SIGSTOP');
        queryIn(n2, 'shop', "insert into t values ('acknowledged')");
        process.kill(sender, 'SIGKILL');
        n2.kill();
        await run(n2, 'stop');
        await eventually(() => [n1, n3].map((each) => reportOf(each)?.cutAt !== undefined), [n1, n3]).toEqual(
          [true, true],
        );
        await monitor([n1, n3]);
        expect([scores()[0], scores()[2], queryIn(n1, 'shop', 'table t')]).toEqual(['100', '5', '']);
        await run(n1, 'promote');
        expect(queryIn(n1, 'shop', 'table t')).toBe('acknowledged');
        await eventually(() => reportOf(n3)?.upstream, [n1, n3]).toBe('n1');
        // As the last choice, the unfit replica takes over, and says what it lacks.
        await run(n1, 'demote');
        await run(n3, 'promote');
        await run(n1, 'stop');
        await eventually(() => reportOf(n3), [n3]).toMatchObject({
          role: 'primary',
          obstacles: [{ prevents: 'service' }],
        });
      });
    });
  },
);
