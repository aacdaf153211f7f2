// @module-tag soak
// @module-tag slow

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { importKeepalived } from '../../../packages/compat/importers/src/index.ts';
import { primitivesOf } from '../../../packages/shared/model/src/index.ts';
import { checkServer } from '../../../resource-agents/ocf/pool/check-server.ts';
import { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { Switch } from '../../harness/rack/switch.ts';
import { scaled, until } from '../../harness/timing.ts';
import { CONFIGURATIONS, fileOf, GLOBALS } from './keepalived-configurations.ts';
import { enterPhase, equip, type HostState, intervalOf, observe, runsOf } from './observed-host.ts';

const skipReason =
  namespacesSkipReason() ?? (existsSync('/usr/sbin/keepalived') ? undefined : 'keepalived is missing');
if (skipReason) console.log(`skipped: the comparison with keepalived: ${skipReason}`);

const FILES = Object.keys(GLOBALS) as (keyof typeof GLOBALS)[];
const PHASE_TIMEOUT_MS = 150_000;
/** Number of runs after which a wrong `rise` or `fall` would have moved an address. */
const DECISIVE_RUNS = 6;

describe.skipIf(skipReason)('imported configurations behave as under keepalived', () => {
  const cluster = new NamespaceCluster();
  const network = new Switch();
  /** The hosts that run keepalived. They have the names and addresses of the nodes, on a switch of their own. */
  const originals: Machine[] = [];

  async function startKeepalived(): Promise<void> {
    await network.start(join(cluster.directory, 'keepalived-switch'));
    for (const [at, name] of ['m1', 'm2'].entries()) {
      const directory = join(cluster.directory, `keepalived-${name}`);
      mkdirSync(directory);
      const machine = new Machine({ name, directory, addresses: [], root: '', fenceAgents: '' });
      originals.push(machine);
      await machine.powerOn();
      await network.connect(machine, at + 1);
      await equip(machine);
      // VRRP for IPv6 needs a link-local address that has passed duplicate address detection.
      await until(
        'IPv6',
        30_000,
        async () => (await machine.exec('ip', 'address', 'show', 'tentative')) === '',
      );
      for (const file of FILES) {
        writeFileSync(join(machine.disk, `${file}.conf`), fileOf(file, name), { mode: 0o644 });
        const flags = '-n -l -P -f /srv/$0.conf -p /run/$0.pid -r /run/$0-vrrp.pid';
        await machine.script(`setsid keepalived ${flags} > /srv/$0.log 2>&1 < /dev/null &`, file);
      }
      // If both hosts started at once, either could be the master for a moment.
      await until('the first master', PHASE_TIMEOUT_MS, async () => {
        const states = await Promise.all(originals.map(observe));
        return CONFIGURATIONS.every(({ address }) => mastersOf(address, states) === 'm1');
      });
    }
  }

  async function startHoldfast(): Promise<void> {
    cluster.equip = equip;
    cluster.power.keepsOff.add('m1');
    await cluster.open(2, { detectionTimeoutMs: 8000 });
    cluster.observer?.stop();
    const socket = cluster.powerSocket;
    await cluster.configure(
      `primitive fence stonith:fence_rack meta provides=power params socket="${socket}" pcmk_host_list="m1 m2"`,
    );
    const m1 = cluster.machine('m1');
    for (const file of FILES) {
      for (const host of ['m1', 'm2'])
        writeFileSync(join(m1.disk, `${file}-${host}.conf`), fileOf(file, host));
      await m1.holdfast(
        `import keepalived m1=/srv/${file}-m1.conf m2=/srv/${file}-m2.conf --out /srv/${file}`,
        60_000,
      );
    }
    await m1.script('cat /srv/*/cluster.crm > /srv/all.crm');
    await m1.holdfast('configure load /srv/all.crm --yes', PHASE_TIMEOUT_MS);
  }

  function mastersOf(address: string, states: readonly (HostState | undefined)[]): string {
    const holds = (state?: HostState) => state?.addresses.some((line) => line.includes(` ${address}/`));
    return states.flatMap((state, at) => (holds(state) ? `m${at + 1}` : [])).join(' ');
  }

  /** Waits until keepalived has the expected masters, and every host of Holdfast is in the same state as its own. */
  async function expectSame(phase: number): Promise<void> {
    const read = (machines: readonly Machine[]) =>
      Promise.all(machines.map((machine) => (machine.poweredOn ? observe(machine) : undefined)));
    const expected = CONFIGURATIONS.map(({ name, masters }) => `${name} ${masters[phase - 1] ?? 'm2'}`);
    await vi.waitFor(
      async () => {
        const [original, imported] = await Promise.all([read(originals), read(cluster.machines)]);
        expect(CONFIGURATIONS.map(({ name, address }) => `${name} ${mastersOf(address, original)}`)).toEqual(
          expected,
        );
        expect(imported).toEqual(original);
      },
      { timeout: scaled(PHASE_TIMEOUT_MS), interval: 1000 },
    );
  }

  async function runPhase(phase: 2 | 3, counted: string): Promise<void> {
    const all = [...originals, ...cluster.machines];
    await Promise.all(all.map((machine) => enterPhase(machine, phase)));
    await until(`runs of ${counted}`, PHASE_TIMEOUT_MS, () =>
      all.every((machine) => runsOf(machine, counted, phase) >= DECISIVE_RUNS),
    );
    await expectSame(phase);
  }

  beforeAll(() => Promise.all([startKeepalived(), startHoldfast()]));

  afterAll(async () => {
    for (const machine of originals) await machine.powerOff();
    network.stop();
    await cluster.close();
  });

  test('through start, check failure, recovery and node loss', async () => {
    await expectSame(1);
    const first = await observe(cluster.machine('m1'));
    expect(first.source).toBe('fd00:2::1');
    expect(first.notifications['<lead>']).toEqual(['<lead> <a b> <$HOME> <;> <c d> Uid:65534 Gid:1']);
    await runPhase(2, 'flaky');
    await runPhase(3, 'slow');
    const [lost, survivor] = originals as [Machine, Machine];
    await network.disconnect(lost);
    await Promise.all([lost.powerOff(), cluster.powerOff(cluster.machine('m1'))]);
    await expectSame(4);
    expect(cluster.power.executed.map(({ machine }) => machine)).toContain('m1');
    const intervals = (machine: Machine) =>
      ['flaky', 'well', 'hangs'].map((name) => intervalOf(machine, name));
    expect([intervals(survivor), intervals(cluster.machine('m2'))]).toEqual([
      [1, 2, 3],
      [1, 2, 3],
    ]);
  });
});

// keepalived runs no pool checks on a kernel without IPVS, so these results come from its manual.
test.skipIf(skipReason).each([
  ["\"/usr/bin/test 'a & b' = 'a & b' -a 127.0.0.9 != $HOME\"", true],
  ['"/bin/false ; true"', false],
  ['"/usr/bin/pgrep -f no-such-server"', false],
  [`"/bin/sh -c 'test $(id -un):$(id -Gn) = nobody:daemon'"\nuser nobody daemon`, true],
  ['"/usr/bin/test -w /"\nuser nobody', false],
])('an imported misc_path %s passes: %s', async (path, passes) => {
  const text = `virtual_server 127.0.0.8 80 {\nreal_server 127.0.0.9 80 {\nMISC_CHECK {\nmisc_path ${path}\n}\n}\n}`;
  const { resources } = importKeepalived([{ name: 'm1', main: { name: 'm1', text } }]).configuration;
  const pairs = resources.flatMap(primitivesOf).flatMap(({ params }) => params.flatMap((each) => each.pairs));
  const ask = pairs.find(({ name }) => name === 'check_ask')?.value ?? '';
  const check = { kind: 'command', ask, statuses: '', timeoutMs: 30_000 } as const;
  const problem = await checkServer(check, { host: '127.0.0.9', port: 80 });
  expect(problem).toBe(passes ? undefined : 'the check command exited with status 1');
});
