import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { LinkCapture } from '../../harness/namespaces/link-capture.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { PROGRAMS } from '../databases/fixtures/postgres.ts';
import { type Engine, mariadb, mysql, postgres } from '../databases/random/engines.ts';
import { MongodbCluster, mongodb } from '../databases/random/mongodb-cluster.ts';
import { RECOVERY_MS, TestedCluster } from '../databases/random/tested-cluster.ts';
import { restartWith } from '../upgrade/mixed-suite.ts';
import { buildReleased, LAST_RELEASE } from '../upgrade/released-version.ts';

const PREFIX = 'Planted';
const PASSWORD = `${PREFIX}Password`;

/** What differs between the databases. */
interface Subject {
  readonly engine: Engine;
  /** Stores a word, and returns it from a replica. */
  readonly store: (word: string) => string;
  readonly read: (word: string) => string;
  /** Matches the answer of a replica that verifies its source. */
  readonly verification: { readonly statement: string; readonly answer: RegExp };
  /** Logs in as the replication user, through the virtual IP. */
  readonly logIn?: readonly [string, ...string[]];
  /** Whether 0.13.0 replicates in clear text. */
  readonly wasClear: boolean;
}

export const managedPostgres: Engine = {
  ...postgres,
  database: {
    ...postgres.database,
    configuration: postgres.database.configuration.replace(
      'params',
      `params replication_user=replicator replication_password=${PASSWORD} hba="host all writer all trust; host all all all scram-sha-256"`,
    ),
    prepare: async (cluster) => {
      await postgres.database.prepare(cluster);
      // The agent writes .pgpass into the home directory, which the hosts would share.
      for (const each of cluster.machines)
        await each.script('install -d -o postgres /srv/home && mount --bind /srv/home ~postgres');
    },
    client: (address) =>
      address === undefined
        ? [
            'setpriv',
            '--reuid=postgres',
            '--regid=postgres',
            '--clear-groups',
            'env',
            '-C',
            '/',
            ...postgres.database.client(),
          ]
        : postgres.database.client(address),
  },
};

function ofMysqlFamily(engine: Engine, wasClear: boolean): Subject {
  const configuration = engine.database.configuration.replace('=replicates', `=${PASSWORD}`);
  const [client] = engine.database.client();
  return {
    engine: { ...engine, database: { ...engine.database, configuration } },
    store: (word) =>
      `create table app.${word} (a varchar(99) primary key); insert into app.${word} values ('${word}')`,
    read: (word) => `select a from app.${word}`,
    verification: {
      statement: 'show replica status',
      answer: /\tYes\t\S+holdfast-peers\.pem\t.*\t\d+\tYes\t/,
    },
    logIn: [client, '--no-defaults', `-h${VIRTUAL_IP}`, '-uholdfast', `-p${PASSWORD}`, '-e', 'select 1'],
    wasClear,
  };
}

export const SUBJECTS = {
  postgres: {
    engine: managedPostgres,
    store: (word) => `create table ${word} as select '${word}' as a`,
    read: (word) => `select a from ${word}`,
    verification: {
      statement: 'select conninfo from pg_stat_wal_receiver',
      answer: /^(?=.*channel_binding='?require).*sslmode='?require/,
    },
    logIn: [
      `${PROGRAMS}/psql`,
      '-wc',
      'select 1',
      `host=${VIRTUAL_IP} dbname=postgres user=replicator password=${PASSWORD}`,
    ],
    wasClear: true,
  },
  mariadb: ofMysqlFamily(mariadb, true),
  mysql: ofMysqlFamily(mysql, false),
  mongodb: {
    engine: mongodb,
    store: (word) => JSON.stringify({ $db: 'app', insert: 'words', documents: [{ _id: word }] }),
    read: () => '{"$db": "app", "distinct": "words", "key": "_id"}',
    verification: { statement: '{"getParameter": 1, "tlsMode": 1}', answer: /preferTLS/ },
    wasClear: true,
  },
} satisfies Record<string, Subject>;

/** Returns a command that writes a key and its self-signed certificate into one file. */
function makeCertificate(kind: string, path: string, owner: string): string {
  return `openssl req -x509 -newkey ${kind} -nodes -subj /CN=db -keyout - > ${path} 2> /dev/null; chown ${owner} ${path}; chmod 600 ${path}`;
}

/** Tests the replication of a new database, or of one that begins under the last release. */
export function testEncryptedReplication(subject: Subject, begin: 'new' | 'upgraded'): void {
  const { engine, store, read, verification, logIn, wasClear } = subject;
  const reason =
    namespacesSkipReason() ?? (existsSync(engine.server) ? undefined : `${engine.name} is not installed`);

  describe.skipIf(reason)(`the replication of ${engine.name}, ${begin}`, () => {
    const databases = engine === mongodb ? new MongodbCluster(40) : new TestedCluster(engine);
    const { cluster } = databases;
    const replicasOf = (primary: Machine) => cluster.machines.filter((each) => each !== primary);
    let capture: LinkCapture;

    /** Stores a word on the primary, and waits until it has reached both replicas. */
    async function replicate(word: string): Promise<Machine> {
      const primary = await databases.awaitHealthy();
      await databases.query(primary, store(word));
      for (const replica of replicasOf(primary))
        await until(word, 60_000, async () => (await databases.query(replica, read(word))).includes(word));
      return primary;
    }

    async function expectAllCommits(): Promise<void> {
      await databases.awaitHealthy();
      for (const node of cluster.machines)
        expect(
          databases.missingFrom(await databases.query(node, engine.readValues), databases.replicatedCommits),
        ).toEqual([]);
    }

    beforeAll(async () => {
      await databases.open({}, begin === 'new' ? ROOT : buildReleased(LAST_RELEASE));
      capture = await LinkCapture.start(cluster.machines, PREFIX);
    });

    afterAll(() => {
      capture?.stop();
      databases.stopClients();
      return databases.close();
    });

    afterEach(async ({ task }) => {
      if (task.result?.state === 'fail')
        console.error(cluster.logs(20), await cluster.machine('m1').holdfast('db status').catch(String));
    });

    if (begin === 'upgraded')
      test('changes over in a rolling upgrade, without losing a replica or a commit', async () => {
        await replicate(`${PREFIX}Before`);
        expect((await capture.take()).some((each) => each.startsWith(`${PREFIX}Before`))).toBe(wasClear);
        for (const node of cluster.machines) {
          await restartWith(node, ROOT);
          await databases.awaitHealthy();
        }
        await expectAllCommits();
        expect([(await cluster.status()).failures, databases.removeSetAside()]).toEqual([[], 0]);
      });

    test('is encrypted, and each replica verifies its source', async () => {
      for (const replica of replicasOf(await databases.awaitHealthy()))
        await until('the verification', 60_000, async () => {
          expect(await databases.query(replica, verification.statement)).toMatch(verification.answer);
          return true;
        });
      if (begin === 'upgraded') await capture.take();
      await replicate(`${PREFIX}Row`);
      expect(await capture.take()).toEqual([]);
    });

    test('is open only to the nodes, and no server inherits a password', async () => {
      const primary = await databases.awaitHealthy();
      const pid = await databases.serverPid(primary.name);
      expect(await primary.exec('cat', `/proc/${pid}/environ`)).not.toContain('OCF_RESKEY');
      if (!logIn) return;
      await expect(cluster.network.run(...logIn)).rejects.toThrow(/pg_hba.conf rejects|account is locked/i);
    });

    if (begin === 'new' && engine === managedPostgres)
      test.each([
        ['an RSA', 'rsa:2048', 'require'],
        ['an Ed25519', 'ed25519', 'disable'],
      ])('uses %s certificate of the DBA, beside an unrelated root.crt', async (_, kind, binding) => {
        for (const node of cluster.machines)
          await node.script(
            `${makeCertificate(kind, `/srv/pg/${binding}.pem`, 'postgres')}; mkdir -p /srv/home/.postgresql
            ${makeCertificate('rsa:2048', '/srv/home/.postgresql/root.crt', 'postgres')}`,
          );
        const primary = await databases.awaitHealthy();
        const settings = ['cert', 'key'].map((each) => `--set ssl_${each}_file=/srv/pg/${binding}.pem`);
        await databases.command(primary, `db settings pg ${settings.join(' ')}`);
        await until('the certificate', 60_000, async () =>
          (await databases.query(primary, 'show ssl_cert_file')).includes(binding),
        );
        await databases.query(primary, 'select pg_terminate_backend(pid) from pg_stat_replication');
        await replicate(`${PREFIX}With${binding}`);
        for (const replica of replicasOf(primary))
          expect(await databases.query(replica, 'show primary_conninfo')).toContain(
            `channel_binding='${binding}'`,
          );
        expect(await capture.take()).toEqual([]);
      });

    if (begin === 'new' && engine.dataDirectory === 'mysql')
      test('refuses a source with another certificate than its node has published', async () => {
        const primary = await databases.awaitHealthy();
        const [replica] = replicasOf(primary) as [Machine];
        const file = '/srv/mysql/holdfast-server.pem';
        const load = () =>
          databases.query(
            primary,
            engine.name === 'MySQL' ? 'set sql_log_bin = 0; alter instance reload tls' : 'flush local ssl',
          );
        const name = `-addext subjectAltName=IP:${addressOf('link0', cluster.machines.indexOf(primary) + 1)}`;
        await primary.script(
          `cp -p ${file} /srv/kept.pem; ${makeCertificate(`rsa:2048 ${name}`, file, 'mysql')}`,
        );
        await load();
        await databases.query(replica, 'stop replica io_thread; start replica io_thread');
        await until('the refusal', 60_000, async () =>
          /\t2026\t.*SSL/.test(await databases.query(replica, 'show replica status')),
        );
        await primary.script(`cp -p /srv/kept.pem ${file}`);
        await load();
        await expectAllCommits();
      });

    if (begin === 'new')
      test('stays encrypted while a replaced host copies the data, and after a failover', async () => {
        const [replica] = replicasOf(await databases.awaitHealthy()) as [Machine];
        await databases.takeAway([replica]);
        databases.eraseData(replica);
        await databases.bringBack([replica]);
        const primary = await databases.awaitHealthy();
        await databases.killServer(primary.name);
        await databases.awaitCommit(RECOVERY_MS);
        await replicate(`${PREFIX}Later`);
        await expectAllCommits();
        expect(await capture.take()).toEqual([]);
      });
  });
}
