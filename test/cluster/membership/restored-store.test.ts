// @module-tag system

import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DevNode } from '../../../packages/libraries/admin/src/dev-cluster/dev-layout.ts';
import { clientOf, killNode } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { pause, scaled, until } from '../../harness/timing.ts';

describe('a node whose store is restored from a backup (rule 16)', () => {
  let cluster: LoopbackCluster;
  let n1: DevNode;
  let n3: DevNode;

  beforeAll(async () => {
    // The test restarts the daemon itself, after it has replaced the files.
    cluster = await startLoopbackCluster({ restartDelayMs: 3_600_000 });
    n1 = cluster.record.members[0]!;
    n3 = cluster.record.members[2]!;
  });
  afterAll(() => cluster?.close());

  const isUp = () => cluster.supervisor.pidOf('n3') !== undefined;
  const state = () => join(n3.directory, 'state');
  const backup = () => join(n3.directory, 'backup');
  const fatalErrors = () =>
    readFileSync(n3.logFile, 'utf8')
      .split('\n')
      .filter((line) => line.includes('"daemon-failed"'))
      .map((line) => (JSON.parse(line) as { code: string }).code);
  const write = async (id: string) => {
    const pairs = [{ id: `${id}-value`, name: 'stonith-watchdog-timeout', value: '0' }];
    const entity = { kind: 'options', value: { id, rules: [], pairs } } as const;
    const change = { operations: [{ kind: 'put', entity }] } as const;
    await clientOf(n1).change({ change }, { timeoutMs: 10_000 });
  };
  const isOnline = async (expectedIncarnation: number) => {
    const { nodes } = await clientOf(n1).status();
    return nodes.some(({ name, state, incarnation }) => {
      return name === 'n3' && state === 'online' && incarnation === expectedIncarnation;
    });
  };

  test('exits at every start, and the other nodes report why and continue without its vote', async () => {
    await until('the member', 30_000, () => isOnline(1));
    killNode(cluster.record, 'n3');
    await until('its end', 10_000, () => !isUp());
    cpSync(state(), backup(), { recursive: true });
    cluster.supervisor.start(n3);
    await until('the member again', 60_000, () => isOnline(2));
    for (let count = 0; count < 5; count++) await write(`w${count}`);
    // Within two seconds the other nodes have persisted what this node has acknowledged.
    await pause(4000);
    killNode(cluster.record, 'n3');
    await until('its end', 10_000, () => !isUp());
    rmSync(state(), { recursive: true, force: true });
    cpSync(backup(), state(), { recursive: true });
    for (const start of [1, 2]) {
      cluster.supervisor.start(n3);
      await until(`an end of start ${start}`, 30_000, () => fatalErrors().length === start && !isUp());
    }
    expect(fatalErrors()).toEqual(['STORE_OUTDATED', 'STORE_OUTDATED']);
    // The daemon exits without waiting for the leader to commit the finding and remove its vote.
    await expect
      .poll(() => clientOf(n1).status(), { timeout: scaled(60_000) })
      .toMatchObject({
        warnings: expect.arrayContaining([
          expect.stringContaining('The store of n3 is outdated: it lacks acknowledged data'),
        ]),
        votes: { total: 2 },
      });
    await write('after');
  });
});
