// @module-tag system

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { DevNode } from '../../../packages/libraries/admin/src/dev-cluster/dev-layout.ts';
import { waitForStatus } from '../../../packages/libraries/admin/src/status/wait-for-status.ts';
import { ConfigureDelete } from '../../../packages/programs/cli/src/commands/configure/delete.ts';
import { Configure } from '../../../packages/programs/cli/src/commands/configure/index.ts';
import { ConfigureLoad } from '../../../packages/programs/cli/src/commands/configure/load.ts';
import { ConfigureShow } from '../../../packages/programs/cli/src/commands/configure/show.ts';
import { NodeFence } from '../../../packages/programs/cli/src/commands/node/fence.ts';
import { ResourceMove } from '../../../packages/programs/cli/src/commands/resource/move.ts';
import { ResourceStop } from '../../../packages/programs/cli/src/commands/resource/stop.ts';
import { Simulate } from '../../../packages/programs/cli/src/commands/simulate.ts';
import { type Outcome, type Runnable, runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';

/** Tests the validation and the preview that the command line shows before it changes a running cluster. */
describe('changes to a running cluster', () => {
  let cluster: LoopbackCluster;
  let member: DevNode;
  let directory = '';

  beforeAll(async () => {
    cluster = await startLoopbackCluster();
    member = cluster.record.members[1]!;
    directory = mkdtempSync(join(tmpdir(), 'holdfast-changes-'));
    const file = join(directory, 'site.crm');
    const agent = (id: string): string =>
      `primitive ${id} ocf:holdfast:data-directory params directory=${directory}/${id} op monitor interval=5s timeout=20s`;
    writeFileSync(
      file,
      [agent('d1'), agent('d2'), 'location here d1 100: n1', 'location never d2 -inf: n2'].join('\n'),
    );
    expect(await run(ConfigureLoad, file)).toMatchObject({ code: 0 });
    const runs = (id: string) => (status: { resources: readonly { id: string; role: string }[] }) =>
      status.resources.some((each) => each.id === id && each.role === 'Started');
    for (const id of ['d1', 'd2'])
      await waitForStatus(clientOf(member), runs(id), {
        timeoutMs: 30_000,
        operation: `starting ${id}`,
        problem: () => 'it does not run',
      });
  });
  afterAll(() => cluster?.close());
  afterEach(() => {
    process.exitCode = 0;
  });

  const run = (command: Runnable, ...argv: string[]): Promise<Outcome> => runAt(member.socket, command, argv);
  const shown = async (): Promise<string> => (await run(ConfigureShow)).out;

  test('a misspelled parameter is rejected before it reaches the nodes', async () => {
    const before = await shown();
    const words = 'primitive newip ocf:holdfast:vip params address=192.0.2.1 op monitor interval=10s'.split(
      ' ',
    );
    const { err, code } = await run(Configure, ...words);
    expect([code, err]).toEqual([
      78,
      expect.stringContaining('newip: address: no such parameter, did you mean ip?'),
    ]);
    expect(await shown()).toBe(before);
    const forced = await run(Configure, ...words, '--force', '--dry-run');
    expect([forced.code, forced.err]).toEqual([0, expect.stringContaining('forced: newip: address')]);
  });

  test('the API rejects a misspelled parameter in a dry run too', async () => {
    const pairs = [{ id: 'x-p', name: 'address', value: '192.0.2.1' }];
    const value = {
      kind: 'primitive',
      id: 'x',
      class: 'ocf',
      provider: 'holdfast',
      type: 'vip',
      meta: [],
      params: [{ id: 'x-i', rules: [], pairs }],
      utilization: [],
      operations: [],
    };
    const change = { operations: [{ kind: 'put', entity: { kind: 'resource', value } }] };
    await expect(clientOf(member).change({ change, dryRun: true })).rejects.toMatchObject({
      code: 'AGENT_REFUSES',
    });
    await expect(clientOf(member).change({ change, dryRun: true, force: true })).resolves.toBeTruthy();
  });

  test('a move to a node where the resource is banned is rejected at once and leaves no constraint', async () => {
    const before = await shown();
    const { err, code } = await run(ResourceMove, 'd2', 'n2');
    expect([code, err]).toEqual([78, expect.stringContaining('d2 cannot run on n2: banned by never')]);
    expect(await shown()).toBe(before);
  });

  test('--dry-run prints a preview, and --ask rejects a disruptive change in a script', async () => {
    const preview = 'd1 stops on n1 and does not start on another node: it is removed from the configuration';
    expect((await run(ConfigureDelete, 'd1', '--dry-run')).out).toContain(`  ${preview}\n`);
    expect(await run(ConfigureDelete, 'd1', '--ask')).toMatchObject({
      code: 107,
      err: expect.stringContaining(preview),
    });
    expect((await run(ResourceStop, 'd1', '--dry-run')).out).toContain('d1 stops on n1');
    const fencing = await run(NodeFence, 'n1', '--dry-run');
    expect(fencing.out).toContain('n1 is fenced (reboot)');
    expect(fencing.out).toMatch(/d1 stops on n1 and starts on n[23]/);
    expect((await run(ConfigureShow, 'd1')).code).toBe(0);
  });

  test('a file is simulated against the current state of the cluster', async () => {
    const file = join(directory, 'more.crm');
    writeFileSync(file, 'location here d1 100: n3\n');
    const { out } = await run(Simulate, file);
    expect(out).toContain(`Effects of ${file} on the running cluster:`);
    expect(out).toContain('* d1 stops on n1 and starts on n3');
  });

  test('load replace with input that has no statements deletes nothing', async () => {
    const file = join(directory, 'empty.crm');
    writeFileSync(file, '# a failed export\n');
    expect(await run(ConfigureLoad, 'replace', file)).toMatchObject({ code: 107 });
    expect(await shown()).toContain('primitive d1 ');
  });
});
