import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { viewSince } from '../../harness/clients/client-view.ts';
import { type GuideStep, missingLines, readGuide, stepsOf } from '../../harness/guide-steps.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { pause, SHIPPED_TIMING, until } from '../../harness/timing.ts';
import { type EventContext, TWO_MACHINE_EVENTS } from './events.ts';

const PAGE = 'two-machines.md';
const DOCUMENT = readGuide(PAGE);
/** Long enough for a node to stop a resource and for a fence device to be retried. Milliseconds. */
const WATCHED_MS = 12_000;
/** Time that the fence device of a typical server takes. Milliseconds. */
const POWER_MS = 1000;

/**
 * Slack added to the documented times, which assume dedicated CPUs (test/bench measures them). It is half of the 20 s
 * that a leader waits for unreachable nodes, so one needless wait of that kind still fails the test.
 */
const BUSY_MS = 10_000;

const OBJECT = 'watchdogs and an S3 tiebreaker';
const WITHOUT_FENCE_DEVICE = ['no fencing', OBJECT];
const STORE_PORT = 9000;
const STORE = `http://${CLIENT_ADDRESS}:${STORE_PORT}/shop/ha`;

/** The rows of the document's event table: the event, then one cell for each setup. */
const [SETUPS = [], , ...EVENTS] = DOCUMENT.slice(DOCUMENT.indexOf('| event |'))
  .split('\n\n', 1)[0]!
  .split('\n')
  .map((line) => line.split('|').slice(1, -1))
  .map((cells) => cells.map((cell) => cell.trim()));

/** Returns the commands of a section, except `status`, whose output depends on the setup. */
function stepsIn(heading: string): GuideStep[] {
  return stepsOf(readGuide(PAGE, heading)).filter(({ command }) => !command.startsWith('holdfast status'));
}

/** Runs a command of the document as `typed`, and compares its output with the document's. */
async function runStep(machine: Machine, step: GuideStep, typed: string): Promise<string> {
  const output = await machine.holdfast(`${typed.replace('holdfast ', '')} 2>&1`);
  expect(missingLines(step, output), output).toEqual([]);
  return output;
}

/** Returns the arguments of the document's command that begins with these words. */
function documentedArguments(words: string): string {
  const step = stepsOf(DOCUMENT).find(({ command }) => command.startsWith(`holdfast ${words}`));
  return step?.command.replace('holdfast ', '') ?? '';
}

/** Runs the document's commands for this setup in order. */
async function setUp(cluster: NamespaceCluster, setup: string): Promise<void> {
  const names = cluster.machines.map(({ name }) => name);
  const socket = cluster.powerSocket;
  const text = (/```\n(primitive power[^`]*)```/.exec(DOCUMENT)?.[1] ?? '')
    .split('\n')
    .filter((line) => !WITHOUT_FENCE_DEVICE.includes(setup) || !line.includes('stonith:'))
    .map((line) =>
      line.replace(
        /fence_ipmilan params (\S+) .*/,
        `fence_rack meta provides=power params $1 socket="${socket}"`,
      ),
    )
    .map((line) => line.replace('192.0.2.10 ', `${VIRTUAL_IP} `));
  const file = join(cluster.directory, 'shop.crm');
  writeFileSync(file, text.join('\n'));
  const key = join(cluster.directory, 'key');
  writeFileSync(key, 'ID SECRET\n');
  const token = join(cluster.directory, 'token');
  for (const step of stepsIn('Set up the cluster')) {
    const { node: name, command } = step;
    if (!names.includes('m3') && (name === 'm3' || command.includes('--witness'))) continue;
    if (setup !== OBJECT && /cluster watchdog|cluster tiebreaker/.test(command)) continue;
    const typed = command
      .replace('cluster join', `$& < ${token}`)
      .replace('shop.crm', file)
      .replace(/s3:\S+/, STORE)
      .replace('FILE', key);
    const output = await runStep(cluster.machine(name), step, typed);
    const [made] = /\bhf1\.\S+/.exec(output) ?? [];
    if (made) writeFileSync(token, made);
  }
}

/** Starts an object store on the client network. */
async function startObjectStore({ network }: NamespaceCluster): Promise<ChildProcess> {
  const program = fileURLToPath(new URL('../../harness/rack/object-server.mjs', import.meta.url));
  const store = network.spawnInteractive(process.execPath, program, CLIENT_ADDRESS, String(STORE_PORT));
  await once(store.stdout!, 'data');
  return store;
}

/** Fences each node once while it is idle, as the document describes. In the document m2 is the idle node. */
async function testFencing(cluster: NamespaceCluster, { runner, idle }: EventContext): Promise<void> {
  const named = (text: string) =>
    text.replace(/\bm[12]\b/g, (name) => (name === 'm2' ? idle.name : runner.name));
  for (const step of stepsIn('Test fencing')) {
    const before = cluster.power.executed.length;
    await runStep(cluster.machine(named(step.node)), step, named(step.command));
    if (step.command.startsWith('holdfast node fence'))
      await until('the fence device', 60_000, () => cluster.power.executed.length > before);
    await cluster.settled();
  }
}

const reason = namespacesSkipReason();
if (reason) console.warn(`two nodes: skipped, ${reason}`);

const OTHER_CASES = 'other cases';

/** What the system tier runs of a setup, where the soak tier runs the rest. */
export const IS_COMMON = {
  fenceDevices: (event: string) => event !== 'a fence device that takes 20000 ms',
  object: (event: string) => ['the active node crashes', OTHER_CASES].includes(event),
  /** The events in which this setup differs most from fence devices alone. */
  witness: (event: string) =>
    [
      'the active node crashes',
      'the link is cut',
      'both nodes lose power, and one returns',
      OTHER_CASES,
    ].includes(event),
};

/**
 * Defines tests for the events of the document.
 * @param setup a column of its event table
 * @param takes selects the events; `OTHER_CASES` stands for the tests that are no row of the table
 */
export function testTwoMachines(setup: string, takes: (event: string) => boolean = () => true): void {
  describe.skipIf(reason)(`two nodes with ${setup}`, () => {
    const cluster = new NamespaceCluster();
    const seconds: string[] = [];
    const watchdogs = new Map<Machine, WatchdogDevice>();
    let store: ChildProcess | undefined;
    let beganMs = 0;

    /** Gives a node a new watchdog, which lasts until the next power loss. */
    async function equip(machine: Machine): Promise<void> {
      watchdogs.get(machine)?.stop();
      const reset = async () => {
        // The watchdog of a host that is powered off cannot fire.
        if (!machine.poweredOn) return;
        await cluster.powerOff(machine);
        await cluster.boot(machine);
      };
      const device = new WatchdogDevice(machine, reset);
      watchdogs.set(machine, device);
      await device.install();
      await device.makeAdjustable();
    }

    async function eventContext(): Promise<EventContext> {
      const name = await until('the address to run', 30_000, () => cluster.holderOf('address'));
      const idle = cluster.machine(name === 'm1' ? 'm2' : 'm1');
      // A node that has just rejoined is online shortly before it is allowed to continue alone.
      await pause(2000);
      return { cluster, runner: cluster.machine(name), idle };
    }

    beforeAll(async () => {
      const count = setup.endsWith('witness') ? 3 : 2;
      if (setup === OBJECT) cluster.equip = equip;
      // The document states its times for the default timing.
      const settings = { ...SHIPPED_TIMING, ...(setup === OBJECT ? { watchdog: WatchdogDevice.path } : {}) };
      await cluster.open(count, settings, undefined, async () => {
        if (setup === OBJECT) store = await startObjectStore(cluster);
        await setUp(cluster, setup);
      });
      cluster.power.delayMs = POWER_MS;
      if (setup === OBJECT) {
        const isArmed = () => [...watchdogs.values()].every((device) => device.isArmed);
        await until('armed watchdogs', 60_000, isArmed);
      }
      if (WITHOUT_FENCE_DEVICE.includes(setup)) return;
      await testFencing(cluster, await eventContext());
      expect((await cluster.status()).warnings.join()).not.toContain('has never been tested');
    });

    afterAll(async () => {
      console.log([`two nodes with ${setup}`, ...seconds].join('\n'));
      store?.kill();
      for (const device of watchdogs.values()) device.stop();
      await cluster.close();
    });

    afterEach((context) => {
      if (context.task.result?.state === 'fail') console.error(cluster.logs(60));
    });

    const column = SETUPS.indexOf(setup);
    const documented = EVENTS.filter((cells) => cells[column] !== '-');
    /** Compares what the client sees with the documented outcome, before the event is repaired. */
    async function watch(claim: string, { runner, idle }: EventContext): Promise<void> {
      const view = () => viewSince(cluster.observer!, beganMs);
      const [, atMost] = /^(?:failover|switchover), (\d+) s$/.exec(claim) ?? [];
      if (atMost) {
        const hasMoved = () => view().servedBy.at(-1) === idle.name && !view().isAway;
        const limitMs = Number(atMost) * 1000 + BUSY_MS;
        await until('the service elsewhere', limitMs + 30_000, hasMoved);
        expect(view().awayMs).toBeLessThan(limitMs);
        expect(view().servedBy.slice(-2)).toEqual([runner.name, idle.name].slice(-view().servedBy.length));
        return;
      }
      await pause(Math.max(0, beganMs + WATCHED_MS - Date.now()));
      expect(view().isAway).toBe(claim !== 'no outage');
      if (claim === 'down until you confirm') await confirmOff(runner, idle);
    }

    /** Runs the document's `node confirm` command on the surviving node. */
    async function confirmOff(dead: Machine, left: Machine): Promise<void> {
      const command = documentedArguments('node confirm');
      await left.holdfastOnTerminal(command.replace('m2', dead.name));
      await until('the confirmed failover', 60_000, () => !viewSince(cluster.observer!, beganMs).isAway);
      expect(await left.holdfast('audit')).toContain('seen by Ann');
    }

    for (const { 0: event = '', [column]: claim = '' } of documented.filter(([event = '']) => takes(event)))
      test(`${event}: ${claim}`, async () => {
        const { happen, repair, mayReset, maxResets = 1 } = TWO_MACHINE_EVENTS[event]!;
        const now = await eventContext();
        const observer = cluster.observer!;
        beganMs = Date.now();
        try {
          await happen(now);
          await watch(claim, now);
          seconds.push(`${event}: down for ${(viewSince(observer, beganMs).awayMs / 1000).toFixed(1)} s`);
        } finally {
          await repair?.(now);
        }
        await cluster.settled();
        await until('the service', 60_000, () => !viewSince(observer, beganMs).isAway);
        if (claim === 'no outage')
          expect(viewSince(observer, beganMs)).toMatchObject({ servedBy: [now.runner.name], awayMs: 0 });
        const reset = cluster.power.executed
          .filter(({ atMs }) => atMs > beganMs)
          .map(({ machine }) => machine);
        const allowed = mayReset?.(now).map(({ name }) => name) ?? [];
        expect(reset.filter((name) => !allowed.includes(name))).toEqual([]);
        expect(reset.length).toBeLessThanOrEqual(maxResets);
        expect(observer.running).toBe(true);
        expect(observer.overlapsSince(beganMs)).toEqual([]);
      });

    if (setup === 'fence devices')
      for (const delayMs of [100, 20_000].filter((ms) => takes(`a fence device that takes ${ms} ms`)))
        test(`only one of the two nodes is fenced, with a fence device that takes ${delayMs} ms`, async () => {
          const { runner, idle } = await eventContext();
          cluster.power.delayMs = delayMs;
          const orders = () => cluster.power.executed.filter(({ atMs }) => atMs > beganMs);
          await runner.client.fence({ node: idle.name, action: 'reboot' }, { timeoutMs: 60_000 });
          await cluster.settled();
          beganMs = Date.now();
          await cluster.cut(idle);
          await until('a reset', delayMs + 40_000, () => orders().length > 0);
          // The power-on is an order of its own, for which the device takes as long.
          await until('its return', delayMs + 20_000, () => idle.poweredOn);
          // A rebooted node that wrongly fenced its peer would do so now. A request is pending as soon as it is sent.
          await pause(8000);
          expect(cluster.power.pending).toBe(0);
          await cluster.heal(idle);
          await cluster.settled();
          expect(orders().map(({ machine }) => machine)).toEqual([idle.name]);
          expect(viewSince(cluster.observer!, beganMs)).toMatchObject({ servedBy: [runner.name], awayMs: 0 });
        });

    if (!takes(OTHER_CASES)) return;

    if (setup === OBJECT)
      test('cluster tiebreaker shows the object store and its role, and no warning demands fencing', async () => {
        const { runner } = await eventContext();
        const shown = await runner.holdfast('cluster tiebreaker');
        expect(shown).toMatch(
          new RegExp(
            'm1: can use the object store .*\\nm2: can use the object store .*\\n' +
              'The S3 tiebreaker decides which node continues if m1, m2 lose contact\\.',
          ),
        );
        expect((await cluster.status()).warnings.join()).not.toContain('No fencing');
        expect(await runner.holdfast('cluster check').catch(String)).toMatch(
          /ok +fencing +by watchdog only \(armed on every node\)/,
        );
      });

    if (setup === 'fence devices')
      test('node fence shows the affected resources before it asks for confirmation', async () => {
        const { runner } = await eventContext();
        const before = cluster.power.executed.length;
        const asked = await runner.holdfastOnTerminal(`node fence ${runner.name}`, 'n').catch(String);
        expect(asked).toMatch(
          new RegExp(`address stops on ${runner.name} and starts on m\\d\\s+Continue\\?`),
        );
        expect(cluster.power.executed).toHaveLength(before);
      });

    if (setup === 'no fencing')
      test('a fence device that one node cannot reach is reported before it is needed', async () => {
        const { runner, idle } = await eventContext();
        const file = join(cluster.directory, 'far.crm');
        const params = `from=${runner.name} pcmk_host_list="m1 m2" socket="${cluster.powerSocket}"`;
        writeFileSync(
          file,
          `primitive far stonith:fence_far meta provides=power params ${params} op monitor interval=60s\nlocation near far 100: ${runner.name}`,
        );
        await runner.holdfast(`configure load ${file}`);
        const provable = async () =>
          (await runner.client.status()).forecast?.filter(({ proof }) => proof).map(({ member }) => member);
        await until('the trial', 60_000, async () => (await provable())?.join() === idle.name);
        const documented = await runner.holdfast('status');
        expect(documented).toContain(`${idle.name} cannot reach fence device far`);
        expect(documented).not.toContain('can survive the failure of any');
        expect(await runner.holdfast('cluster check').catch(String)).toContain(
          `${idle.name} cannot reach fence device far: exit code 1: no route to the fence device`,
        );
        await runner.holdfast('configure delete near far');
        expect(cluster.power.executed).toEqual([]);
      });

    // This test excludes one node from the cluster, so it must run last.
    if (setup === 'no fencing')
      test('a stopped node that is the only survivor recovers with the documented command', async () => {
        const { runner, idle } = await eventContext();
        await idle.holdfast('cluster stop');
        await until(`the end of the daemon on ${idle.name}`, 60_000, () => !idle.daemonRuns());
        beganMs = Date.now();
        await cluster.powerOff(runner);
        idle.startDaemon();
        await idle.awaitDaemon();
        // The status names the command only after ten minutes.
        await until('the lack of quorum', 60_000, async () =>
          /is\s+waiting\s+for/.test(await idle.holdfast('status')),
        );
        const documented = documentedArguments('cluster recover');
        const command = documented.replace('m1', idle.name).replace('"m2 was destroyed"', 'TEXT');
        await idle.holdfast(command);
        await confirmOff(runner, idle);
      });
  });
}
