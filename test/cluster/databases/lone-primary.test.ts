// @module-tag soak

import { existsSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { run } from '../../harness/run-command.ts';
import { pause, until } from '../../harness/timing.ts';
import { ENGINES } from './random/engines.ts';
import { RECOVERY_MS, TestedCluster } from './random/tested-cluster.ts';

describe.each(ENGINES)('a $name primary that has committed without replicas', (engine) => {
  const reason =
    namespacesSkipReason() ?? (existsSync(engine.server) ? undefined : `${engine.name} is not installed`);
  if (reason) console.warn(`a lone ${engine.name} primary: skipped, ${reason}`);

  test.skipIf(reason)('is not promoted with an earlier snapshot, but is with its own data', async () => {
    const cluster = new TestedCluster(engine);
    const { cluster: namespaceCluster } = cluster;
    onTestFinished(() => {
      cluster.stopClients();
      return cluster.close();
    });
    await cluster.open();
    const primary = await cluster.awaitHealthy();
    const replicas = namespaceCluster.machines
      .flatMap((each) => (each === primary ? [] : each.name))
      .join(' ');
    const data = join(primary.disk, engine.dataDirectory);
    const [snapshot, volume] = [join(primary.disk, 'snapshot'), join(primary.disk, 'volume')];
    const signal = (name: string) => primary.exec('pkill', `-${name}`, '-x', basename(engine.server));
    await signal('STOP');
    await run('cp', ['-aT', data, snapshot]).finally(() => signal('CONT'));

    await cluster.command(primary, `resource param ${engine.database.resource} set synchronous on`);
    await cluster.command(primary, `node standby ${replicas} --wait 120`);
    await cluster.awaitCommit(RECOVERY_MS);
    // The primary's next monitor ends within this time.
    await pause(5000);
    await namespaceCluster.losePower(primary);
    renameSync(data, volume);
    renameSync(snapshot, data);
    await namespaceCluster.restorePower(primary);
    await until('the refusal', 60_000, async () => {
      const status = await primary.holdfast('db status || true');
      expect(status, status).toContain(`the data on ${primary.name} is behind`);
      return true;
    });
    expect(await cluster.promoted()).toBeUndefined();

    await namespaceCluster.losePower(primary);
    rmSync(data, { recursive: true });
    renameSync(volume, data);
    await namespaceCluster.restorePower(primary);
    await cluster.awaitCommit(RECOVERY_MS);
    await cluster.command(primary, `node online ${replicas}`);
    await cluster.awaitHealthy();
    const count = cluster.replicatedCommits;
    for (const node of namespaceCluster.machines)
      expect(cluster.missingFrom(await cluster.query(node, engine.readValues), count)).toEqual([]);
    expect(cluster.removeSetAside()).toBe(0);
  });
});
