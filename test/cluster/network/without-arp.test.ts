// @module-tag soak

import type { ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { portOf } from '../../../packages/programs/lab/src/machines/virtual-switch.ts';
import { withAbruptServer } from '../../harness/clients/web-traffic.ts';
import { exampleFile, exampleFor } from '../../harness/namespaces/load-example.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { NETWORKS } from '../../harness/rack/switch.ts';
import { run } from '../../harness/run-command.ts';
import { pause, scaled, until } from '../../harness/timing.ts';
import { ROUTED_ADDRESS, ROUTER, RoutedSite } from './routed-site.ts';

const missing = ['/usr/sbin/haproxy', '/usr/sbin/bird', '/usr/sbin/named', '/usr/bin/nsupdate'].find(
  (each) => !existsSync(each),
);
const reason = namespacesSkipReason() ?? (missing && `${missing} is not installed`);
if (reason) console.warn(`failover without ARP: skipped, ${reason}`);

/** Defines the tests that every way must pass. `prepare` sets up the router, and returns the configuration. */
function failsOver(nodes: number, host: string, prepare: (site: RoutedSite) => Promise<string>): RoutedSite {
  const site = new RoutedSite();
  const { cluster } = site;

  async function moveBy(event: (holder: Machine) => Promise<unknown>): Promise<Machine> {
    await cluster.settled();
    const holder = await site.nextServer();
    const sinceMs = Date.now();
    await event(holder);
    const next = await site.nextServer(holder);
    console.log(`the client had no answer for ${site.longestSilenceMs(sinceMs)} ms`);
    expect(site.holders()).toEqual([next.name]);
    return holder;
  }

  const setUplink = (machine: Machine, state: 'up' | 'down') =>
    cluster.network.run('ip', 'link', 'set', portOf(machine, 'public'), state);

  beforeAll(async () => {
    await site.open(nodes);
    await cluster.configure(`${withAbruptServer(await prepare(site))}\nrsc_defaults resource-stickiness=1`);
    site.startClient(host);
    await site.nextServer();
  });
  afterAll(() => site.close());
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') console.error(cluster.logs());
    expect(site.overlaps).toEqual([]);
    expect(cluster.logs(10_000)).not.toContain('running-twice');
  });

  test('follows a planned move', async () => {
    const former = await moveBy((holder) => holder.holdfast(`node standby ${holder.name}`));
    await former.holdfast(`node online ${former.name} --wait`);
  });

  test('follows a lost uplink, and promises no failover to a node without one', async () => {
    const former = await moveBy((holder) => setUplink(holder, 'down'));
    const { warnings } = await cluster.status();
    expect(warnings.join()).toMatch(new RegExp(`A check that \\S+ tracks is failing on ${former.name}`));
    const holder = await site.nextServer();
    for (const other of cluster.machines) if (other !== holder) await setUplink(other, 'down');
    // A BGP session outlasts its link by the hold time, and until then the cluster knows of no fault.
    await until('the warnings for the other nodes', 60_000, async () => {
      const { warningDetails = [] } = await cluster.status();
      return warningDetails.filter(({ code }) => code === 'TRACKED_CHECK_FAILING').length === nodes - 1;
    });
    await expect(holder.holdfast('node drain --within 10s -- true')).rejects.toThrow(
      'would have no ready node',
    );
    await setUplink(holder, 'down');
    await pause(12_000);
    expect(site.holders()).toEqual([holder.name]);
    for (const each of cluster.machines) await setUplink(each, 'up');
    await site.nextServer();
    await until(
      'the end of the warnings',
      60_000,
      async () => !(await cluster.status()).warnings.join().includes('tracks'),
    );
  });

  test('serves through a restart of the daemon', async () => {
    await cluster.settled();
    const holder = await site.nextServer();
    const sinceMs = Date.now();
    await holder.holdfast('maintenance on');
    await holder.signalDaemon('TERM');
    await until('the exit', 60_000, () => !holder.daemonRuns());
    holder.startDaemon();
    await holder.awaitDaemon();
    await holder.holdfast(`status --wait ${holder.name}=online`);
    await holder.holdfast('maintenance off');
    await cluster.settled();
    expect((await site.nextServer()).name).toBe(holder.name);
    expect(site.longestSilenceMs(sinceMs)).toBeLessThan(scaled(1500));
  });

  test('follows a power loss', async () => {
    await moveBy(async (holder) => {
      await cluster.cut(holder, NETWORKS);
      await cluster.powerOff(holder);
    });
  });

  test('has one holder through a partition in which the router reaches all nodes', async () => {
    if (nodes > 2) return void (await moveBy((holder) => cluster.cut(holder)));
    // Of two nodes, the holder wins.
    await cluster.settled();
    const [holder, fencings] = [await site.nextServer(), cluster.power.executed.length];
    await cluster.cut(cluster.machines.find((each) => each !== holder)!);
    await until('a fencing', 60_000, () => cluster.power.executed.length > fencings);
    await cluster.settled();
    expect((await site.nextServer()).name).toBe(holder.name);
  });
  return site;
}

describe.skipIf(reason)("a load balancer's probe", () => {
  failsOver(3, ROUTER, (site) => {
    site.startOnRouter(
      'haproxy',
      '-q',
      '-db',
      '-f',
      site.write('haproxy.cfg', exampleFile('probed-service/haproxy.cfg')),
    );
    return exampleFor(site.cluster, 'probed-service');
  });
});

describe.skipIf(reason)('BGP', () => {
  const site: RoutedSite = failsOver(3, ROUTED_ADDRESS, async ({ cluster }) => {
    const peers = [1, 2, 3].map(
      (index) => `protocol bgp m${index} from node { neighbor 10.77.2.${index} as 64512; }`,
    );
    const router = site.write(
      'router.conf',
      `router id ${ROUTER}; protocol device {} protocol kernel { ipv4 { export all; }; }
      template bgp node { local as 64513; passive; error wait time 1, 5; ipv4 { import all; export none; }; } ${peers.join(' ')}`,
    );
    site.startOnRouter('bird', '-f', '-c', router, '-s', `${router}.socket`);
    const command = `mkdir -p /run/bird && exec bird -f -c ${site.write('bird.conf', exampleFile('bgp-address/bird.conf'))}`;
    return (await exampleFor(cluster, 'bgp-address', { address: ROUTED_ADDRESS })).replace(
      'systemd:bird',
      `ocf:holdfast:service params command="${command}"`,
    );
  });

  test('is announced only by a node whose service works', async () => {
    await site.cluster.settled();
    const holder = await site.nextServer();
    const pid = await holder.exec('pgrep', '-f', 'keep_alive.py serve');
    await holder.script(`mount --bind /bin/false /usr/bin/python3 && kill -KILL ${pid}`);
    const next = await site.nextServer(holder);
    const routes = await site.cluster.network.run(
      'birdc',
      '-s',
      `${site.cluster.directory}/router.conf.socket`,
      'show route',
    );
    expect(routes.match(/(?<=\[)m\d/g)).toEqual([next.name]);
  });
});

describe.skipIf(reason)('DNS', () => {
  let named: ChildProcess;
  const startNamed = () => {
    named = site.startOnRouter('named', '-f', '-n1', '-c', `${site.cluster.directory}/named.conf`);
  };
  const site: RoutedSite = failsOver(2, 'www.example.com', async ({ cluster }) => {
    const key_file = site.write('dns.key', await run('tsig-keygen', ['holdfast']));
    site.write('zone', `$TTL 5\n@ SOA ns root 1 60 60 600 5\n@ NS ns\nns A ${ROUTER}\n`);
    site.write(
      'named.conf',
      `include "${key_file}"; controls {};
      options { directory "${cluster.directory}"; pid-file none; session-keyfile none; recursion no; dnssec-validation no; };
      zone "example.com" { type primary; file "zone"; update-policy { grant holdfast name www.example.com. A; }; };`,
    );
    startNamed();
    await until('BIND', 30_000, () => cluster.network.run('dig', '+short', `@${ROUTER}`, 'ns.example.com'));
    const addresses = { address1: '10.77.2.1', address2: '10.77.2.2', dns_server: ROUTER };
    return exampleFor(cluster, 'dns-name', { name: 'www.example.com', key_file, ...addresses });
  });

  test('leaves the service in place while the name server is down', async () => {
    const { cluster } = site;
    const holder = await site.nextServer();
    const server = () => holder.exec('pgrep', '-f', 'keep_alive.py serve');
    const before = await server();
    named.kill('SIGKILL');
    await until('a failed start', 90_000, async () =>
      (await cluster.status()).failures.some(({ operation }) => operation === 'start'),
    );
    startNamed();
    await cluster.settled();
    expect(await server()).toBe(before);
  });
});

describe.skipIf(reason)("a provider's API", () => {
  const token = "a$(false)'token";
  const call = (path: string) => `curl --noproxy '*' -fsS -H "Authorization: $TOKEN" ${ROUTER}:8080/${path}`;
  const site: RoutedSite = failsOver(3, ROUTED_ADDRESS, async ({ cluster }) => {
    site.startOnRouter(
      '/usr/bin/python3',
      `${ROOT}/test/harness/clients/provider_api.py`,
      ROUTED_ADDRESS,
      token,
      site.write('mode', '0'),
    );
    const values = {
      address: ROUTED_ADDRESS,
      assign: call('assign/$SERVER'),
      query: call('holder'),
      ids: 'm1=1 m2=2 m3=3',
      token,
    };
    return (await exampleFor(cluster, 'provider-address', values)).replace(
      'interval=60s timeout=180s',
      'interval=3s timeout=180s',
    );
  });
  const warnings = async () => (await site.cluster.status()).warnings.join();

  test('is corrected if it points elsewhere, and moves nothing during a rate limit', async () => {
    await site.cluster.settled();
    const holder = await site.nextServer();
    await site.cluster.network.run('env', `TOKEN=${token}`, 'sh', '-c', call('assign/9'));
    await site.nextServer();
    site.write('mode', 'limit');
    await expect.poll(warnings).toMatch(/it is unknown which server has .*429/);
    await expect(holder.holdfast('node drain --within 2s -- true')).rejects.toThrow(
      'hosted-route is degraded',
    );
    site.write('mode', '0');
    await expect.poll(warnings).not.toContain('degraded');
    expect([site.holders(), (await site.cluster.status()).failures]).toEqual([[holder.name], []]);
    expect(`${await holder.holdfastOnTerminal('configure show')}${site.cluster.logs(10_000)}`).not.toContain(
      '$(false)',
    );
  });

  test('completes a move through a rate limit and a call that takes a minute', async () => {
    const holder = await site.nextServer();
    site.write('mode', 'limit');
    await holder.holdfast(`node standby ${holder.name}`);
    await pause(scaled(4000));
    site.write('mode', '60');
    await site.nextServer(holder);
    expect((await site.cluster.settled()).failures).toEqual([]);
  });
});
