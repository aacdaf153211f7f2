import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DevMember } from '../../packages/admin/src/dev-cluster/dev-layout.ts';
import { clientOf, killMember } from '../../packages/lab/src/dev-faults.ts';
import { startLoopbackCluster } from './loopback-cluster.ts';
import { pause, until } from './namespaces/run-command.ts';

describe('a member whose store is restored from a backup (rule 16)', () => {
  let cluster: Awaited<ReturnType<typeof startLoopbackCluster>>;
  let n1: DevMember;
  let n3: DevMember;

  beforeAll(async () => {
    // It is started by hand, once its files are as they are to be.
    cluster = await startLoopbackCluster({ restartDelayMs: 3_600_000 });
    n1 = cluster.record.members[0]!;
    n3 = cluster.record.members[2]!;
  }, 60_000);
  afterAll(() => cluster?.stop(), 30_000);

  const isUp = () => cluster.supervisor.pidOf('n3') !== undefined;
  const state = () => join(n3.directory, 'state');
  const backup = () => join(n3.directory, 'backup');
  const endings = () =>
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
  const isOnline = async (life: number) => {
    const { nodes } = await clientOf(n1).status();
    return nodes.some(({ name, state, incarnation }) => {
      return name === 'n3' && state === 'online' && incarnation === life;
    });
  };

  test('ends for good, and the others say why and go on without its vote', async () => {
    await until('the member', 30_000, () => isOnline(1));
    killMember(cluster.record, 'n3');
    await until('its end', 10_000, () => !isUp());
    cpSync(state(), backup(), { recursive: true });
    cluster.supervisor.start(n3);
    await until('the member again', 60_000, () => isOnline(2));
    for (let count = 0; count < 5; count++) await write(`w${count}`);
    // Promises are on the others' disks within two seconds.
    await pause(4000);
    killMember(cluster.record, 'n3');
    await until('its end', 10_000, () => !isUp());
    rmSync(state(), { recursive: true, force: true });
    cpSync(backup(), state(), { recursive: true });
    for (const start of [1, 2]) {
      cluster.supervisor.start(n3);
      await until(`an end of start ${start}`, 30_000, () => endings().length === start && !isUp());
    }
    expect(endings()).toEqual(['STORE_OUTDATED', 'STORE_OUTDATED']);
    // The member ends without waiting for the leader to commit the finding and then to take its vote away.
    await expect
      .poll(() => clientOf(n1).status(), { timeout: 60_000 })
      .toMatchObject({
        warnings: expect.arrayContaining([
          expect.stringContaining('The store of n3 is older than what it has promised'),
        ]),
        votes: { total: 2 },
      });
    await write('after');
  }, 180_000);
});
