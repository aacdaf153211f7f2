// @module-tag soak
// @module-tag slow

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseStatements } from '@holdfast/formats';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { editConfiguration } from '../../../packages/libraries/admin/src/configuration/edit-configuration.ts';
import { isMissing } from '../../../resource-agents/test/built-agents.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { baseConfiguration, NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { ROOT, TEST_AGENTS } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';

const skipped = isMissing(
  {
    root: process.getuid?.() === 0,
    'resource-agents': existsSync('/usr/lib/ocf/resource.d/heartbeat/IPaddr2'),
    postgresql: existsSync('/usr/lib/postgresql'),
  },
  'changes of running resources',
);

const TIMED =
  'op start interval=0 timeout=60s op stop interval=0 timeout=60s op monitor interval=5s timeout=30s';

/** A shell script that lists the test services on a host with the operating system's own tools. */
const LIST_SERVICES = `
ip -o -4 address show dev eth2 | grep -o '10[.]77[.]2[.]20[0-9]'
awk '$2 ~ "^/run/disk" { print $2 }' /proc/mounts
ps -C sleep -o args= | grep -o 'sleep 770[0-9]'
ps -C postgres -o args= | grep -o 'postgres -D /run/store[0-9]'
cat /run/strict/* 2> /dev/null
true`;

/** Returns five resources: a virtual IP, a mount, a process, a database and one with a strict agent. */
function resources(place: number, agents: 'first' | 'second' = 'first'): string {
  const first = agents === 'first';
  return `
primitive address ${first ? 'ocf:heartbeat:IPaddr2' : 'ocf:holdfast:vip'} \
  params ip=10.77.2.20${place} cidr_netmask=24 nic=eth2 ${TIMED}
primitive disk ${first ? 'ocf:heartbeat:Filesystem' : 'ocf:holdfast:filesystem'} \
  params device=tmpfs directory=/run/disk${place} fstype=tmpfs ${TIMED}
primitive job ${first ? 'ocf:holdfast:service params command=' : 'ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options='}\
${first ? `"exec sleep 770${place}"` : `770${place}`} ${TIMED}
primitive store ocf:holdfast:database params pgdata=/run/store${place} initdb=true port=543${place} ${TIMED}
primitive strict ocf:test:strict params place=place${place} ${TIMED}
`;
}

function running(place: number): string[] {
  return [
    `10.77.2.20${place}`,
    `/run/disk${place}`,
    `place${place}`,
    `postgres -D /run/store${place}`,
    `sleep 770${place}`,
  ];
}

describe.skipIf(skipped)('changes to running resources of five different agents', () => {
  const cluster = new NamespaceCluster();

  beforeAll(async () => {
    await cluster.open(3, {
      agentDirs: [join(ROOT, 'resource-agents/dist/ocf'), TEST_AGENTS],
      // A killed daemon restarts before its node is declared lost.
      heartbeatIntervalMs: 500,
      detectionTimeoutMs: 15_000,
    });
    await cluster.configure(baseConfiguration(cluster).split('primitive vip')[0] ?? '');
    await put(resources(1));
    await expectOnlyRunning(running(1));
  });

  afterAll(() => cluster.close());

  afterEach((context) => {
    if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
  });

  const client = () => cluster.machines[0]!.client;

  async function put(text: string): Promise<void> {
    const statements = parseStatements(text, { source: 'test' });
    await editConfiguration(client(), (draft) => {
      for (const each of statements) draft.put(each, 'replace');
    });
  }

  /** Returns the test services that are running on all hosts. */
  async function runningServices(): Promise<string[]> {
    const found = await Promise.all(
      cluster.machines.map((machine) => machine.exec('sh', '-c', LIST_SERVICES)),
    );
    return found
      .flatMap((text) => text.trim().split('\n'))
      .filter(Boolean)
      .sort();
  }

  /** Waits until exactly these services run, once each, and checks that the status shows no leftovers. */
  async function expectOnlyRunning(wanted: readonly string[]): Promise<void> {
    await until(`only ${wanted.join(', ') || 'nothing'} to run`, 90_000, async () => {
      const now = await runningServices();
      if (now.join() !== [...wanted].sort().join()) throw new Error(`it is ${now.join(', ')}`);
      const status = await cluster.status();
      if (status.transition?.state !== 'idle') throw new Error(JSON.stringify(status.transition));
      return true;
    });
    const { resources: reported, failures } = await cluster.status();
    expect(reported.filter(({ removed }) => removed)).toEqual([]);
    expect(failures).toEqual([]);
    expect(cluster.power.executed).toEqual([]);
  }

  async function restart(machine: Machine): Promise<void> {
    const pid = readFileSync(join(machine.options.directory, 'holdfastd.pid'), 'utf8').trim();
    await machine.signalDaemon('KILL');
    // A daemon that is killed during disk I/O holds the lock on its store until the I/O completes.
    await until('the end of the daemon', 30_000, () => !existsSync(`/proc/${machine.pid}/root/proc/${pid}`));
    machine.startDaemon();
    await machine.awaitDaemon();
  }

  /** Kills and restarts every daemon in the middle of the transition, starting with the leader. */
  async function restartAll(): Promise<void> {
    const { leader } = await cluster.status();
    const machines = [...cluster.machines].sort(
      (a, b) => Number(b.name === leader) - Number(a.name === leader),
    );
    for (const machine of machines) await restart(machine);
  }

  test('changed parameters replace the old instances', async () => {
    await put(resources(2));
    await expectOnlyRunning(running(2));
  });

  test('changed parameters replace the old instances even if every daemon restarts meanwhile', async () => {
    await put(resources(3));
    await restartAll();
    await expectOnlyRunning(running(3));
  });

  test('changed agents replace the old instances', async () => {
    await put(resources(4, 'second'));
    await expectOnlyRunning(running(4));
  });

  test('renamed resources run once each, under their new names', async () => {
    const ids = ['address', 'disk', 'job', 'store', 'strict'];
    await editConfiguration(client(), (draft) => {
      for (const id of ids) draft.rename(id, `new-${id}`);
    });
    await expectOnlyRunning(running(4));
    const reported = (await cluster.status()).resources.map(({ id }) => id);
    expect(reported.sort()).toEqual([
      'fence',
      'new-address',
      'new-disk',
      'new-job',
      'new-store',
      'new-strict',
    ]);
  });

  test('deleted resources stop even if every daemon restarts meanwhile', async () => {
    await editConfiguration(client(), (draft) =>
      draft.delete(['address', 'disk', 'job', 'store', 'strict'].map((id) => `new-${id}`)),
    );
    await restartAll();
    await expectOnlyRunning([]);
  });

  test('clones with notify=true run once even if the agent lacks notify, and stop when deleted', async () => {
    const began = Date.now();
    await put(`
primitive kept ocf:pacemaker:Stateful op monitor interval=5s
clone kept-clone kept meta notify=true clone-max=1
primitive unwatched ocf:pacemaker:Stateful
clone unwatched-clone unwatched meta notify=true clone-max=1
primitive deaf ocf:pacemaker:Dummy op monitor interval=5s
clone deaf-clone deaf meta notify=true clone-max=1
`);
    const ids = ['kept', 'unwatched', 'deaf'];
    const states = async () => {
      const list =
        'find /run /var/run -maxdepth 2 -name "*.state" 2> /dev/null | xargs -r -n 1 basename | sort -u';
      const found = await Promise.all(cluster.machines.map((machine) => machine.exec('sh', '-c', list)));
      return found.flatMap((text) => text.trim().split('\n').filter(Boolean)).sort();
    };
    await until('the clones', 60_000, async () => (await states()).length === ids.length);
    // A wrongly handled notification would become visible after the next monitors.
    await pause(8000);
    const status = await cluster.status();
    for (const id of ids)
      expect(status.resources.find((each) => each.id === id)).toMatchObject({
        role: 'Started',
        failed: false,
      });
    expect(status.failures).toEqual([]);
    const transitions = cluster
      .logs(100_000)
      .split('\n')
      .filter((line) => line.includes('"transition-ended"'));
    const failed = transitions.filter((line) => {
      const { time, failed: count } = JSON.parse(line) as { time: number | string; failed: number };
      return count > 0 && new Date(time).getTime() > began;
    });
    expect(failed).toEqual([]);
    await editConfiguration(client(), (draft) => draft.delete(ids.flatMap((id) => [`${id}-clone`, id])));
    await until('their end', 60_000, async () => (await states()).length === 0);
    await expectOnlyRunning([]);
  });

  test('a resource with a misspelled parameter causes no fencing and can be deleted', async () => {
    await editConfiguration(
      client(),
      (draft) => {
        for (const each of parseStatements('primitive typo ocf:test:strict params palce=here', {
          source: 'test',
        }))
          draft.put(each);
      },
      { force: true },
    );
    // The nodes report their probe results at different times.
    await until('its failure', 30_000, async () => {
      const report = (await cluster.status()).resources.find(({ id }) => id === 'typo');
      expect(report).toMatchObject({ role: 'Stopped', failed: true, blocked: true, nodes: [] });
      expect(report?.reason).toContain('parameter place is required');
      return true;
    });
    await pause(10_000);
    await editConfiguration(client(), (draft) => draft.delete(['typo']));
    await expectOnlyRunning([]);
  });
});
