import type { ChildProcess } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { startWebClient, WEB_SERVER } from '../../harness/clients/web-traffic.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { until } from '../../harness/timing.ts';

export const reason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/nft') ? undefined : 'nftables is not installed');
if (reason) console.warn(`a pool in a cluster: skipped, ${reason}`);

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

/** Opens a cluster with a pool and a client for the tests of the enclosing suite. */
export function usePool() {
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

  return { cluster, answers, next, failures, director };
}
