// @module-tag system

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';

const reason =
  namespacesSkipReason() ??
  (existsSync('/usr/lib/ocf/resource.d/pacemaker/ping') ? undefined : 'pacemaker is not installed');
if (reason) console.warn(`agents that set node attributes: skipped, ${reason}`);

/** The usual connectivity rule: ban the virtual IP from nodes that cannot reach the router. */
const CONFIGURATION = `
primitive router ocf:pacemaker:ping params host_list=${CLIENT_ADDRESS} multiplier=1000 dampen=1s attempts=1 timeout=1 \
  op monitor interval=1s timeout=20s
clone routers router
location vip-connected vip rule -inf: not_defined pingd or pingd lte 0
primitive db ocf:pacemaker:Stateful op monitor interval=5s timeout=20s op monitor role=Promoted interval=6s timeout=20s
clone dbs db meta promotable=true notify=true
`;

describe.skipIf(reason)("Pacemaker's unmodified agents", () => {
  const cluster = new NamespaceCluster();

  beforeAll(async () => {
    await cluster.open(3);
    await cluster.configure(`${baseConfiguration(cluster)}${CONFIGURATION}`);
  });

  afterAll(() => cluster.close());

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs());
  });

  async function promoted(): Promise<string[]> {
    const { resources } = await cluster.status();
    const instances = resources.filter(({ id }) => id === 'db').flatMap((each) => each.copies ?? []);
    return instances.filter(({ role }) => role === 'Promoted').map(({ node }) => node);
  }

  test('ping moves a virtual IP off a node that cannot reach the router', async () => {
    const before = await until('the address', 60_000, () => cluster.holderOf('vip'));
    const machine = cluster.machine(before);
    await cluster.network.cut(machine, ['public']);
    const after = await until('the address elsewhere', 30_000, async () => {
      const now = await cluster.holderOf('vip');
      return now !== undefined && now !== before && now;
    });
    // The virtual IP has no stickiness and may move back as soon as the link is restored.
    expect(await cluster.machine(after).exec('ip', 'address', 'show', 'eth2')).toContain('10.77.2.100');
    await cluster.network.heal(machine, ['public']);
    expect(cluster.power.executed).toEqual([]);
  });

  test('Stateful is promoted by its promotion scores, and fails over when the promoted node is lost', async () => {
    const [first = ''] = await until('a promoted instance', 30_000, async () => {
      const nodes = await promoted();
      return nodes.length === 1 && nodes;
    });
    await cluster.powerOff(cluster.machine(first));
    const [next] = await until('another promoted instance', 60_000, async () => {
      const nodes = await promoted();
      return nodes.length === 1 && nodes[0] !== first && nodes;
    });
    expect(next).not.toBe(first);
  });

  /** Claims the attribute `speaker` for the `router` instance on a node. Returns the claim's holder. */
  async function claimant(name: string): Promise<string | undefined> {
    const machine = cluster.machine(name);
    const program = join(machine.options.directory, 'state/commands/attrd_updater');
    const call = `OCF_RESOURCE_INSTANCE=router ${program} --claim --name speaker`;
    const output = await machine.exec('sh', '-c', `${call} --update ${name} || :; ${call} --query`);
    return /host="(\w+)" value="\1"/.exec(output)?.[1];
  }

  test('clone instances agree on one claim holder, and on another only after its node is fenced', async () => {
    await cluster.settled(90_000);
    const names = cluster.machines.map(({ name }) => name);
    // A claim from a node without a running instance expires quickly.
    await until('an instance on each machine', 60_000, async () => {
      const { resources } = await cluster.status();
      return resources.find(({ id }) => id === 'router')?.nodes.length === names.length;
    });
    const first = await until('one claim', 30_000, async () => {
      const claimants = await Promise.all(names.map(claimant));
      if (new Set(claimants).size > 1) throw new Error(`they say ${claimants.join(', ')}`);
      return claimants[0];
    });
    const others = names.filter((name) => name !== first);
    cluster.power.dead = true;
    await cluster.powerOff(cluster.machine(first));
    await until('its loss', 60_000, async () => {
      const { nodes } = await cluster.status();
      return nodes.find(({ name }) => name === first)?.state === 'unclean';
    });
    expect(await Promise.all(others.map(claimant))).toEqual([first, first]);
    cluster.power.dead = false;
    await until('another claim', 60_000, async () => others.includes((await claimant(others[0]!)) ?? ''));
  });
});
