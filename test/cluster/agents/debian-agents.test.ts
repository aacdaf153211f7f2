// @module-tag system

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { until } from '../../harness/timing.ts';

const NEEDED = ['/usr/lib/ocf/resource.d/pacemaker/attribute', '/usr/bin/bc', '/usr/sbin/nginx'];
const missing = NEEDED.find((path) => !existsSync(path));
const reason = namespacesSkipReason() ?? (missing === undefined ? undefined : `${missing} is not installed`);
if (reason) console.warn(`agents of Debian in a cluster: skipped, ${reason}`);

/** Agents that publish information about their node. */
const REPORTERS = `
primitive marked ocf:pacemaker:attribute params name=is-marked active_value=yes inactive_value=no
primitive cpu ocf:pacemaker:HealthCPU params yellow_limit=0 red_limit=0 op monitor interval=5s timeout=20s
primitive waits ocf:pacemaker:HealthIOWait params yellow_limit=100 red_limit=100 op monitor interval=5s timeout=20s
primitive about ocf:heartbeat:SysInfo
primitive utilization ocf:heartbeat:NodeUtilization op monitor interval=5s timeout=20s
primitive cable ocf:heartbeat:ethmonitor params interface=eth2 repeat_count=1 repeat_interval=1 pktcnt_timeout=2 \
  op monitor interval=3s timeout=20s
primitive page ocf:heartbeat:ClusterMon params update=1 pidfile=/run/page.pid htmlfile=/srv/page.html \
  extra_options="-n -r" op monitor interval=5s timeout=20s
primitive new-page ocf:pacemaker:ClusterMon params update=1000 pidfile=/run/new-page.pid htmlfile=/srv/new-page.html \
  op monitor interval=5s timeout=20s
`;

const OTHERS = `
primitive address-told ocf:heartbeat:SendArp params ip=10.77.2.101 nic=eth2
primitive delay ocf:heartbeat:Delay params startdelay=0 stopdelay=0 mondelay=0
primitive disk ocf:heartbeat:Filesystem params device=tmpfs directory=/run/disk fstype=tmpfs
primitive link ocf:heartbeat:symlink params link=/run/link target=/srv
primitive port ocf:heartbeat:portblock params protocol=tcp portno=81 ip=10.77.2.100 action=block
primitive python ocf:heartbeat:dummypy params state=/run/dummypy.state
primitive route ocf:heartbeat:Route params destination=10.99.0.0/24 device=eth2
primitive sleeper ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=100000 pidfile=/run/sleeper.pid
primitive web ocf:heartbeat:nginx params configfile=/srv/nginx.conf port=8080 status10url=http://127.0.0.1:8080/
`;

const WEB = `
pid /run/nginx.pid;
error_log /run/nginx.error;
events {}
http { access_log off; server { listen 8080; location / { return 200 "here"; } } }
`;

/** Marks its node unhealthy as soon as it starts, because no disk has that much free space. */
const UNHEALTHY = `
property node-health-strategy=migrate-on-red
primitive full ocf:pacemaker:SysInfo params min_disk_free=900000T meta allow-unhealthy-nodes=true
`;

describe.skipIf(reason)("Debian's unmodified agents", () => {
  const cluster = new NamespaceCluster();

  beforeAll(async () => {
    await cluster.open(2);
    // Some agents look for network interfaces in /sys.
    const prepare = 'mount -t sysfs sysfs /sys && printf "%s" "$0" > /srv/nginx.conf';
    for (const machine of cluster.machines) await machine.script(prepare, WEB);
    await cluster.configure(`${baseConfiguration(cluster)}${REPORTERS}${OTHERS}`);
  });

  afterAll(() => cluster.close());

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs());
  });

  function ids(text: string): string[] {
    return [...text.matchAll(/^primitive (\S+)/gm)].map(([, id = '']) => id);
  }

  async function attributeOf(resource: string, name: string): Promise<string> {
    const machine = cluster.machine((await cluster.holderOf(resource)) ?? '');
    const command = join(machine.options.directory, 'state/commands/crm_attribute');
    return (await machine.exec(command, '-l', 'reboot', '-q', '-G', '-N', machine.name, '-n', name)).trim();
  }

  test('start and publish their node attributes and status pages', async () => {
    const { resources } = await cluster.settled();
    expect(resources.filter(({ failed }) => failed).map(({ id }) => id)).toEqual([]);
    expect(await attributeOf('marked', 'is-marked')).toBe('yes');
    expect(await attributeOf('about', 'arch')).not.toBe('');
    expect(await attributeOf('cable', 'ethmonitor-eth2')).toBe('1');
    for (const id of ['page', 'new-page']) {
      const { disk } = cluster.machine((await cluster.holderOf(id)) ?? '');
      // The file is empty for a moment whenever it is rewritten.
      await until('the page', 30_000, () => {
        const text = readFileSync(join(disk, `${id}.html`), 'utf8');
        expect(text).toContain('<h2>Cluster Summary</h2>');
        expect(text).toContain('IPaddr2');
        return true;
      });
    }
    // Both health agents sample for a while before they set their attributes.
    await until(
      'the health of processors',
      60_000,
      async () => (await attributeOf('cpu', '#health-cpu')) === 'green',
    );
    expect(await attributeOf('waits', '#health-iowait')).toBe('green');
  });

  test('move all resources off a node that a health agent marks unhealthy', async () => {
    await cluster.configure(UNHEALTHY);
    const unhealthyNode = await until('the unhealthy machine', 20_000, () => cluster.holderOf('full'));
    const others = await until('the others to leave', 60_000, async () => {
      const { resources } = await cluster.status();
      const left = resources.filter(({ id, agent }) => id !== 'full' && !agent.startsWith('stonith:'));
      return left.every(({ nodes, role }) => role === 'Started' && !nodes.includes(unhealthyNode)) && left;
    });
    expect(others.length).toBeGreaterThan(10);
    expect(others.filter(({ failed }) => failed)).toEqual([]);
  });

  test('stop and leave no PID files', async () => {
    const all = [...ids(REPORTERS), ...ids(OTHERS), 'full'];
    await cluster.machines[0]?.holdfast(`resource stop ${all.join(' ')}`, 100_000);
    const { resources } = await cluster.status();
    expect(resources.filter(({ id, role }) => all.includes(id) && role !== 'Stopped')).toEqual([]);
    for (const machine of cluster.machines)
      expect(await machine.exec('sh', '-c', 'ls /run/*.pid 2> /dev/null || true')).toBe('');
  });
});
