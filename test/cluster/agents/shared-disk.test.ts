// @module-tag soak

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { isMissing } from '../../../resource-agents/test/built-agents.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { pause, until } from '../../harness/timing.ts';

const skipped = isMissing(
  { root: process.getuid?.() === 0, 'loop devices': existsSync('/dev/loop-control') },
  'two resources on one disk',
);

describe.skipIf(skipped)('a disk that several nodes can mount', () => {
  const cluster = new NamespaceCluster();
  let directory = '';

  const holdfast = (command: string) => cluster.machine('m3').holdfast(command);
  async function mounts(): Promise<string> {
    const hosts = cluster.machines.filter(({ poweredOn }) => poweredOn);
    const lines = hosts.map((host) =>
      host.exec('awk', `$2 ~ "^/run/disk-" { print "${host.name}", $2 }`, '/proc/mounts'),
    );
    return (await Promise.all(lines)).join('').trim().split('\n').sort().join(', ');
  }
  const mounted = (wanted: string) => until(wanted, 60_000, async () => (await mounts()) === wanted);

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-disk-'));
    execFileSync('mkfs.ext4', ['-q', join(directory, 'a'), '16M']);
    symlinkSync('a', join(directory, 'b'));
    await cluster.open(3);
    const disk = (id: string) =>
      `primitive ${id} ocf:holdfast:filesystem params device=${directory}/${id} directory=/run/disk-${id} fstype=ext4 \
        op start timeout=5min op monitor interval=10s`;
    await cluster.configure(`${baseConfiguration(cluster).split('primitive vip')[0]}
${disk('a')}
${disk('b')} meta target-role=Stopped
location a-home a 100: m1
location b-home b inf: m2
location a-spare a 50: m2`);
  });

  afterAll(async () => {
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });

  afterEach(({ task }) => {
    if (task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  test('a resource waits while another node has it under another name, and shares it on one node', async () => {
    await mounted('m1 /run/disk-a');
    await holdfast('resource start b --wait 0');
    await pause(5000);
    expect(await mounts()).toBe('m1 /run/disk-a');
    await cluster.powerOff(cluster.machine('m1'));
    await mounted('m2 /run/disk-a, m2 /run/disk-b');
    expect((await cluster.machine('m3').client.status()).failures).toEqual([]);
  });

  test('a read-only mount waits for a writer too, whose journal it would replay', async () => {
    await holdfast('resource stop a b');
    await mounted('');
    await holdfast('resource param b set options ro');
    await holdfast('configure location a-away a inf: m3');
    await holdfast('resource start a');
    await mounted('m3 /run/disk-a');
    await holdfast('resource start b --wait 0');
    await pause(5000);
    expect(await mounts()).toBe('m3 /run/disk-a');
    await holdfast('resource stop a --wait 0');
    await mounted('m2 /run/disk-b');
    expect((await cluster.machine('m3').client.status()).failures).toEqual([]);
  });

  test('a clone of unknown type fails to start, until each node is said to have its own disk', async () => {
    await holdfast('resource stop a b');
    for (const name of ['m2', 'm3']) await cluster.machine(name).exec('mkfs.ext4', '-q', '/run/own', '16M');
    const failures = async () => (await cluster.machine('m3').client.status()).failures;
    await holdfast(
      'configure primitive own ocf:holdfast:filesystem params device=/run/own directory=/run/disk-own fstype=auto meta target-role=Stopped',
    );
    await holdfast('configure clone owns own');
    await holdfast('resource start owns --wait 0');
    await until('the refusal', 30_000, async () =>
      /would destroy the ext4/.test(JSON.stringify(await failures())),
    );
    expect(await mounts()).toBe('');
    await holdfast('resource meta owns set node-local true');
    await holdfast('resource cleanup');
    await until('both mounts', 30_000, async () =>
      (await mounts()).includes('m2 /run/disk-own, m3 /run/disk-own'),
    );
  });
});
