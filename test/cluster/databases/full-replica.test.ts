// @module-tag soak

import { existsSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { ENGINES } from './random/engines.ts';
import { TestedCluster } from './random/tested-cluster.ts';

describe.each(ENGINES)('$name with a replica that has no disk space', (engine) => {
  const reason =
    namespacesSkipReason() ?? (existsSync(engine.server) ? undefined : `${engine.name} is not installed`);
  if (reason) console.warn(`a full replica of ${engine.name}: skipped, ${reason}`);

  test.skipIf(reason)('fails over to the other once the primary is safe to lose', async () => {
    const database = new TestedCluster(engine);
    const { cluster } = database;
    onTestFinished(() => {
      database.stopClients();
      return database.close();
    });
    await database.open(SHIPPED_TIMING);
    const primary = await database.awaitHealthy();
    const full = cluster.machines.findLast((each) => each !== primary)!;
    await cluster.fillDisk(full, 0);
    await until('a primary that is safe to lose beside the full disk', 60_000, async () => {
      const { copies, safeToLose } = await database.databaseStatus([primary]);
      // A server that needs a new file for its log ends, and cannot start again.
      const isNoticed = copies.every(
        ({ node, role, trouble }) => node !== full.name || role === 'stopped' || trouble !== undefined,
      );
      if (isNoticed && safeToLose.includes(primary.name)) return true;
      throw new Error(await primary.holdfast('db status'));
    });
    await cluster.losePower(primary);
    await database.awaitCommit(60_000);
    const count = database.commits.length;
    expect(database.missingFrom(await database.queryPrimary(`${engine.readValues};`), count)).toEqual([]);
  });
});
