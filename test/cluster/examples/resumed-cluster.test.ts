// @module-tag soak

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type DevCluster, startDevCluster } from '../../../packages/programs/lab/src/dev-cluster.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { OWN_PORT } from '../../harness/loopback/loopback-addresses.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

test('a stopped development cluster resumes with its configuration changes', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-resumed-'));
  const options = {
    root: ROOT,
    directory,
    httpPort: OWN_PORT,
    example: join(ROOT, 'examples/first-cluster'),
  };
  const running = (cluster: DevCluster, id: string): Promise<true> =>
    until(`${id} to run`, 60_000, async () => {
      const { resources } = await clientOf(cluster.record.members[0]!).status();
      return resources.some((each) => each.id === id && each.role === 'Started') || undefined;
    });
  let cluster: DevCluster | undefined;
  try {
    cluster = await startDevCluster(options);
    expect(cluster.resumed).toBeNull();
    const mine = 'primitive mine ocf:holdfast:service params command="exec sleep 1000"\n';
    await loadConfiguration(clientOf(cluster.record.members[0]!), mine, 'test');
    await running(cluster, 'mine');
    await cluster.stop();
    await expect(startDevCluster({ ...options, resume: true, nodes: 5 })).rejects.toThrow(
      /has 3 nodes, not 5/,
    );
    cluster = await startDevCluster({ ...options, resume: true });
    expect(cluster.resumed).toEqual({ isExampleOld: false });
    await running(cluster, 'mine');
    await running(cluster, 'web');
  } finally {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
  }
});
