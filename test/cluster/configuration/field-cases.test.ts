// @module-tag system

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { ConfigureDelete } from '../../../packages/programs/cli/src/commands/configure/delete.ts';
import { ConfigureLoad } from '../../../packages/programs/cli/src/commands/configure/load.ts';
import { ResourceParam } from '../../../packages/programs/cli/src/commands/resource/param.ts';
import { type Outcome, type Runnable, runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { isMissing } from '../../../resource-agents/test/built-agents.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { until } from '../../harness/timing.ts';

const CASES = join(import.meta.dirname, 'testdata');
const skipped = isMissing(
  {
    root: process.getuid?.() === 0,
    'resource-agents': existsSync('/usr/lib/ocf/resource.d/heartbeat/IPaddr2'),
  },
  'field cases on a running cluster',
);

const SLEEPER = ['-x', '-f', '/bin/sleep 7777'];

/** Checks the host's real state after configuration changes. One node suffices, as all would share the host. */
describe.skipIf(skipped)('field cases on a running cluster', () => {
  let cluster: LoopbackCluster;
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-field-'));

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ nodes: 1 });
  });
  afterAll(async () => {
    await cluster?.close();
    rmSync(directory, { recursive: true, force: true });
  });
  afterEach(() => {
    process.exitCode = 0;
  });

  const run = async (command: Runnable, ...argv: string[]): Promise<Outcome> => {
    const outcome = await runAt(cluster.record.members[0]!.socket, command, argv);
    expect(outcome).toMatchObject({ code: 0 });
    return outcome;
  };
  /** Waits until the cluster is idle and the first resource has the given role. */
  const settled = (role: string | undefined): Promise<unknown> =>
    until(`the cluster to rest with ${role ?? 'nothing'}`, 30_000, async () => {
      const { resources, transition, failures } = await clientOf(cluster.record.members[0]!).status();
      expect(failures).toEqual([]);
      return transition?.state === 'idle' && resources[0]?.role === role;
    });
  const addresses = (): string[] =>
    execFileSync('ip', ['-o', '-4', 'address', 'show', 'dev', 'lo'], { encoding: 'utf8' }).match(
      /127\.9\.9\.\d+/g,
    ) ?? [];
  const sleeps = (): boolean => {
    try {
      return execFileSync('pgrep', SLEEPER, { encoding: 'utf8' }) !== '';
    } catch {
      return false;
    }
  };

  test('changing a virtual IP removes the old address, and deleting it removes the new one', async () => {
    await run(ConfigureLoad, 'replace', join(CASES, 'change-vip.crm'));
    await settled('Started');
    expect(addresses()).toEqual(['127.9.9.1']);
    await run(ResourceParam, 'vip', 'set', 'ip', '127.9.9.2');
    await until('the new address alone', 30_000, async () => addresses().join() === '127.9.9.2');
    await settled('Started');
    await run(ConfigureDelete, 'vip');
    await settled(undefined);
    expect(addresses()).toEqual([]);
  });

  test('deleting a resource stops its process', async () => {
    const file = join(directory, 'delete-running.crm');
    const text = readFileSync(join(CASES, 'delete-running.crm'), 'utf8');
    writeFileSync(file, text.replace('/run/napper.pid', join(directory, 'napper.pid')));
    await run(ConfigureLoad, 'replace', file);
    await settled('Started');
    // The agent's start returns once the process exists, which may be before it has executed the program.
    await expect.poll(sleeps).toBe(true);
    await run(ConfigureDelete, 'napper');
    await settled(undefined);
    expect(sleeps()).toBe(false);
  });

  test.each([
    ['notify-status-stopped', 'g1', 'Stateful-g1.state'],
    ['notify-never-stopped', 'h7', 'Stateful-h7.state'],
    ['notify-unimplemented', 'e1', 'Dummy-e1.state'],
  ])('%s: a notification does not change the recorded state of a resource', async (name, resource, file) => {
    const state = join(cluster.record.members[0]!.agentsDirectory, file);
    await run(ConfigureLoad, 'replace', join(CASES, `${name}.crm`));
    await settled('Started');
    expect(existsSync(state)).toBe(true);
    await run(ConfigureDelete, `c${resource}`, resource);
    await settled(undefined);
    expect(existsSync(state)).toBe(false);
  });
});
