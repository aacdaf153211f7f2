// @module-tag soak
// @module-tag exclusive
// It builds a release.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';
import { CAN_RUN, HardStoreCluster } from './hard-store-cluster.ts';
import { buildReleased, hasReleased } from './released-version.ts';

/** The commit of 0.10.0, whose feature level is below the floor. */
const OLD_RELEASE = 'ae9eb69';

test.runIf(CAN_RUN && hasReleased(OLD_RELEASE))(
  'a daemon that meets a running cluster below the floor exits, and the old version runs on its store again',
  async () => {
    const old = buildReleased(OLD_RELEASE);
    const cluster = await HardStoreCluster.powerOn('hard-0.10.0', ['n1', 'n2', 'n3']);
    const n3 = cluster.machine('n3');
    const dbOnN3 = () =>
      until('db on n3', 60_000, async () => (await cluster.stateFiles()).includes('n3:Dummy-db.state'));
    for (const machine of cluster.machines) machine.startDaemon(old);
    await dbOnN3();
    await n3.signalDaemon('TERM');
    await until('the exit of the old daemon', 60_000, () => !n3.daemonRuns());

    n3.startDaemon(ROOT, [], ['sh', '-c', '"$@"; echo $? > /srv/exit-code', 'sh']);
    const exitCode = () => readFileSync(join(n3.disk, 'exit-code'), 'utf8').trim() || undefined;
    expect(await until('the exit of the new daemon', 60_000, exitCode)).toBe('65');
    expect(readFileSync(n3.logFile, 'utf8')).toContain('CLUSTER_TOO_OLD');
    expect((await cluster.stateFiles()).filter((file) => file.startsWith('n3:'))).toEqual([]);
    await cluster.awaitRunning(['app', 'db']);

    n3.startDaemon(old);
    await dbOnN3();
    expect(await n3.holdfast('configure show')).toBe(cluster.recordedConfiguration);
  },
);
