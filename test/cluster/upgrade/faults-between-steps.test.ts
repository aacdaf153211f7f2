// @module-tag soak
// @module-tag exclusive
// It builds a release.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ROOT } from '../../harness/paths.ts';
import { pause, until } from '../../harness/timing.ts';
import { DETECTION_MS, LockCheckedCluster } from '../random/lock-checked-cluster.ts';
import { buildReleased, hasReleased, LAST_RELEASE } from './released-version.ts';

const reason =
  namespacesSkipReason() ??
  (hasReleased(LAST_RELEASE) ? undefined : `the history does not go back to ${LAST_RELEASE}`);
if (reason) console.warn(`an upgrade with faults: skipped, ${reason}`);

interface Fault {
  /** Strikes the node that runs `db`. It lasts until the service has returned, unless this ends it. */
  readonly strike: (cluster: LockCheckedCluster, victim: Machine) => Promise<unknown>;
  /** The fault interrupts no service, gets `db` restarted, or gets one node fenced. */
  readonly effect: 'none' | 'restart' | 'fencing';
}

const FAULTS: Readonly<Record<string, Fault>> = {
  'a killed service': {
    strike: (_, victim) => victim.script('kill -9 $(cat /run/locked/db.pid) && rm /run/locked/db.pid'),
    effect: 'restart',
  },
  'a short link cut': {
    strike: async (cluster, victim) => {
      await cluster.cut(victim);
      // This is longer than the detection timeout, but within the tolerance.
      await pause(DETECTION_MS + 500);
      await cluster.heal(victim);
    },
    effect: 'none',
  },
  'a daemon crash': { strike: (_, victim) => victim.signalDaemon('KILL'), effect: 'fencing' },
  'a power loss': { strike: (cluster, victim) => cluster.powerOff(victim), effect: 'fencing' },
  'a lasting link cut': { strike: (cluster, victim) => cluster.cut(victim), effect: 'fencing' },
};

const versionOf = (root: string): string => JSON.parse(readFileSync(`${root}/package.json`, 'utf8')).version;

describe.skipIf(reason).concurrent.each([2, 3])('a rolling upgrade of %i nodes', (nodes) => {
  const cluster = new LockCheckedCluster();
  const type = (command: string) =>
    until(command, 60_000, async () => (await cluster.machine('m1').holdfast(command)) !== undefined);
  const startsOfDb = () => cluster.lines('journal').filter((line) => line.endsWith(' start db')).length;

  beforeAll(() => cluster.start({ nodes, witness: false }, buildReleased(LAST_RELEASE)));
  afterAll(() => cluster.close());

  /** Waits until every node is back with its own version, and the kernel locks show every service running. */
  async function recover(): Promise<void> {
    await cluster.repair();
    // A site without quorum gives up its ticket.
    await type('ticket grant main --force');
    await cluster.settled(120_000);
    await until('every lock to be held', 15_000, () => cluster.unheldLocks().length === 0);
    for (const { client, installed } of cluster.machines)
      expect(await client.daemon()).toMatchObject({ version: versionOf(installed) });
  }

  async function upgrade(machine: Machine): Promise<void> {
    const resets = cluster.resets();
    machine.installed = ROOT;
    await machine.signalDaemon('TERM');
    await until(`the end of ${machine.name}`, 60_000, async () => !(await cluster.isDaemonAlive(machine)));
    await recover();
    expect([cluster.resets(), cluster.lines('violations')]).toEqual([resets, []]);
  }

  async function episode(name: string, { strike, effect }: Fault, victim: Machine): Promise<void> {
    const upgraded = cluster.machines.filter(({ installed }) => installed === ROOT).length;
    const title = `${name} on ${victim.name} (${versionOf(victim.installed)}), ${upgraded} of ${nodes} upgraded`;
    console.log(`${new Date().toISOString()} ${title}`);
    await type('resource cleanup db');
    await type(`resource move db ${victim.name}`);
    await until(`db on ${victim.name}`, 60_000, async () => (await cluster.holderOf('db')) === victim.name);
    await recover();
    const [fenced, starts, journal] = [
      cluster.resets().fenced.length,
      startsOfDb(),
      cluster.lines('journal'),
    ];
    await strike(cluster, victim);
    if (effect === 'none') await pause(4 * DETECTION_MS);
    // Of two nodes that cannot reach each other, the one with the service may win.
    else if (effect === 'fencing')
      await until(`a fencing after ${title}`, 60_000, () => cluster.resets().fenced.length > fenced);
    else await until(`a start after ${title}`, 60_000, () => startsOfDb() > starts);
    await until(`db after ${title}`, 60_000, () => !cluster.unheldLocks().includes('db'));
    await recover();
    expect(cluster.lines('violations'), title).toEqual([]);
    const mayLose = name === 'a lasting link cut' && nodes === 2 ? expect.any(String) : victim.name;
    expect(cluster.resets().fenced.slice(fenced), title).toEqual(effect === 'fencing' ? [mayLose] : []);
    if (effect === 'none') expect(cluster.lines('journal'), title).toEqual(journal);
    await type('resource clear db');
  }

  test('runs nothing twice, and recovers from each fault on each version between its steps', async () => {
    await recover();
    for (const [at, machine] of cluster.machines.entries()) {
      await upgrade(machine);
      const released = cluster.machines[at + 1];
      if (!released) break;
      for (const [name, fault] of Object.entries(FAULTS))
        for (const victim of [machine, released]) await episode(name, fault, victim);
    }
    await until('the new feature level', 30_000, async () =>
      (await cluster.status()).warnings.every((text) => !text.includes('feature level')),
    );
    for (const { logFile } of cluster.machines)
      expect(readFileSync(logFile, 'utf8')).not.toContain('"daemon-failed"');
  });
});
