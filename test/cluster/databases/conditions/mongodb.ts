import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../../harness/run-command.ts';
import { pause } from '../../../harness/timing.ts';
import { NOTICE_MS } from '../random/faults.ts';
import { mongodb as engine, LOCK, MongodbCluster, UNLOCK } from '../random/mongodb-cluster.ts';
import { holdServerProgram, slowStart } from './boot-cells.ts';
import { LASTING_MS, type Subject } from './subject.ts';
import type { Cell } from './trial.ts';

const WRITE_PAUSE_MS = 40;
const SERVER = `setpriv --reuid nobody --regid nogroup --clear-groups ${engine.server} --config /srv/mongod.conf`;
const MAJORITY = { writeConcern: { w: 'majority' } };

/** The key is replaced in the files, and the running servers keep the old one. */
const refusedLogin: Cell = async (trial) => {
  const files = trial.nodes.map(({ disk }) => join(disk, 'key'));
  const key = readFileSync(files[0]!);
  const other = randomBytes(96).toString('base64');
  for (const file of files) writeFileSync(file, other);
  await pause(NOTICE_MS);
  await trial.judgeStatus(/Authentication failed/);
  for (const file of files) writeFileSync(file, key);
};

const blockedWrites: Cell = async (trial) => {
  await trial.cluster.query(trial.primary, LOCK);
  await pause(LASTING_MS);
  await trial.judgeStatus();
  await trial.cluster.query(trial.primary, UNLOCK);
};

const restoredBackup: Cell = async (trial) => {
  const { cluster, primary } = trial;
  const backup = join(cluster.cluster.directory, 'backup');
  cluster.stopWriters();
  await cluster.query(primary, LOCK);
  await run('cp', ['-aT', join(primary.disk, 'mongo'), backup]);
  await cluster.query(primary, UNLOCK);
  await cluster.queryPrimary(
    JSON.stringify({ $db: 'app', delete: 'values', deletes: [{ q: {}, limit: 0 }], ...MAJORITY }),
  );
  trial.endPrimary();
  await trial.holdfast('resource stop mongo --wait 3min');
  for (const node of trial.nodes) {
    trial.stash(node, 'mongo');
    await run('cp', ['-aT', backup, join(node.disk, 'mongo')]);
  }
  await run('rm', ['-r', backup]);
  await trial.holdfast('resource start mongo --wait 0');
};

export const mongodb: Subject = {
  engine,
  createCluster: (clients) => new MongodbCluster(clients?.pauseMs ?? WRITE_PAUSE_MS),
  // With directoryPerDB, a database can have a volume of its own.
  volumes: { data: 'mongo', log: 'mongo/journal', tablespace: 'mongo/cold' },
  tableFiles: 'mongo/app/collection-*.wt',
  coldTable: {
    create: async ({ cluster, nodes }) => {
      await cluster.queryPrimary(
        JSON.stringify({ $db: 'cold', insert: 'cold', documents: [{ _id: 1 }], writeConcern: { w: 3 } }),
      );
      for (const node of nodes) await cluster.query(node, '{"fsync": 1}');
    },
    read: '{"$db": "cold", "distinct": "cold", "key": "_id"}',
    files: 'mongo/cold/collection-*.wt',
    drop: ['{"$db": "cold", "dropDatabase": 1}'],
  },
  // The only member of another replica set with the default name.
  createForeign: `set -e; install -d -o nobody "$0"
${SERVER} --dbpath "$0" --port 27018 --replSet rs0 > /srv/foreign.log &
cd ${import.meta.dirname}
${process.execPath} --input-type=module -e "
  const { MongoClient } = await import('mongodb');
  const client = new MongoClient('mongodb://127.0.0.1:27018/?directConnection=true&serverSelectionTimeoutMS=90000');
  await client.db('admin').command({ replSetInitiate: {} });
  while (!(await client.db('admin').command({ hello: 1 })).isWritablePrimary) await new Promise((go) => setTimeout(go, 300));
  await client.db('app').collection('values').insertOne({ _id: -1 });
  await client.close();"
kill $!; wait`,
  rebuild: async (trial, node) => {
    await trial.holdfast(`node standby ${node.name} --wait 2min`);
    trial.stash(node, 'mongo');
    await trial.holdfast(`node online ${node.name} --wait 0`);
  },
  serverCommand: `exec ${SERVER} --dbpath /srv/mongo --replSet rs0 --keyFile /srv/key --bind_ip 0.0.0.0`,
  stopSignal: 'TERM',
  // The members of an ordered clone start one after the other.
  slowStart: slowStart('all nodes', holdServerProgram),
  refusedLogin,
  blockedWrites,
  longRollback: 'The changes of an open transaction are only in the cache, and an abort discards them there.',
  restoredBackup,
};
