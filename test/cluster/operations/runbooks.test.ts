// @module-tag soak

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/client';
import { describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';
import { ShopCluster } from './runbooks/shop-cluster.ts';
import { Transcript } from './runbooks/transcript.ts';

/** The incident ID that the pages show. */
const EXAMPLE_INCIDENT = 'i4k2x9a';

interface Context {
  readonly cluster: ShopCluster;
  readonly page: Transcript;
  /** Runs the commands under a heading of the page, or the next `count` of them. */
  readonly run: (section: string, count?: number) => Promise<void>;
}

const skipReason = namespacesSkipReason() ?? (existsSync('/usr/sbin/nginx') ? undefined : 'nginx is missing');
/** The recovery of PostgreSQL needs hosts with systemd, and postgresql-guide.test.ts follows it. */
const covered = ['recover-postgresql.md'];

/** Defines a test that causes the faults of a runbook, and must run every command on its page. */
function runbook(name: string, scenario: (context: Context) => Promise<void>): void {
  covered.push(`${name}.md`);
  test(name, async ({ skip, expect }) => {
    skip(skipReason !== undefined, skipReason);
    const page = new Transcript(`runbooks/${name}.md`, expect);
    await withCluster(3, page, scenario);
    expect(page.remaining).toEqual([]);
  });
}

async function withCluster(nodes: number, page: Transcript, scenario: (context: Context) => Promise<void>) {
  const cluster = new ShopCluster();
  const shell = (node: string, line: string) => cluster.type(node, line);
  try {
    await cluster.openShop(nodes);
    await scenario({ cluster, page, run: (section, count) => page.run(shell, section, count) });
  } catch (error) {
    console.error(cluster.logs());
    throw error;
  } finally {
    await cluster.close();
  }
}

const warns = (code: string) => (status: StatusReport) =>
  status.warningDetails?.some((each) => each.code === code) === true;
const hasIncident = (code: string) => (status: StatusReport) =>
  status.incidents?.some((each) => each.code === code) === true;
const isIdle = ({ transition }: StatusReport) => transition?.state === 'idle';

function daemonIs(cluster: ShopCluster, node: string, state: string): Promise<boolean> {
  return until(`the daemon of ${node} to be ${state}`, 60_000, async () => {
    return (await cluster.type(node, 'systemctl is-active holdfastd')).trim() === state;
  });
}

async function powerOff(cluster: ShopCluster, ...nodes: string[]): Promise<void> {
  await Promise.all(nodes.map((node) => cluster.powerOff(cluster.machine(node))));
}

describe.concurrent('the runbooks work as printed', () => {
  runbook('service-does-not-start', async ({ cluster, page, run }) => {
    for (const { name } of cluster.machines)
      await cluster.type(name, 'sed -i s/listen/lisen/ /etc/nginx/nginx.conf');
    await cluster.type('m1', 'holdfast resource restart web');
    const { incidents = [] } = await cluster.reaches(
      'the outage',
      (status) => hasIncident('RESOURCE_DOWN')(status) && status.failures.length === 3 && isIdle(status),
    );
    page.values.set(EXAMPLE_INCIDENT, incidents[0]?.id ?? '');
    for (const section of ['Symptom', 'Ask why', 'Read the error', 'Repair every node', 'Clear the failures'])
      await run(section);
    await cluster.atHome();
    await run('Check');
  });

  runbook('node-cannot-be-fenced', async ({ cluster, page, run }) => {
    const loseWithDevice = async (shop: ShopCluster, isReported: (status: StatusReport) => boolean) => {
      shop.power.dead = true;
      await powerOff(shop, 'm2');
      await shop.reaches('the failed fencing', isReported);
    };
    await loseWithDevice(cluster, hasIncident('FENCING_FAILED'));
    await run('Symptom');
    await run('Confirm that the host is off');
    cluster.power.dead = false;
    await cluster.boot(cluster.machine('m2'));
    await cluster.atHome();
    await run('Bring the node back');
    await cluster.atHome();
    await run('Check');

    await loseWithDevice(cluster, hasIncident('FENCING_FAILED'));
    cluster.power.dead = false;
    await run('Repair the fence device');
    await powerOff(cluster, 'm1', 'm2', 'm3');

    await withCluster(2, page, async (pair) => {
      await loseWithDevice(pair.cluster, ({ warnings }) =>
        warnings.join().includes('power state of m2 is unknown'),
      );
      await pair.run('In a two-node cluster');
    });
  });

  runbook('no-quorum', async ({ cluster, run }) => {
    for (const node of ['m2', 'm3']) await cluster.type(node, 'systemctl disable holdfastd');
    await powerOff(cluster, 'm2', 'm3');
    for (const node of ['m2', 'm3']) await cluster.boot(cluster.machine(node));
    await cluster.reaches(
      'the loss of quorum',
      (status) => !status.quorate && hasIncident('NO_QUORUM')(status),
    );
    for (const section of ['Symptom', 'Look at the missing nodes', 'Bring a majority back'])
      await run(section);
    await cluster.atHome();
    await run('Check');

    await cluster.reaches('the end of the first incident', (status) => !hasIncident('NO_QUORUM')(status));
    cluster.power.dead = true;
    await powerOff(cluster, 'm2', 'm3');
    await cluster.reaches(
      'the loss of quorum',
      (status) => !status.quorate && hasIncident('NO_QUORUM')(status),
    );
    await run('If the majority is permanently lost');
  });

  runbook('dead-disk', async ({ cluster, run }) => {
    const m2 = cluster.machine('m2');
    cluster.power.keepsOff.add('m2');
    await powerOff(cluster, 'm2');
    await until('the failover', 60_000, async () => (await cluster.holderOf('web')) === 'm1');
    const store = join(m2.disk, 'state/store');
    for (const entry of readdirSync(store, { recursive: true, withFileTypes: true }))
      if (entry.name.startsWith('MANIFEST'))
        writeFileSync(join(entry.parentPath, entry.name), 'x'.repeat(99));
    await cluster.boot(m2);
    await daemonIs(cluster, 'm2', 'failed');
    for (const section of [
      'Symptom',
      'Make sure that the node is fenced',
      'Empty the state directory',
      'Join again',
    ])
      await run(section);
    await cluster.atHome();
    await run('Check');
  });

  runbook('replace-host', async ({ cluster, run }) => {
    const m2 = cluster.machine('m2');
    await run('Take the old host out');
    await powerOff(cluster, 'm2');
    cluster.install(m2);
    await cluster.boot(m2);
    await run('Keep resources off the node');
    await run('Join under the old name');
    await run('Test fencing');
    await run('Allow resources again');
    await cluster.atHome();
    await run('Check');
  });

  runbook('renumber-host', async ({ cluster, run }) => {
    const renumber = (node: string, address: string) =>
      cluster.type(node, `ip address flush scope global; ip address add ${address}/24 dev eth0`);
    await run('Stop the node');
    await renumber('m2', '192.0.2.22');
    await run('Change the address');
    await run('Tell the cluster');
    await run('Start the node');
    await cluster.atHome();
    await run('Check');

    await run('Stop the cluster');
    for (const { name } of cluster.machines) {
      await daemonIs(cluster, name, 'inactive');
      await renumber(name, `198.51.100.${name.slice(1)}`);
    }
    await run('Renumber the hosts');
    await run('Start one node');
    await cluster.reaches('the lack of quorum', warns('NO_QUORUM'));
    await run('Give it the new addresses');
    await run('Start the other nodes');
  });

  runbook('site-power-failure', async ({ cluster, page, run }) => {
    // A node records what runs only two seconds after a change.
    await pause(6000);
    await powerOff(cluster, 'm1', 'm2', 'm3');
    cluster.power.keepsOff.add('m3');
    await cluster.boot(cluster.machine('m1'));
    await cluster.reaches('the lack of quorum', warns('NO_QUORUM'));
    await run('Symptom');
    await cluster.boot(cluster.machine('m2'));
    await run('Wait for a majority');
    await run('Wait for the services');
    await cluster.boot(cluster.machine('m3'));
    await cluster.atHome();
    await run('Check');
    const id = await until('the incident', 60_000, async () => {
      const { incidents } = JSON.parse(await cluster.type('m1', 'holdfast history incident --json'));
      return (incidents as { id: string; code: string }[]).find(({ code }) => code === 'CLUSTER_OUTAGE')?.id;
    });
    page.values.set(EXAMPLE_INCIDENT, id);
    await run('Review the outage');
    await run('Before a planned power cut');
  });

  test('the daily routine', async ({ skip, expect }) => {
    skip(skipReason !== undefined, skipReason);
    const page = new Transcript('operations.md', expect);
    await withCluster(3, page, async ({ cluster, run }) => {
      await run('Every day');
      await run('Before and after a change');
      await run('Work on a host');
      await cluster.atHome();
      await run('Every month');
    });
    expect(page.remaining).toEqual([]);
  });
});

test('every runbook has a scenario', () => {
  expect(covered.toSorted()).toEqual(readdirSync(join(ROOT, 'docs/runbooks')).sort());
});
