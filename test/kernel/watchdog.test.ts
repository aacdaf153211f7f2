// @module-tag kernel

import { expect } from 'vitest';
import {
  bootedGuests,
  bootId,
  GUESTS,
  guests,
  run,
  scenario,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import { pause } from '../harness/timing.ts';
import { BEACON, installBeacon, watchBeacon } from './beacon.ts';
import { joinCluster, loadConfiguration, startDaemon, unfencedCluster, waitForStart } from './cluster.ts';

/** With `freeze`, a node without quorum leaves the beacon running, so that only the watchdog can end it. */
const OPTIONS = 'property fencing-watchdog-timeout=15s no-quorum-policy=freeze';

async function prepare(): Promise<void> {
  await unfencedCluster();
  await Promise.all([startDaemon('node3'), installBeacon(GUESTS)]);
  await joinCluster('node3', '--witness');
  await loadConfiguration(`${OPTIONS}\n${BEACON}`);
  await waitForStart('node1', 'beacon', 'node2');
  await waitFor('the witness votes and the watchdogs are armed', async () => {
    const { output } = await tryRun('node1', 'holdfast cluster check');
    return output.includes('with 3 votes') && output.includes('armed on every node');
  });
}

scenario('the watchdog resets a partitioned node before its resource starts elsewhere', async () => {
  await snapshot('watchdog', prepare);
  const senders = watchBeacon();
  const before = await Promise.all(GUESTS.map(bootId));
  expect(before).not.toContain(undefined);
  await waitFor('the beacon is received from node2', () => senders().includes('node2'));

  await guests.cut(guests.machine('node2'));
  await waitFor('the beacon is received from node1', () => senders().includes('node1'));
  await waitFor(
    'node2 has booted again',
    async () => ![undefined, before[1]].includes(await bootId('node2')),
  );

  expect(senders()).toEqual(['node2', 'node1']);
  expect(await Promise.all([bootId('node1'), bootId('node3')])).toEqual([before[0], before[2]]);
  // Either of the remaining voters may be the leader.
  const journal = 'journalctl -b -u holdfastd -o cat';
  const logs = await Promise.all([run('node1', journal), run('node3', journal)]);
  expect(logs.join()).toContain('node2 has stopped its resources, or its watchdog has reset it');
});

/** The driver's default. */
const DEVICE_TIMEOUT_MS = 30_000;

/* A snapshot is restored as the incoming half of a migration, in a new process of QEMU. */
scenario('an emulated watchdog stands still during a snapshot or migration, and stays armed', async () => {
  const feed = async () => {
    await bootedGuests();
    const feeder = 'until [ -e /run/starve ]; do echo; sleep 1; done; exec sleep infinity';
    await run('node1', `setsid sh -c '${feeder}' > /dev/watchdog 2> /dev/null < /dev/null &`);
  };
  await snapshot('fed', feed);
  const before = await waitFor('node1 answers', () => bootId('node1'));
  await guests.close();
  await pause(DEVICE_TIMEOUT_MS + 5000);
  await snapshot('fed', feed);
  expect(await waitFor('node1 answers', () => bootId('node1'))).toBe(before);
  await run('node1', 'touch /run/starve');
  await waitFor('node1 has booted again', async () => ![undefined, before].includes(await bootId('node1')));
});
