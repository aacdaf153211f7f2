// @module-tag system

import type { ChildProcess } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { startWebClient, WEB_SERVER } from '../../harness/clients/web-traffic.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { scaled, until } from '../../harness/timing.ts';

const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/nft') ? undefined : 'nftables is not installed');
if (reason) console.warn(`a pool in a cluster: skipped, ${reason}`);

const noChange = existsSync('/usr/sbin/haproxy') ? undefined : 'HAProxy is not installed';
if (noChange) console.log(`another back end for a running pool: skipped, ${noChange}`);

/**
 * Every node runs a server and a balancer, so only the virtual IP has to move. It is sticky, as in any new cluster,
 * because a move resets the open connections. The balancer's monitors are rare, because one that is running when a
 * reload finishes delays the next change by a minute.
 */
const CONFIGURATION = (directory: string) => `
rsc_defaults resource-stickiness=1
primitive balancer ocf:holdfast:pool params ip=${VIRTUAL_IP} port=80 check_interval=500ms \
  op monitor interval=10min timeout=20s
clone balancers balancer
colocation address-with-balancer inf: vip balancers
order balancer-first Mandatory: balancers vip
primitive web ocf:holdfast:service params command="exec python3 ${directory}/web.py" ready_tcp=127.0.0.1:8000 \
  op monitor interval=5s timeout=20s
primitive place ocf:holdfast:pool-member params pool=balancer port=8000 network=10.77.2.0/24 \
  op monitor interval=5s timeout=20s
group server web place
clone servers server
`;

describe.skipIf(reason)('a pool whose servers and balancers run on cluster nodes', () => {
  const cluster = new NamespaceCluster();
  const answers: string[] = [];
  let client: ChildProcess | undefined;

  /** Waits for `count` new responses and returns them. */
  async function next(count: number): Promise<string[]> {
    const from = answers.length;
    await until(`${count} answers`, 60_000, () => answers.length >= from + count);
    return answers.slice(from);
  }
  const failures = (since: number) => answers.slice(since).filter((line) => line.startsWith('failed'));
  const director = () => until('the address', 30_000, () => cluster.holderOf('vip'));

  beforeAll(async () => {
    await cluster.open(3);
    writeFileSync(join(cluster.directory, 'web.py'), WEB_SERVER);
    await cluster.configure(`${baseConfiguration(cluster)}${CONFIGURATION(cluster.directory)}`);
    await cluster.settled();
    client = startWebClient(cluster.network, `http://${VIRTUAL_IP}/`, answers);
    // Compare the names, because a failure is also a line and must not count as the third server.
    await until(
      'answers of all',
      60_000,
      () => [...new Set(answers.slice(-20))].sort().join() === 'm1,m2,m3',
    );
  });

  afterAll(async () => {
    client?.kill('SIGKILL');
    await cluster.close();
  });

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(answers.slice(-20), cluster.logs());
  });

  test("no request fails while a server's node goes into standby and comes back", async () => {
    const since = answers.length;
    const front = await director();
    const other = cluster.machines.find(({ name }) => name !== front)!.name;
    await cluster.machine(front).holdfast(`node standby ${other}`);
    await until('the others alone', 30_000, async () => !(await next(10)).includes(other));
    // A server stops getting new clients before it has left the pool, so poll the status.
    await expect
      .poll(() => cluster.machine(front).holdfast('pool status balancers'), { timeout: scaled(60_000) })
      .toContain(`balancer on ${front}: ${VIRTUAL_IP}:80, 2 of 2 servers receiving traffic`);
    const typo = cluster.machine(front).holdfast('resource param balancer set servers 10.77.2.300:80');
    await expect(typo).rejects.toThrow('has no valid IP address');
    await cluster.machine(front).holdfast(`node online ${other}`);
    await until(`answers of ${other}`, 30_000, async () => (await next(10)).includes(other));
    expect(await director()).toBe(front);
    expect(failures(since)).toEqual([]);
  });

  test.skipIf(noChange !== undefined)(
    'no request fails while the backend changes to HAProxy and back',
    { tags: 'soak' },
    async () => {
      const since = answers.length;
      const front = cluster.machine(await director());
      for (const backend of ['haproxy', 'nftables']) {
        await front.holdfast(`resource param balancer set backend ${backend}`);
        await until(`${backend} on every machine`, 60_000, async () => {
          const shown = await front.holdfast('pool status');
          if (shown.split(`3 of 3 servers receiving traffic via ${backend}`).length === 4) return true;
          throw new Error(shown);
        });
        expect(new Set(await next(20)).size).toBe(3);
      }
      expect(failures(since)).toEqual([]);
    },
  );

  test('clients are served again after the virtual IP moves and after its node is lost', async () => {
    const before = await director();
    const target = cluster.machines.find(({ name }) => name !== before)!.name;
    const since = answers.length;
    await cluster.machine(before).holdfast(`resource move vip ${target}`);
    await until('the move', 30_000, async () => (await director()) === target);
    await next(40);
    console.log(`planned move: ${failures(since).length} of ${answers.length - since} requests failed`);
    await cluster.powerOff(cluster.machine(target));
    await until('another balancer', 60_000, async () => (await director()) !== target);
    // An earlier request may still be waiting for the lost node.
    await until('answers alone', 30_000, async () =>
      (await next(40)).every((line) => !line.startsWith('failed')),
    );
  });
});
