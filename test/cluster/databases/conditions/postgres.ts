import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { pause, until } from '../../../harness/timing.ts';
import { MAKE_DATABASE, PROGRAMS, SETTINGS } from '../fixtures/postgres.ts';
import { postgres as engine, writeSetting } from '../random/engines.ts';
import { NOTICE_MS } from '../random/faults.ts';
import { TestedCluster } from '../random/tested-cluster.ts';
import { PROMOTION_MS, slowStart, unmount } from './boot-cells.ts';
import type { Subject } from './subject.ts';
import { type Cell, STEP_MS } from './trial.ts';

const DATA = '/srv/pg/data';
const END_LOCAL_SESSIONS = `select count(pg_terminate_backend(pid)) from pg_stat_activity
  where backend_type = 'client backend' and client_port = -1`;

function asPostgres(node: Machine, script: string): Promise<string> {
  return node.script('cd / && runuser -u postgres -- sh -ec "$0"', `PATH=${PROGRAMS}:$PATH; ${script}`);
}

const refusedLogin: Cell = async (trial) => {
  const fileOf = ({ disk }: Machine) => join(disk, 'pg/data/pg_hba.conf');
  const before = readFileSync(fileOf(trial.primary), 'utf8');
  const load = async (text: string) => {
    for (const node of trial.nodes) {
      writeFileSync(fileOf(node), text);
      await asPostgres(node, `psql -h ${node.name} -c 'select pg_reload_conf()' -c "${END_LOCAL_SESSIONS}"`);
    }
  };
  await load(`local all all scram-sha-256\n${before}`);
  await pause(NOTICE_MS);
  await trial.judgeStatus(/refuse|password/);
  await load(before);
};

const blockedWrites: Cell = async (trial) => {
  const change = (words: string) => trial.cluster.query(trial.primary, words, 'select pg_reload_conf()');
  await change('alter system set default_transaction_read_only = on');
  await pause(NOTICE_MS);
  await trial.judgeStatus();
  await change('alter system reset default_transaction_read_only');
};

/** A point-in-time recovery. The DBA overlooks that it must be finished, and hands it over while it is paused. */
const restoredBackup: Cell = async (trial) => {
  const { cluster, primary } = trial;
  // A recovery needs the limit under which the WAL was written, and the file may have been lowered since.
  const limit = `-c max_connections=${await cluster.query(primary, 'show max_connections')}`;
  const startByHand = async () => {
    await asPostgres(primary, `pg_ctl start -D ${DATA} -l /srv/pg/restore.log -o '${limit}'`);
    await until('the pause at the target', NOTICE_MS, async () => {
      return (await cluster.query(primary, 'select pg_is_wal_replay_paused()')) === 't';
    });
  };
  await asPostgres(primary, 'pg_basebackup -h /srv/pg/socket -D /srv/pg/backup -c fast');
  await cluster.awaitCommit(STEP_MS);
  cluster.stopWriters();
  await cluster.query(
    primary,
    "select pg_create_restore_point('before')",
    'delete from written',
    'select pg_switch_wal()',
  );
  await asPostgres(
    primary,
    `rm -rf /srv/pg/archive; mkdir /srv/pg/archive; cp ${DATA}/pg_wal/0* /srv/pg/archive`,
  );
  trial.endPrimary();
  await trial.holdfast('resource stop pg --wait 2min');
  for (const node of trial.nodes) unmount(trial, node, 'pg/data');
  await asPostgres(primary, `mv -T /srv/pg/backup ${DATA}; touch ${DATA}/recovery.signal`);
  const settings = join(primary.disk, engine.configurationFile);
  writeSetting(settings, 'restore_command', "'cp /srv/pg/archive/%f %p'");
  writeSetting(settings, 'recovery_target_name', "'before'");
  await startByHand();
  await asPostgres(primary, `pg_ctl stop -D ${DATA}`);
  await trial.holdfast('configure delete replication-of-pg');
  await trial.holdfast('resource start pg --wait 0');
  cluster.startWriters();
  if (await trial.commitsWithin(PROMOTION_MS)) return;
  await trial.judgeStatus(/recovery_target_name/);
  await trial.holdfast('resource stop pg --wait 2min');
  await startByHand();
  await cluster.query(primary, 'select pg_wal_replay_resume()');
  await until('the end of the recovery', STEP_MS, () => cluster.isWritable(primary));
  await asPostgres(primary, `pg_ctl stop -D ${DATA}`);
  await trial.holdfast('resource start pg --wait 0');
};

export const postgres: Subject = {
  engine,
  createCluster: (clients) => new TestedCluster(engine, clients),
  volumes: { data: 'pg/data', log: 'pg/data/pg_wal', tablespace: 'pg/space' },
  // The catalog pg_class of template1.
  tableFiles: 'pg/data/base/1/1259',
  coldTable: {
    create: async ({ cluster, nodes, primary }) => {
      for (const node of nodes) await asPostgres(node, 'mkdir -p -m 700 /srv/pg/space');
      const table = 'create table cold tablespace space as select 1 as one; grant select on cold to writer';
      await cluster.query(primary, "create tablespace space location '/srv/pg/space'", table, 'checkpoint');
      // After a restart point, no recovery reads the table.
      for (const node of nodes)
        await until('a checkpoint', STEP_MS, () => cluster.query(node, 'table cold', 'checkpoint'));
    },
    read: 'select one from cold',
    files: 'pg/space/*/*/*',
    drop: ['drop table cold', 'drop tablespace space'],
  },
  createForeign: `install -d -o postgres "$0" && sh -c "$(cat << 'END'
${MAKE_DATABASE.replaceAll(DATA, '/srv/foreign')}
END
)" "${SETTINGS}"`,
  rebuild: (trial, { name }) => trial.holdfast(`db reinit ${name} --wait ${3 * STEP_MS}ms`),
  serverCommand: `exec setpriv --reuid postgres --regid postgres --init-groups ${PROGRAMS}/postgres -D ${DATA}`,
  stopSignal: 'INT',
  // The postmaster runs, and answers that it is starting up, while the recovery waits for the archive.
  slowStart: slowStart('a replica', async (_trial, { disk }, gate) => {
    const wait = `mkdir ${gate}/taken; while [ -e ${gate} ]; do sleep 1; done; false`;
    writeSetting(join(disk, engine.configurationFile), 'restore_command', `'${wait}'`);
  }),
  refusedLogin,
  blockedWrites,
  longRollback: 'A rollback only marks the transaction as aborted, which takes no time.',
  restoredBackup,
};
