// @module-tag soak

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { until } from '../../harness/timing.ts';
import { LibvirtHosts, libvirtSkipReason, STEPS, type Step } from './libvirt-hosts.ts';

const reason = libvirtSkipReason();
if (reason) console.warn(`virtual machines: skipped, ${reason}`);

const CHECK = fileURLToPath(new URL('../../../examples/virtual-machines/guest-not-stuck', import.meta.url));
const LONG_MS = 240_000;

type Role = 'source' | 'target' | 'leader';

/** Per lost node, the steps at which a restart is needed: the guest dies, or nothing shows that it has arrived. */
const RESTARTS: Readonly<Record<Role, readonly Step[]>> = {
  source: ['before migrate_to', 'during migrate_to', 'after migrate_to'],
  target: ['after migrate_to', 'during migrate_from', 'after migrate_from'],
  leader: [],
};

let cluster: NamespaceCluster;
let hosts: LibvirtHosts;
let example = '';

/** Loads the example. The guest ignores the power button, and libvirt cannot tell that the hosts share its disk. */
function configure(migrationTimeout = '10min'): Promise<void> {
  const fence = `primitive fence stonith:fence_rack meta provides=power params socket="${cluster.powerSocket}" \
    pcmk_host_list="m1 m2 m3" pcmk_host_check=static-list`;
  const guest = example
    .replace('params config=', 'params force_stop=true migrate_options=--unsafe config=')
    .replace('timeout=10min', `timeout=${migrationTimeout}`);
  return cluster.configure(`${fence}\n${guest}`);
}

/** Runs a command, and returns its output followed by its exit status. */
function holdfast(machine: Machine, command: string): Promise<string> {
  return machine.holdfast(`${command} 2>&1; echo "status $?"`, LONG_MS);
}

async function hostsWithGuest(): Promise<string[]> {
  const lists = cluster.machines.map((machine) =>
    machine.exec('virsh', '--connect=qemu:///system', 'list', '--name'),
  );
  const names = await Promise.all(lists);
  return cluster.machines.filter((_, index) => names[index]?.includes('guest')).map(({ name }) => name);
}

/** Waits until the cluster is at rest, and checks that the guest counts on the node that the status names. */
async function settle(): Promise<string> {
  const node = await until('the guest on one node', LONG_MS, async () => {
    const { copies = [] } = (await cluster.settled(LONG_MS)).resources.find(({ id }) => id === 'vm') ?? {};
    return copies.length === 1 && copies[0]?.role === 'Started' && !copies[0].failed && copies[0].node;
  });
  await hosts.awaitTicks();
  expect(await hostsWithGuest()).toEqual([node]);
  return node;
}

/** Returns three different nodes for the roles. Moves the guest first if it runs on the leader. */
async function castRoles(): Promise<Record<Role, Machine>> {
  const leader = cluster.machine((await cluster.status()).leader ?? '');
  if ((await cluster.holderOf('vm')) === leader.name)
    expect(await holdfast(leader, 'resource move vm')).toContain('status 0');
  const source = cluster.machine(await settle());
  const target = cluster.machines.find((each) => each !== source && each !== leader)!;
  return { source, target, leader };
}

/** Starts a move and waits until it has reached the step. Returns the pending result of the command. */
async function moveUntil(step: Step, via: Machine, target: Machine): Promise<{ ended: Promise<string> }> {
  hosts.holdAt(step);
  const ended = holdfast(via, `resource move vm ${target.name} --wait 200`);
  await until(step, 60_000, () => hosts.hasReachedStep);
  if (step === 'during migrate_to')
    await until('the transfer', 60_000, async () => (await hostsWithGuest()).length === 2);
  return { ended };
}

describe.skipIf(reason)('a guest under libvirt and the unchanged VirtualDomain agent', () => {
  beforeAll(async () => {
    cluster = new NamespaceCluster();
    hosts = new LibvirtHosts(cluster.directory);
    cluster.equip = (machine) => hosts.equip(machine);
    await cluster.open(3, { detectionTimeoutMs: 3000, heartbeatIntervalMs: 400, stopTimeoutMs: 60_000 });
    const values = [`definition=${hosts.definition}`, 'transport=tcp', `script=${CHECK}`, 'power=none'];
    const set = values.map((each) => `--set ${each}`).join(' ');
    example = await cluster.machine('m1').holdfast(`example virtual-machines --for m1,m2,m3 ${set}`);
    await configure();
    await until('the guest', LONG_MS, () => cluster.holderOf('vm'));
    await settle();
  }, LONG_MS);

  afterEach(async ({ task }) => {
    hosts.release();
    if (task.result?.state === 'fail') console.error(cluster.logs(60));
    expect(hosts.observe().breaks).toBe(0);
    await cluster.machine('m1').holdfast('resource clear vm');
    await cluster.machine('m1').holdfast('resource cleanup vm');
    await settle();
  }, LONG_MS);

  afterAll(() => cluster.close());

  test('is migrated 20 times without a restart', async () => {
    const { boots } = hosts.observe();
    let index = cluster.machines.indexOf(cluster.machine(await settle()));
    for (let count = 0; count < 20; count++) {
      index = (index + 1) % 3;
      const target = cluster.machines[index]!;
      const output = await holdfast(target, `resource move vm ${target.name}`);
      expect(output).toBe(`vm: move requested\nvm is running on ${target.name}\nstatus 0\n`);
      await hosts.awaitTicks();
    }
    expect(hosts.observe().boots).toBe(boots);
  });

  test('stays on its node while the target refuses it', async () => {
    const { source, target, leader } = await castRoles();
    const { boots } = hosts.observe();
    const disk = join(hosts.definition, '../disk');
    const others = [target, leader];
    for (const each of others) await each.exec('mount', '--bind', '/dev/full', disk);
    const stays = new RegExp(`vm keeps running on ${source.name}.*status 1`, 's');
    expect(await holdfast(leader, `resource move vm ${target.name}`)).toMatch(stays);
    expect(await holdfast(leader, `node standby ${source.name}`)).toMatch(stays);
    expect(await holdfast(leader, 'status')).toContain(`keeps running on ${source.name}`);
    await holdfast(leader, `node online ${source.name}`);
    expect(await settle()).toBe(source.name);
    await holdfast(leader, `resource move vm ${target.name} --wait 0`);
    await until('the refusal', 60_000, async () =>
      (await cluster.status()).resources.some(
        ({ liveMigration }) => liveMigration?.failedTarget === target.name,
      ),
    );
    for (const each of others) await each.exec('umount', disk);
    // The constraint exists already, and the command must still try again.
    expect(await holdfast(leader, `resource move vm ${target.name}`)).toContain('status 0');
    expect(await hostsWithGuest()).toEqual([target.name]);
    expect(await holdfast(leader, `resource move vm ${source.name}`)).toContain('status 0');
    expect(await holdfast(leader, `node standby ${source.name}`)).toMatch(
      /vm: migrated to m. \(1 of 1\)\nstatus 0/,
    );
    await holdfast(leader, `node online ${source.name}`);
    expect(hosts.observe().boots).toBe(boots);
  });

  test.each([
    ['stays on its node if the transfer times out', '5s', 'keeps running', 0],
    ['is restarted if a hung migration leaves it paused', '20s', 'was restarted', 1],
  ])('%s', async (_what, timeout, outcome, restarts) => {
    await configure(timeout);
    const { source, target, leader } = await castRoles();
    const { boots } = hosts.observe();
    const { ended } = await moveUntil('during migrate_to', leader, target);
    if (restarts > 0) {
      await until('data to flow', 20_000, async () =>
        /Data processed/.test(await source.exec('virsh', '--connect=qemu:///system', 'domjobinfo', 'guest')),
      );
      await source.script('kill -STOP "$(cat /run/migration.pid)"');
    }
    expect(await ended).toMatch(new RegExp(`vm ${outcome} on .*status 1`, 's'));
    hosts.release();
    await configure();
    await settle();
    expect(hosts.observe().boots - boots).toBe(restarts);
  });

  const cases = (['source', 'target', 'leader'] as const).flatMap((role) =>
    STEPS.map((step) => [role, step] as const),
  );
  test.each(cases)('survives the loss of the %s %s', async (role, step) => {
    const roles = await castRoles();
    const { boots } = hosts.observe();
    const fenced = cluster.power.executed.length;
    const { ended } = await moveUntil(step, role === 'leader' ? roles.source : roles.leader, roles.target);
    await cluster.powerOff(roles[role]);
    await until('the fencing', 60_000, () => cluster.power.executed.length > fenced);
    hosts.release();
    const output = await ended;
    await settle();
    const restarts = RESTARTS[role].includes(step) ? 1 : 0;
    expect(hosts.observe().boots - boots, output).toBe(restarts);
    const hasMigrated = restarts === 0 && role !== 'target';
    // The guest has arrived at the last step, so the command may succeed before the loss of the target is detected.
    if (role !== 'target' || step !== 'after migrate_from')
      expect(output).toContain(`status ${hasMigrated ? 0 : 1}`);
    expect(cluster.power.executed.slice(fenced).map(({ machine }) => machine)).toEqual([roles[role].name]);
  });
});
