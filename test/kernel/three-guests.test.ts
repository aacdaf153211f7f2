// @module-tag kernel

import type { ChildProcess } from 'node:child_process';
import { afterAll, expect } from 'vitest';
import { missingLines, readGuide, stepsOf, withToken } from '../harness/guide-steps.ts';
import {
  bootId,
  freshGuests,
  GUESTS,
  type Guest,
  guests,
  progress,
  run,
  runClient,
  scenario,
  setPaused,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import { installBeacon, watchBeacon } from './beacon.ts';
import { loadConfiguration, waitForStart } from './cluster.ts';

/* Each scenario continues from the previous one, because a database does not survive the stall after a restore. */

const ADDRESS = '10.77.0.100';
/** The guests' clocks run this many times slower, so that their emulated CPUs can keep the default timing. */
const SLOWDOWN = 8;
const TOLERANCE_MS = 5000;
const HANG_KERNEL = 'sysctl -q kernel.panic=0; sync; (sleep 1; echo c > /proc/sysrq-trigger) &';
const KILL_DAEMON = 'systemctl kill --kill-who=main --signal=KILL holdfastd; systemctl stop holdfastd';

/** Commits one row after another, and prints those that are acknowledged. Arguments: the URL, and the first row. */
const WRITER = `n=$1
while sleep 3; do
  n=$((n + 1))
  timeout 30 psql "$0?connect_timeout=10" -XAtqc "insert into orders values ($n)" 2> /dev/null && echo $n
done`;

let url = '';
let printed = '';
const writers: ChildProcess[] = [];

afterAll(() => {
  for (const each of writers) each.kill();
});

function startWriter(host: string): ChildProcess {
  const writer = guests.spawnClient('sh', '-c', WRITER, url.replace(ADDRESS, host), `${writers.length}00000`);
  writer.stdout?.on('data', (chunk) => {
    printed += chunk;
  });
  writers.push(writer);
  return writer;
}

/** Waits for further commits, and checks that the database has every acknowledged one. */
async function expectCommits(): Promise<void> {
  const acknowledged = () => printed.split('\n').slice(0, -1);
  const { length } = acknowledged();
  await waitFor('the client commits', () => acknowledged().length > length + 1, 400);
  const rows = acknowledged();
  const { output } = await runClient('psql', [url, '-XAtqc', 'select id from orders']);
  expect(rows.filter((id) => !output.split('\n').includes(id))).toEqual([]);
}

/** Waits until all nodes have rejoined. Returns the node of the primary, and another one. */
async function healthyCluster(): Promise<{ primary: Guest; other: Guest }> {
  const primary = await waitFor(
    'commits wait for either replica',
    async () => {
      // `db status` would take the CPU time that the rejoining node needs. The daemon serves these tools itself.
      const { output } = await tryRun('node3', 'sleep 1; crm_mon -1A; cibadmin -Q -o crm_config');
      const isReplicated = output.match(/sync=waits/g)?.length === 2 && /among=node\d,node\d/.test(output);
      return isReplicated && /Promoted: \[ (node\d)/.exec(output)?.[1];
    },
    600,
  );
  await waitForStart('node3', 'beacon', primary);
  return { primary: primary as Guest, other: GUESTS.find((each) => each !== primary)! };
}

async function awaitSuccessor({ primary, other }: { primary: Guest; other: Guest }): Promise<void> {
  await waitForStart(other, 'beacon', `(?!${primary})node\\d`);
  await expectCommits();
}

scenario("the tutorial's database survives a pulled plug", async () => {
  await freshGuests(SLOWDOWN);
  const steps = ['Create the cluster', 'Create a database'].flatMap((heading) =>
    stepsOf(readGuide('first-cluster.md', heading)),
  );
  expect(steps.length).toBeLessThanOrEqual(5);
  let token = '';
  for (const step of steps) {
    const line = withToken(step.command, token).replace('192.0.2.20', ADDRESS);
    const output = await run(step.node.replace('m', 'node') as Guest, line, 1400);
    expect(missingLines(step, output.replaceAll(/\bnode(?=\d)/g, 'm')), output).toEqual([]);
    token = /hf1\.\S+/.exec(output)?.[0] ?? token;
    url = /^postgresql:\S+/m.exec(output)?.[0] ?? url;
    progress(step.command);
  }
  expect(await runClient('psql', [url, '-Xqc', 'create table orders (id int)'])).toMatchObject({ code: 0 });
  await installBeacon(GUESTS);
  await loadConfiguration(`primitive beacon ocf:lab:beacon
colocation with-primary inf: beacon pg-address`);
  startWriter(ADDRESS);
  await expectCommits();
  const nodes = await healthyCluster();
  await guests.powerOff(guests.machine(nodes.primary));
  await awaitSuccessor(nodes);
  await guests.boot(guests.machine(nodes.primary));
});

scenario(
  'a guest that was paused beyond the failover acknowledges no commit, and stops its services',
  async () => {
    const nodes = await healthyCluster();
    const { primary } = nodes;
    const before = await bootId(primary);
    // This client keeps to the stale primary.
    const direct = startWriter(`10.77.0.${primary.at(-1)}`);
    let heardMs = 0;
    watchBeacon((names) => {
      if (names.includes(primary)) heardMs = performance.now();
    });
    await expectCommits();
    await waitFor('its beacon is received', () => heardMs > 0);
    await setPaused(primary, true);
    await awaitSuccessor(nodes);
    await setPaused(primary, false);
    const resumedMs = performance.now();
    await waitFor(
      'its beacon has stopped',
      () => performance.now() - Math.max(heardMs, resumedMs) > 3000 * SLOWDOWN,
    );
    const ranMs = Math.round((heardMs - resumedMs) / SLOWDOWN);
    progress(`its beacon ran for ${ranMs} ms of its own time after the pause`);
    await expectCommits();
    direct.kill();
    progress(`${primary} was ${before === (await bootId(primary)) ? 'not ' : ''}reset`);
    // It has not waited for the end of its lease and the delay that follows it.
    expect(ranMs).toBeLessThan(TOLERANCE_MS);
  },
);

for (const [fault, script] of [
  ['kernel hangs', HANG_KERNEL],
  ['daemon is killed', KILL_DAEMON],
] as const)
  scenario(
    `the emulated watchdog resets a guest whose ${fault}, before its service starts elsewhere`,
    async () => {
      const nodes = await healthyCluster();
      const { primary } = nodes;
      const before = await bootId(primary);
      expect(before).toBeDefined();
      const senders = watchBeacon();
      await waitFor('the beacon is received', () => senders().length > 0);
      await run(primary, `systemctl --quiet disable holdfastd; sync; ${script}`);
      await waitFor(
        `${primary} has booted again`,
        async () => ![undefined, before].includes(await bootId(primary)),
      );
      await awaitSuccessor(nodes);
      await run(primary, 'systemctl --quiet enable --now holdfastd');
      expect(senders()).toEqual([primary, expect.any(String)]);
    },
  );

scenario(
  'drivers are loaded as needed, and softdog needs consent and stands still in a hung kernel',
  async () => {
    const nodes = await healthyCluster();
    const { primary, other } = nodes;
    const choose = (kind: string) => `holdfast cluster watchdog ${kind}`;
    await run(other, `${choose('off')}; rmmod i6300esb`);
    await run(primary, 'echo 1 > "$(echo /sys/bus/pci/drivers/i6300ESB*/0000:*)/remove"');
    expect((await tryRun(other, choose('emulated'))).output).toMatch(
      new RegExp(`on ${primary}, there is no hardware or emulated.*watchdog softdog", if you accept`, 's'),
    );
    const output = await run(other, choose('softdog'));
    expect(output).toContain(`${primary}: /dev/watchdog0 (Software Watchdog, softdog) is armed`);
    expect(output).toContain(`${other}: /dev/watchdog0 (i6300ESB timer, emulated) is armed`);
    await run(primary, HANG_KERNEL);
    await awaitSuccessor(nodes);
    expect(await bootId(primary)).toBeUndefined();
  },
);
