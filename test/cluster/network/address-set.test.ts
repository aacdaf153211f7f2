// @module-tag soak

import { expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { follow } from '../../harness/run-command.ts';
import { until } from '../../harness/timing.ts';

const skipReason = namespacesSkipReason();
if (skipReason) console.log(`skipped: an exclusive set of addresses: ${skipReason}`);

const KEPT = ['10.77.2.101', '10.77.2.102', 'fd00:2::101', 'fe80::1'];
/** The long interval shows that the daemon reacts to the kernel's reports. */
const shopOf = (addresses: readonly string[], interval = '1h') =>
  `primitive set ocf:holdfast:addresses params addresses="${addresses.join('; ')}" nic=eth2 ` +
  `routes="192.0.2.0/24 via 10.77.2.254" op monitor interval=${interval}\n` +
  'primitive app ocf:pacemaker:Dummy\ngroup shop set app';

test.skipIf(skipReason)(
  'an exclusive set changes in place, is restored, skips an unusable entry, and leaves a dead link as a whole',
  async () => {
    const cluster = new NamespaceCluster();
    onTestFinished(() => cluster.close());
    await cluster.open(2);
    cluster.observer?.stop();
    const [first, second] = cluster.machines as [Machine, Machine];
    const partsOn = async (machine: Machine) => {
      const listing = await machine.script('ip -o address; ip route show protocol 199');
      return listing.match(/(10\.77\.2\.10\d|fd00:2::101|fe80::1|192\.0\.2\.0)(?=\/)/g)?.sort() ?? [];
    };
    const awaitSet = async (machine: Machine, more: string) => {
      const wanted = [...KEPT, more, '192.0.2.0'].sort().join();
      await until(
        `the set on ${machine.name}`,
        60_000,
        async () => (await partsOn(machine)).join() === wanted,
      );
    };
    await cluster.configure(`primitive fence stonith:fence_rack meta provides=power params socket="${cluster.powerSocket}" pcmk_host_list="m1 m2"
${shopOf([...KEPT, '10.77.2.103'])}
location first shop 100: m1`);
    await awaitSet(first, '10.77.2.103');
    await cluster.settled();
    const startOfApp = () => first.script('stat -c %y /run/Dummy-app.state');
    const startedAt = await startOfApp();
    const deleted: string[] = [];
    const monitor = follow(
      'nsenter',
      ['-t', String(first.pid), '-n', 'ip', '-o', 'monitor', 'address'],
      (line) => deleted.push(...(/^Deleted.* inet6? ([^/]+)/.exec(line)?.slice(1) ?? [])),
    );
    onTestFinished(() => void monitor.kill('SIGKILL'));

    await cluster.configure(shopOf([...KEPT, '10.77.2.104']));
    await awaitSet(first, '10.77.2.104');
    await cluster.settled();
    await first.script('ip address del fe80::1/64 dev eth2');
    await awaitSet(first, '10.77.2.104');
    await cluster.settled();

    const warning = async () =>
      (await cluster.status()).warnings.find((each) => each.includes('set runs without'));
    await cluster.configure(shopOf([...KEPT, '10.77.2.104', '10.78.0.1/24 dev late0'], '2s'));
    await until('the warning', 20_000, async () => (await warning()) !== undefined);
    expect(await warning()).toContain('10.78.0.1 dev late0 (interface late0 does not exist');
    await cluster.settled();
    expect(deleted).toEqual(['10.77.2.103', 'fe80::1']);
    expect([await startOfApp(), (await cluster.status()).failures]).toEqual([startedAt, []]);

    await cluster.network.run('ip', 'link', 'set', 'm1-public', 'down');
    await awaitSet(second, '10.77.2.104');
    expect(await partsOn(first)).toEqual([]);
    await cluster.settled();
    expect(await warning()).toBeDefined();

    await second.script('ip link add late0 up type veth peer name late1; ip link set late1 up');
    await until('the end of the warning', 20_000, async () => (await warning()) === undefined);
    expect(await second.script('ip -o address show late0')).toContain('10.78.0.1/24');
    expect((await cluster.status()).failures.filter(({ node }) => node === second.name)).toEqual([]);
  },
);
