// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { scaled, until } from '../../harness/timing.ts';
import { DatabaseCluster } from './fixtures/database-cluster.ts';
import { AGENTS } from './fixtures/durability-suite.ts';
import { redis } from './fixtures/redis.ts';

const missing = ['/usr/bin/redis-server', `${AGENTS}/redis`].find((path) => !existsSync(path));
const reason = namespacesSkipReason() ?? (missing && `${missing} is not installed`);
if (reason) console.warn(`Redis after a failure of all machines: skipped, ${reason}`);

describe.skipIf(reason)('Redis after a failure of all nodes', () => {
  const databases = new DatabaseCluster(redis);
  const { cluster } = databases;

  beforeAll(() => databases.open());
  afterAll(() => databases.close());
  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  test('waits for the last primary, and promotes no instance that was down before the failure', async () => {
    const last = await databases.ready();
    const others = cluster.machines.filter(({ name }) => name !== last);
    // A command may time out on a busy host. These commands are idempotent, so they are retried.
    const runWithRetry = (machine: Machine, command: string) =>
      until(command, 90_000, () => machine.holdfast(`${command} ${machine.name}`));
    for (const machine of others) await runWithRetry(machine, 'node standby');
    await until('the end of the other instances', 90_000, async () => {
      const running = [...(await databases.roles())].filter(([, role]) => role !== 'Stopped');
      return running.length === 1;
    });
    await until('a write', 60_000, async () => /^[01]\n/.test(await databases.queryPrimary('sadd kept 7')));
    await Promise.all(cluster.machines.map((machine) => cluster.powerOff(machine)));
    // The last primary's node boots later, because the cluster fences it first.
    await Promise.all(others.map((machine) => cluster.boot(machine)));
    for (const machine of others) await runWithRetry(machine, 'node online');
    await databases.ready();
    // Poll, because the agent closes client connections whenever an instance gets a new primary.
    await expect.poll(() => databases.queryPrimary('smembers kept'), { timeout: scaled(20_000) }).toBe('7\n');
  });
});
