// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { pause, until } from '../../harness/timing.ts';
import { type AcknowledgedWrite, DatabaseCluster } from './fixtures/database-cluster.ts';
import { ENGINES, postgres } from './random/engines.ts';
import { RECOVERY_MS, TestedCluster } from './random/tested-cluster.ts';

/** Several monitors, and more than the time after which a silent server counts as hung. */
const ABSENCE_MS = 25_000;

describe.each(ENGINES)('a $name primary at the defaults that loses all replicas', (engine) => {
  const reason =
    namespacesSkipReason() ?? (existsSync(engine.server) ? undefined : `${engine.name} is not installed`);
  if (reason) console.warn(`waiting commits of ${engine.name}: skipped, ${reason}`);
  const check = test.skipIf(reason);
  const cluster = new TestedCluster(engine);
  const id = engine.database.resource;
  let primary: Machine;
  let replicas: Machine[];

  beforeAll(async () => {
    if (!reason) await cluster.open();
  });

  afterAll(() => {
    cluster.stopClients();
    return reason ? undefined : cluster.close();
  });

  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail') return;
    console.error(cluster.cluster.logs(40), await cluster.command(primary, 'db status').catch(String));
  });

  /** Returns the number of acknowledged commits once no replica is left. */
  async function removeReplicas(): Promise<number> {
    primary = await cluster.awaitHealthy();
    replicas = cluster.cluster.machines.filter((each) => each !== primary);
    await cluster.takeAway(replicas);
    return cluster.commits.length;
  }

  async function expectCommitsOnAllNodes(): Promise<void> {
    await cluster.awaitHealthy();
    const count = cluster.replicatedCommits;
    for (const node of cluster.cluster.machines)
      expect(cluster.missingFrom(await cluster.query(node, engine.readValues), count)).toEqual([]);
  }

  /** Brings the replicas back to the same server process, which has acknowledged nothing in their absence. */
  async function expectRecoveryInPlace(count: number, pid: string): Promise<void> {
    expect(cluster.commits.length).toBe(count);
    await cluster.bringBack(replicas);
    await cluster.awaitCommit(RECOVERY_MS / 2);
    expect(await cluster.serverPid(primary.name)).toBe(pid);
    expect((await cluster.cluster.status()).failures).toEqual([]);
  }

  check('acknowledges nothing, until the command that the status names is run', async () => {
    const count = await removeReplicas();
    await pause(10_000);
    expect(cluster.commits.length).toBe(count);
    const words = `resource param ${id} set synchronous on`;
    for (const command of ['status', 'db status'])
      expect(await primary.holdfast(`${command} || true`)).toContain(`holdfast ${words}`);
    await cluster.command(primary, words);
    await cluster.awaitCommit(30_000);
    await cluster.bringBack(replicas);
    await cluster.command(primary, `resource param ${id} delete synchronous`);
    await expectCommitsOnAllNodes();
  });

  check('keeps running through a change of an account', async () => {
    primary = await cluster.awaitHealthy();
    // A commit that waits first would hold up the statement before it takes its locks.
    cluster.stopWriters();
    replicas = cluster.cluster.machines.filter((each) => each !== primary);
    await cluster.takeAway(replicas);
    const pid = await cluster.serverPid(primary.name);
    const creation = cluster.query(primary, 'create user clerk').then(
      () => 'acknowledged',
      () => 'not acknowledged',
    );
    await pause(1000);
    const count = cluster.commits.length;
    cluster.startWriters();
    await pause(ABSENCE_MS);
    expect(await creation).toBe('not acknowledged');
    expect(await cluster.queryAsClient(primary, 'select count(*) >= 0 from written')).toMatch(/^[1t]/);
    await expectRecoveryInPlace(count, pid);
    await expectCommitsOnAllNodes();
  });

  check('admits a replica although waiting commits have used up its connections', async () => {
    const limit = 30;
    if (engine !== postgres)
      await cluster.query(await cluster.awaitHealthy(), `set global max_connections = ${limit}`);
    const count = await removeReplicas();
    const pid = await cluster.serverPid(primary.name);
    // These clients give up and return quickly, as those of a web server do.
    const impatient = Array.from({ length: 8 }, () => cluster.startWriter(cluster.commits, 40, 400));
    const stop = () => impatient.map((each) => each.stop());
    onTestFinished(() => void stop());
    await until('a refused client', 60_000, () =>
      cluster.queryAsClient(primary, 'select 1').then(
        () => false,
        (error) => /too many|connection slots/i.test(String(error)),
      ),
    );
    // This takes the last connection, which the server reserves for an administrator, away from the agent.
    const occupy = () => cluster.query(primary, 'select sleep(600)').catch(String);
    if (engine !== postgres)
      await until('a refused agent', 60_000, async () => {
        void occupy();
        return (await cluster.command(primary, 'db status')).includes('reserved for administrators');
      });
    await expectRecoveryInPlace(count, pid);
    stop();
    if (engine !== postgres) await cluster.query(primary, 'set global max_connections = 151');
    await expectCommitsOnAllNodes();
  });

  check('builds new replicas while commits wait', async () => {
    const count = await removeReplicas();
    const pid = await cluster.serverPid(primary.name);
    for (const replica of replicas) cluster.eraseData(replica);
    await expectRecoveryInPlace(count, pid);
    await expectCommitsOnAllNodes();
  });
});

describe.each(ENGINES)('a new $name database at the defaults', ({ name, server, database, schema }) => {
  const reason = namespacesSkipReason() ?? (existsSync(server) ? undefined : `${name} is not installed`);

  test.skipIf(reason)('accepts writes on its one copy, and says so until a replica follows', async () => {
    const databases = new DatabaseCluster({
      ...database,
      // The cluster has a second link, but replication has not.
      prepare: async (cluster) => {
        await database.prepare(cluster);
        for (const each of cluster.machines) await cluster.network.cut(each, ['link0']);
      },
    });
    const { cluster } = databases;
    onTestFinished(() => databases.close());
    await databases.open();
    const primary = cluster.machine(await until('a primary', RECOVERY_MS, () => databases.promoted()));
    expect(await database.hasPromotableReplica(cluster, primary.name)).toBe(false);
    const script = 'printf "%s;\\n" "$0" | "$@"';
    await primary.exec('sh', '-c', script, schema, ...database.client());
    await until('the table', RECOVERY_MS, () => databases.queryPrimary(database.readAll).then(() => true));
    const writes: AcknowledgedWrite[] = [];
    const writer = databases.startWriter(writes);
    onTestFinished(() => writer.stop());
    await until('writes', 30_000, () => writes.length > 100);
    const statuses = () =>
      primary.holdfast('status || true').then(async (text) => [text, await primary.holdfast('db status')]);
    for (const text of await statuses()) expect(text).toContain('one copy');
    for (const each of cluster.machines) await cluster.network.heal(each, ['link0']);
    await databases.ready();
    await until(
      'a status without the warning',
      60_000,
      async () => !(await statuses()).join().includes('one copy'),
    );
  });
});
