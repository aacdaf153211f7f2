// @module-tag system

import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { HoldfastError } from '@holdfast/model';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DevNode } from '../../../packages/libraries/admin/src/dev-cluster/dev-layout.ts';
import { signalProcess } from '../../../packages/libraries/admin/src/dev-cluster/marked-processes.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { scaled, until } from '../../harness/timing.ts';

const REASON = 'the other two burned';
const EXIT_DATA = 65;

/** Runs the `holdfast` command line against a node. */
function holdfast(member: DevNode, ...words: string[]) {
  const program = join(ROOT, 'packages/cli/dist/bundle/holdfast.mjs');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [program, ...words, '--socket', member.socket],
    { encoding: 'utf8' },
  );
  return { status, stdout, stderr };
}

async function write(member: DevNode, id: string): Promise<unknown> {
  const pairs = [{ id: `${id}-value`, name: 'stonith-watchdog-timeout', value: '0' }];
  const entity = { kind: 'options', value: { id, rules: [], pairs } } as const;
  const change = { operations: [{ kind: 'put', entity }] } as const;
  return clientOf(member).change({ change }, { timeoutMs: 10_000 });
}

const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'done',
    (error: HoldfastError) => error.code,
  );

describe('two of three nodes are lost permanently (rule 10)', () => {
  let cluster: LoopbackCluster;
  let n1: DevNode;
  let n2: DevNode;
  let n3: DevNode;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ restartDelayMs: 3_600_000 });
    [n1, n2, n3] = cluster.record.members as [DevNode, DevNode, DevNode];
  });
  afterAll(() => cluster?.close());

  const recovery = () => ({ survivor: 'n1', operator: 'ann', reason: REASON });
  const lose = (member: DevNode) => {
    const pid = cluster.supervisor.pidOf(member.name);
    if (pid !== undefined) signalProcess(pid, 'SIGKILL');
  };
  const fatalsOf = (member: DevNode) =>
    readFileSync(member.logFile, 'utf8')
      .split('\n')
      .filter((line) => line.includes('"daemon-failed"'))
      .map((line) => (JSON.parse(line) as { code: string }).code);

  test('forced recovery is refused while the cluster has quorum', async () => {
    await write(n1, 'before');
    expect(await codeOf(clientOf(n1).recover(recovery()))).toBe('RECOVERY_REFUSED');
  });

  test('the survivor continues alone with its configuration, and reports the forced recovery', async () => {
    lose(n2);
    lose(n3);
    await until('the loss of the majority', 20_000, async () => {
      const { leader, nodes } = await clientOf(n1).status();
      return leader === null && nodes.every(({ links }) => links.every(({ up }) => !up));
    });
    expect(await codeOf(write(n1, 'alone'))).toBe('NO_LEADER');
    expect(await codeOf(clientOf(n1).recover({ ...recovery(), survivor: 'n2' }))).toBe('RECOVERY_REFUSED');
    const words = ['cluster', 'recover', '--survivor', 'n1', '--reason', REASON];
    expect(holdfast(n1, ...words).stderr).toContain('--yes');
    const done = holdfast(n1, ...words, '--yes');
    expect(done.stderr).toBe('');
    expect(done.stdout).toContain('made n1 the only voter');
    await until('a leader', 20_000, async () => (await clientOf(n1).status()).leader === 'n1');
    await write(n1, 'after');
    const configuration = JSON.stringify(await clientOf(n1).configuration());
    expect(configuration).toContain('before-value');
    expect(configuration).toContain('after-value');
    const { cluster: shown, votes } = await clientOf(n1).status();
    expect(votes).toMatchObject({ total: 1, present: 1 });
    expect(shown.uuid).toMatch(/\+1$/);
    expect(shown.recovery).toMatchObject({ epoch: 1, survivor: 'n1', reason: REASON, barred: ['n2', 'n3'] });
    expect(holdfast(n1, 'status').stdout).toContain('Forced recovery made n1 the only voter');
  });

  test('an excluded node exits at every start, with an error that says what to do', async () => {
    for (const round of [1, 2]) {
      cluster.supervisor.start(n2);
      await until(
        `the end of n2, round ${round}`,
        30_000,
        () => fatalsOf(n2).length === round && cluster.supervisor.pidOf('n2') === undefined,
      );
    }
    expect(fatalsOf(n2)).toEqual(['MEMBER_BARRED', 'MEMBER_BARRED']);
    const run = spawnSync(join(ROOT, 'packages/daemon/dist/bundle/holdfastd'), ['--config', n2.configFile], {
      encoding: 'utf8',
      timeout: scaled(20_000),
    });
    expect(run.status).toBe(EXIT_DATA);
    expect(run.stderr).toContain('holdfast cluster token');
    expect(JSON.stringify(await clientOf(n1).configuration())).toContain('after-value');
  });

  test('an excluded node rejoins as a voter after a wipe, with a new join token', async () => {
    rmSync(join(n2.directory, 'state'), { recursive: true, force: true });
    const reason = 'it was restarted';
    await clientOf(n1).confirmFenced({ node: 'n2', operator: 'ann', reason });
    cluster.supervisor.start(n2);
    await until('the daemon of n2', 20_000, () => clientOf(n2).daemon());
    const { token } = await clientOf(n1).token({ name: 'n2' });
    await clientOf(n2).join(token, { timeoutMs: 30_000 });
    await until('n2 with a vote', 30_000, async () => {
      // The name had earlier incarnations. The daemon records that, exits once and is restarted by its supervisor.
      cluster.supervisor.start(n2);
      const { nodes } = await clientOf(n1).status();
      return nodes.some(({ name, state, voter }) => name === 'n2' && state === 'online' && voter);
    });
    await write(n2, 'together');
    expect((await clientOf(n2).status()).cluster.recovery?.epoch).toBe(1);
  });
});
