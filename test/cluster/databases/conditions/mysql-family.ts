import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../../harness/namespaces/machine.ts';
import { pause, until } from '../../../harness/timing.ts';
import { SOCKET } from '../fixtures/mariadb.ts';
import { type Engine, mariadb as mariadbEngine, mysql as mysqlEngine } from '../random/engines.ts';
import { NOTICE_MS } from '../random/faults.ts';
import { TestedCluster } from '../random/tested-cluster.ts';
import { holdServerProgram, slowStart } from './boot-cells.ts';
import { LASTING_MS, type Subject } from './subject.ts';
import { type Cell, STEP_MS } from './trial.ts';

const FIRST_LOAD_MS = 30_000;
const COLUMNS = [...'abcdefgh'];
const DIGITS = `(${Array.from({ length: 10 }, (_, digit) => `select ${digit}`).join(' union ')})`;
/** A hundred million rows, with random values in eight indexes. */
const BULK_LOAD = `insert into app.bulk select ${COLUMNS.map(() => 'rand()')} from ${COLUMNS.map((name) => `${DIGITS} ${name}`)}`;

const refusedLogin: Cell = async (trial) => {
  const { cluster, primary } = trial;
  const asDba = (node: Machine, statement: string) =>
    node.exec(...cluster.database.client(), '-udba', '-e', statement);
  await cluster.query(primary, 'create user dba@localhost; grant all on *.* to dba@localhost');
  await asDba(primary, 'alter user root@localhost account lock');
  for (const node of trial.nodes) {
    await until('the lock', STEP_MS, () =>
      cluster.query(node, 'select 1').then(
        () => false,
        (error) => /locked/.test(error),
      ),
    );
    const sessions = await asDba(node, "select id from information_schema.processlist where user = 'root'");
    // A session may have ended by itself.
    for (const id of sessions.match(/\d+/g) ?? []) await asDba(node, `kill ${id}`).catch(() => undefined);
  }
  await pause(NOTICE_MS);
  await trial.judgeStatus(/denies access/);
  await asDba(primary, 'alter user root@localhost account unlock; drop user dba@localhost');
};

const blockedWrites: Cell = async (trial) => {
  const { stdin } = trial.primary.spawnInteractive(...trial.cluster.database.client());
  stdin?.write('flush tables with read lock;\n');
  await pause(LASTING_MS);
  await trial.judgeStatus(/global lock/);
  stdin?.end();
};

/** A bulk load is cancelled while nothing else commits. It is repeated with more rows until its rollback is long. */
const longRollback: Cell = async ({ cluster, primary, log }) => {
  const findLoad = () =>
    cluster.query(
      primary,
      "select id from information_schema.processlist where info like 'insert into app.bulk%'",
    );
  await cluster.query(
    primary,
    `create table app.bulk (${COLUMNS.map((name) => `${name} double, key (${name})`)})`,
  );
  cluster.stopWriters();
  for (let loadMs = FIRST_LOAD_MS, rollbackMs = 0; rollbackMs < LASTING_MS;) {
    const session = primary.spawnInteractive(...cluster.database.client(), '-e', BULK_LOAD);
    await pause(loadMs);
    await cluster.query(primary, `kill query ${await findLoad()}`);
    const startMs = performance.now();
    await until('the end of the rollback', 20 * loadMs, () => session.exitCode !== null);
    rollbackMs = performance.now() - startMs;
    log(`the rollback of a load of ${Math.round(loadMs)} ms took ${Math.round(rollbackMs)} ms`);
    loadMs *= Math.min(3, (1.3 * LASTING_MS) / rollbackMs);
  }
  await cluster.query(primary, 'drop table app.bulk');
};

/** @param backUp creates /srv/backup on the primary @param restore a script that turns it into the data directory */
function restoredBackup(
  backUp: (cluster: TestedCluster, primary: Machine) => Promise<unknown>,
  restore: string,
): Cell {
  return async (trial) => {
    const { cluster, primary } = trial;
    cluster.stopWriters();
    await backUp(cluster, primary);
    await cluster.query(primary, 'delete from app.written');
    trial.endPrimary();
    await trial.holdfast('resource stop db --wait 2min');
    for (const node of trial.nodes) {
      trial.stash(node, 'mysql');
      trial.stash(node, 'binlog');
      await node.exec('install', '-d', '-o', 'mysql', '/srv/binlog');
    }
    await primary.script(`${restore} && rm -r /srv/backup`);
    await trial.holdfast('configure delete replication-of-db');
    await trial.holdfast('resource start db --wait 0');
  };
}

/** @param settings more lines for my.cnf @param initialize a shell command that creates a database in `$0` */
function subjectOf(engine: Engine, settings: string, initialize: string): Omit<Subject, 'restoredBackup'> {
  const prepare: Engine['database']['prepare'] = async (cluster) => {
    await engine.database.prepare(cluster);
    for (const node of cluster.machines) {
      await node.exec('install', '-d', '-o', 'mysql', '/srv/binlog', '/srv/space');
      appendFileSync(join(node.disk, 'my.cnf'), `log_bin = /srv/binlog/binlog\n${settings}`);
    }
  };
  const server = `${engine.server} --defaults-file=/srv/my.cnf --user=mysql`;
  const client = `${engine.database.client().join(' ')} -S/run/mysqld/foreign.sock`;
  return {
    engine,
    createCluster: (clients) =>
      new TestedCluster(
        { ...engine, logDirectory: 'binlog', database: { ...engine.database, prepare } },
        clients,
      ),
    volumes: { data: 'mysql', log: 'binlog', tablespace: 'space' },
    tableFiles: 'mysql/app/written.ibd',
    coldTable: {
      create: async ({ cluster, primary, nodes }) => {
        await cluster.query(
          primary,
          "create table app.cold (one int primary key) data directory '/srv/space'; insert into app.cold values (1)",
        );
        for (const node of nodes)
          await until('the table on the disk', STEP_MS, () =>
            cluster.query(node, 'flush local tables app.cold; select * from app.cold'),
          );
      },
      read: 'select one from app.cold',
      files: 'space/app/cold.ibd',
      drop: ['drop table app.cold'],
      isRequired: ({ disk }) =>
        readFileSync(join(disk, 'mysql/holdfast-volumes'), 'utf8').includes('/srv/space'),
    },
    createForeign: `set -e; install -d -o mysql "$0"; ${initialize} > /srv/foreign.log 2>&1
${server} --datadir="$0" --log-bin=binlog --skip-networking --socket=/run/mysqld/foreign.sock >> /srv/foreign.log 2>&1 &
until ${client} -e 'select 1' 2> /dev/null; do kill -0 $!; sleep 1; done
${client} -e 'create database app; create table app.written (value int primary key); insert into app.written values (-1); shutdown'
wait`,
    rebuild: (trial, { name }) => trial.holdfast(`db reinit ${name} --wait ${3 * STEP_MS}ms`),
    serverCommand: `install -d -o mysql /run/mysqld; exec ${server} --datadir=/srv/mysql --socket=${SOCKET}`,
    stopSignal: 'TERM',
    slowStart: slowStart('a replica', holdServerProgram),
    refusedLogin,
    blockedWrites,
    longRollback,
  };
}

export const mariadb: Subject = {
  ...subjectOf(
    mariadbEngine,
    '',
    'mariadb-install-db --no-defaults --user=mysql --datadir="$0" --innodb-log-file-size=8M',
  ),
  restoredBackup: restoredBackup(
    (_cluster, primary) =>
      primary.script(`mariadb-backup --no-defaults --backup -uroot -S${SOCKET} --target-dir=/srv/backup &&
        mariadb-backup --no-defaults --prepare --target-dir=/srv/backup`),
    'mariadb-backup --no-defaults --copy-back --target-dir=/srv/backup --datadir=/srv/mysql && chown -R mysql: /srv/mysql',
  ),
};

export const mysql: Subject = {
  ...subjectOf(
    mysqlEngine,
    'innodb_directories = /srv/space\ngtid_mode = ON\nenforce_gtid_consistency = ON\n',
    `${mysqlEngine.server} --no-defaults --initialize-insecure --user=mysql --datadir="$0" --innodb-redo-log-capacity=8M`,
  ),
  restoredBackup: restoredBackup(async (cluster, primary) => {
    await primary.exec('install', '-d', '-o', 'mysql', '/srv/backup');
    await cluster.query(primary, "clone local data directory '/srv/backup/night'");
  }, 'cp -a /srv/backup/night /srv/mysql'),
};
