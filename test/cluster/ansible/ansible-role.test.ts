// @module-tag soak
// @module-tag exclusive

import { execFile } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { scaled } from '../../harness/timing.ts';

const PLAYBOOK = join(process.env.HOLDFAST_ANSIBLE ?? '/usr/bin', 'ansible-playbook');

const reason = installedMachinesSkipReason() ?? (existsSync(PLAYBOOK) ? undefined : `${PLAYBOOK} is missing`);
if (reason) console.warn(`the Ansible role: skipped, ${reason}`);

describe.skipIf(reason)('the Ansible role on fresh hosts with systemd', () => {
  const cluster = new SystemdCluster();
  const { directory, disks, machines } = cluster;
  const [m1, m2, m3] = machines as [SystemdContainer, SystemdContainer, SystemdContainer];
  const pidFile = ({ name }: SystemdContainer): string => join(directory, `${name}.pid`);
  const inventory = join(directory, 'inventory.json');

  async function boot(machine: SystemdContainer): Promise<void> {
    await cluster.boot(machine);
    writeFileSync(pidFile(machine), String(machine.pid));
  }

  function listHosts(...listed: readonly SystemdContainer[]): void {
    const hosts = listed.map(({ name }, at) => [name, { holdfast_addresses: [addressOf('link0', at + 1)] }]);
    const vars = {
      holdfast_package: join(cluster.shared, 'holdfast.deb'),
      holdfast_detection_timeout: '5s',
      service_address: addressOf('public', 100),
      ansible_python_interpreter: '/usr/bin/python3',
      ansible_become: false,
    };
    writeFileSync(inventory, JSON.stringify({ holdfast: { hosts: Object.fromEntries(hosts), vars } }));
  }

  /** Runs the example's playbook. Returns its output, and the hosts that it changed and that failed. */
  async function play(...args: string[]): Promise<{ output: string; changed: string[]; failed: string[] }> {
    const env = {
      PATH: '/usr/bin:/bin',
      HOME: directory,
      LANG: 'C.UTF-8',
      HOLDFAST_HOSTS: directory,
      ANSIBLE_SSH_EXECUTABLE: join(ROOT, 'test/cluster/ansible/enter-host'),
      ANSIBLE_SSH_TRANSFER_METHOD: 'piped',
      ANSIBLE_PIPELINING: 'true',
    };
    const argv = ['-i', inventory, join(ROOT, 'examples/ansible/site.yml'), ...args];
    const output = await new Promise<string>((resolve) => {
      execFile(PLAYBOOK, argv, { env, timeout: scaled(200_000) }, (_, out, err) => resolve(out + err));
    });
    expect(output).toContain('PLAY RECAP');
    const hosts = (count: string): string[] =>
      [...output.matchAll(new RegExp(`^(m\\d) +:.* ${count}=[1-9]`, 'gm'))].map(([, name = '']) => name);
    return { output, changed: hosts('changed'), failed: hosts('(?:failed|unreachable)') };
  }

  async function expectChanges(changed: readonly string[], ...args: string[]): Promise<string> {
    const { output, ...hosts } = await play(...args);
    expect(hosts, output).toEqual({ changed, failed: [] });
    return output;
  }

  const uuidOf = async (machine: SystemdContainer): Promise<string> =>
    JSON.parse(await machine.type('holdfast status --json')).cluster.uuid;

  beforeAll(async () => {
    await cluster.open({ install: false, machines: [] });
    await Promise.all([m1, m2].map(boot));
    listHosts(m1, m2);
  });

  afterAll(() => cluster.close());

  test('check mode reports the fresh hosts and installs nothing', async () => {
    expect(await expectChanges(['m1', 'm2'], '--check')).toContain('m2 would become a node of cluster shop');
    await m1.type('! command -v holdfast');
  });

  test('the first run forms and configures a cluster, and shows no token', async () => {
    expect(await expectChanges(['m1', 'm2'], '-vvv')).not.toContain('hf1.');
    expect(await uuidOf(m2)).toBe(await uuidOf(m1));
    expect(await m2.type('holdfast configure show')).toContain('primitive address');
  });

  test('the second run changes nothing', async () => {
    await expectChanges([]);
  });

  test('check mode reports drift and leaves it', async () => {
    await m2.type('holdfast resource meta address set priority 7');
    expect(await expectChanges(['m1'], '--check')).toMatch(/"- .*priority=7/);
    expect(await m2.type('holdfast configure show')).toContain('priority=7');
  });

  describe('later', () => {
    test('a run removes the drift, and an invalid configuration fails with its reason', async () => {
      await expectChanges(['m1']);
      await expectChanges([], '--check');
      const { output, failed } = await play('--check', '-e', '{"holdfast_configuration": "group g nothing"}');
      expect(failed).not.toEqual([]);
      expect(output).toMatch(/nothing.* not found/);
    });

    test('a new host creates no cluster while the others are unreachable, and then joins them', async () => {
      await boot(m3);
      listHosts(m1, m2, m3);
      for (const machine of [m1, m2]) rmSync(pidFile(machine));
      const { output, failed } = await play('--limit', 'm3');
      expect(failed, output).toEqual(['m3']);
      expect(output).toContain('possibly in a cluster');
      for (const machine of [m1, m2]) writeFileSync(pidFile(machine), String(machine.pid));
      await expectChanges(['m3'], '--limit', 'm3');
      expect(await uuidOf(m3)).toBe(await uuidOf(m1));
    });

    test('the first host joins the cluster again after it was rebuilt', async () => {
      const uuid = await uuidOf(m2);
      await cluster.powerOff(m1);
      rmSync(join(disks.directory, 'm1'), { recursive: true });
      await boot(m1);
      const { output, failed } = await play();
      expect(failed, output).toEqual(['m1']);
      expect(output).toContain('a node named m1 already exists');
      await m2.type('holdfast node confirm m1 --powered-off --reason rebuilt');
      await expectChanges(['m1']);
      expect(await uuidOf(m1)).toBe(uuid);
    });
  });
});
