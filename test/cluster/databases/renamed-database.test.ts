// @module-tag soak

import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { holdfastPostgres } from './fixtures/holdfast-postgres.ts';
import { PROGRAMS } from './fixtures/postgres.ts';

/** How long to watch for a wrong promotion. Without a record the agent would promote after 20 s. Milliseconds. */
const WATCH_MS = 35_000;

const reason =
  namespacesSkipReason() ?? (existsSync(`${PROGRAMS}/postgres`) ? undefined : 'PostgreSQL is not installed');
if (reason) console.warn(`a renamed database: skipped, ${reason}`);

describe.skipIf(reason)('a renamed PostgreSQL database', () => {
  const databases = new DatabaseCluster(holdfastPostgres);
  const { cluster } = databases;
  beforeAll(() => databases.open());
  afterAll(() => databases.close());

  test('waits for the only node that has the newest commits', async () => {
    const primary = cluster.machine(await databases.ready());
    const replicas = cluster.machines.filter((each) => each !== primary).map(({ name }) => name);
    const sql = (statement: string) =>
      primary
        .exec('timeout', '30', ...holdfastPostgres.client(), '-c', statement)
        .then((text) => text.trim());
    const promoted = async () => {
      const { resources } = await cluster.status();
      return resources.flatMap(({ copies = [] }) => copies).find(({ role }) => role === 'Promoted')?.node;
    };
    await primary.holdfast('resource param pg set synchronous on');
    for (const name of replicas) await primary.holdfast(`node standby ${name} --yes`);
    await until('the stop of the replicas', 60_000, async () => (await databases.roles()).size === 1);
    await sql('create table newest as select 42');
    await primary.holdfast('resource stop pgs --yes', 120_000);
    await until('the stop', 60_000, async () => (await databases.roles()).size === 0);
    await primary.holdfast(`node standby ${primary.name} --yes`);
    await primary.holdfast('configure rename pg orders');
    for (const name of replicas) await primary.holdfast(`node online ${name} --yes`);
    await primary.holdfast('resource meta pgs set target-role Started');
    for (const endMs = Date.now() + WATCH_MS; Date.now() < endMs; await pause(1000))
      expect(await promoted()).toBeUndefined();
    await primary.holdfast(`node online ${primary.name} --yes`);
    await until('the promotion', 120_000, async () => (await promoted()) !== undefined);
    await until('the newest commit', 60_000, async () => (await sql('select * from newest')) === '42');
  });
});
