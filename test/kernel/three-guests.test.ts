// @module-tag kernel

import { expect, onTestFinished } from 'vitest';
import { missingLines, readGuide, stepsOf, withToken } from '../harness/guide-steps.ts';
import {
  bootedGuests,
  bootId,
  GUESTS,
  type Guest,
  guests,
  progress,
  putFile,
  run,
  runClient,
  scenario,
  setPaused,
  snapshot,
  tryRun,
  waitFor,
} from '../harness/qemu/lab.ts';
import { installBeacon, watchBeacon } from './beacon.ts';
import { DETECTION_MS, loadConfiguration, slowedDown, waitForStart } from './cluster.ts';

const ADDRESS = '10.77.0.100';
const HANG_KERNEL = 'sysctl -q kernel.panic=0; (sleep 1; echo c > /proc/sysrq-trigger) &';

/** Writes through the virtual IP and to node1 directly, which finds a stale primary. Prints each acknowledged row. */
const WRITER = `n=0
while sleep 3; do
  for host in ${ADDRESS} 10.77.0.1; do
    n=$((n + 1))
    timeout 20 psql "$(echo "$0" | sed s/${ADDRESS}/$host/)?connect_timeout=5" -XAtqc \\
      "insert into orders values ($n)" 2> /dev/null && echo $n
  done
done`;

/** Types the tutorial. An emulated CPU needs a longer detection timeout, and longer waits of the commands. */
async function followTutorial(): Promise<void> {
  await bootedGuests();
  const steps = ['Create the cluster', 'Create a database'].flatMap((heading) =>
    stepsOf(readGuide('first-cluster.md', heading)),
  );
  expect(steps.length).toBeLessThanOrEqual(5);
  let [token, url] = ['', ''];
  for (const step of steps) {
    const line = withToken(step.command, token)
      .replace('192.0.2.20', ADDRESS)
      .replace('cluster init', `$& --detection-timeout ${DETECTION_MS}ms`);
    const output = await run(step.node.replace('m', 'node') as Guest, `${line} --timeout 120`);
    expect(missingLines(step, output.replaceAll(/\bnode(?=\d)/g, 'm')), output).toEqual([]);
    token = /hf1\.\S+/.exec(output)?.[0] ?? token;
    url = /^postgresql:\S+/m.exec(output)?.[0] ?? url;
    progress(step.command);
  }
  await putFile('node2', '/root/url', url);
  expect(await runClient('psql', [url, '-Xqc', 'create table orders (id int)'])).toMatchObject({ code: 0 });
  // At their usual intervals, the monitors of three emulated CPUs take more than two real ones.
  await loadConfiguration(slowedDown(await run('node1', 'holdfast configure show pg --timeout 120'), 10));
  await installBeacon(GUESTS);
  await loadConfiguration('primitive beacon ocf:lab:beacon\ncolocation with-primary inf: beacon pg-address');
  await waitForStart('node2', 'beacon', 'node1');
  await run('node2', 'holdfast status --wait well --within 300 --timeout 120');
}

/** Restores the tutorial's cluster, whose primary is on node1, and starts a client. */
async function writingClient(): Promise<{ expectCommits(): Promise<void> }> {
  await snapshot('tutorial', followTutorial);
  const url = await run('node2', 'cat /root/url');
  let printed = '';
  const writer = guests.spawnClient('sh', '-c', WRITER, url.trim());
  writer.stdout?.on('data', (chunk) => {
    printed += chunk;
  });
  onTestFinished(() => void writer.kill());
  const acknowledged = () => printed.split('\n').slice(0, -1);
  const expectCommits = async () => {
    const { length } = acknowledged();
    await waitFor('the client commits', () => acknowledged().length > length + 1, 400);
    const rows = acknowledged();
    const { output } = await runClient('psql', [url.trim(), '-XAtqc', 'select id from orders']);
    expect(rows.filter((id) => !output.split('\n').includes(id))).toEqual([]);
  };
  await expectCommits();
  return { expectCommits };
}

async function awaitReset(guest: Guest, before: string | undefined): Promise<void> {
  expect(before).toBeDefined();
  await waitFor(`${guest} has booted again`, async () => ![undefined, before].includes(await bootId(guest)));
}

async function awaitSuccessor(): Promise<void> {
  await waitForStart('node2', 'beacon', 'node[23]');
}

scenario("the tutorial's database survives a pulled plug", async () => {
  const client = await writingClient();
  await guests.powerOff(guests.machine('node1'));
  await awaitSuccessor();
  await client.expectCommits();
});

scenario(
  'a guest that was paused beyond the failover acknowledges no commit, and stops its services',
  async () => {
    const client = await writingClient();
    const before = await bootId('node1');
    let heardMs = 0;
    watchBeacon((names) => {
      if (names.includes('node1')) heardMs = performance.now();
    });
    await setPaused('node1', true);
    await awaitSuccessor();
    await client.expectCommits();
    await setPaused('node1', false);
    const resumedMs = performance.now();
    await waitFor(
      'node1 has stopped its beacon',
      () => performance.now() - Math.max(heardMs, resumedMs) > 10_000,
    );
    progress(`its beacon ran for ${Math.round(heardMs - resumedMs)} ms after the pause`);
    // It has not waited for the end of its lease and the delay that follows it.
    expect(heardMs - resumedMs).toBeLessThan(2 * DETECTION_MS);
    await run('node2', 'holdfast status --wait node1=online --within 300 --timeout 120');
    progress(`node1 was ${before === (await bootId('node1')) ? 'not ' : ''}reset`);
    await client.expectCommits();
  },
);

for (const [fault, script] of [
  ['kernel hangs', HANG_KERNEL],
  ['daemon is killed', 'systemctl kill --kill-who=main --signal=KILL holdfastd; systemctl stop holdfastd'],
] as const)
  scenario(
    `the emulated watchdog resets a guest whose ${fault}, before its service starts elsewhere`,
    async () => {
      const client = await writingClient();
      const before = await bootId('node1');
      const senders = watchBeacon();
      await waitFor('the beacon is received', () => senders().length > 0);
      await run('node1', `systemctl --quiet disable holdfastd; sync; ${script}`);
      await awaitReset('node1', before);
      await awaitSuccessor();
      await client.expectCommits();
      expect(senders()).toEqual(['node1', expect.stringMatching(/node[23]/)]);
    },
  );

scenario(
  'drivers are loaded as needed, and softdog needs consent and stands still in a hung kernel',
  async () => {
    const client = await writingClient();
    await run('node2', 'holdfast cluster watchdog off --timeout 120; rmmod i6300esb');
    await run('node1', 'echo 1 > "$(echo /sys/bus/pci/drivers/i6300ESB*/0000:*)/remove"');
    const refused = await tryRun('node2', 'holdfast cluster watchdog emulated --timeout 120');
    expect(refused.output).toMatch(
      /on node1, there is no hardware or emulated.*watchdog softdog", if you accept/s,
    );
    expect(await run('node2', 'holdfast cluster watchdog softdog --timeout 120')).toMatch(
      /node1: .*Software Watchdog, softdog\) is armed\nnode2: .*i6300ESB timer, emulated\) is armed/,
    );
    await run('node1', HANG_KERNEL);
    await awaitSuccessor();
    await client.expectCommits();
    expect(await bootId('node1')).toBeUndefined();
  },
);
