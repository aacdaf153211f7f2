// @module-tag soak

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`a crash of all daemons: skipped, ${reason}`);

describe.skipIf(reason)('a crash of all daemons', () => {
  const cluster = new NamespaceCluster();
  beforeAll(() => cluster.open(3));
  afterAll(() => cluster.close());

  test('is an outage of only those resources that had to be started again', async () => {
    const { machines } = cluster;
    await cluster.configure(`${baseConfiguration(cluster)}
primitive job ocf:heartbeat:Dummy params state=/srv/job.state`);
    for (const id of ['vip', 'job']) await until(`the start of ${id}`, 60_000, () => cluster.holderOf(id));
    await until('the record of the running resources', 60_000, () =>
      machines.every(({ options }) => {
        const record = readFileSync(join(options.directory, 'state/history/running.json'), 'utf8');
        return JSON.parse(record).resources.length === 2;
      }),
    );

    await Promise.all(machines.map((machine) => machine.signalDaemon('KILL')));
    for (const machine of machines) await machine.exec('rm', '-f', '/srv/job.state');
    for (const machine of machines) machine.startDaemon();
    const stopped = await until('the report', 90_000, async () =>
      /which stopped (\w+(?:, \w+)*)/.exec(await cluster.machine('m1').holdfast('history'))?.at(1),
    );
    expect(stopped).toBe('job');
  });
});
