// @module-tag system
// @module-tag exclusive

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import {
  installedMachinesSkipReason,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { GENEROUS_TIMING, pause, until } from '../../harness/timing.ts';
import { UnitPair } from './unit-pair.ts';

/** A service that needs /etc/shop.conf, and whose stop lasts for as long as /mnt/shared/slow has content. */
const PROGRAM = `#!/bin/sh
[ -e /etc/shop.conf ] || exit 1
note() { echo "$(hostname) $1" >> /mnt/shared/shop.log; }
trap 'trap "" TERM; note stopping; while [ -s /mnt/shared/slow ]; do sleep 0.1; done; note stopped; exit' TERM
note started
while :; do sleep 0.1; done`;
const SERVICE = '[Service]\nExecStart=/srv/shop\n';
const UNITS = {
  'plain.service': SERVICE,
  'gentle.service': `${SERVICE}SendSIGKILL=no\nTimeoutStopSec=500ms`,
  'parent.service': "[Service]\nExecStart=/bin/sh -c '/srv/shop & exec sleep infinity'\nKillMode=process",
  'late.service': `[Unit]\nAfter=multi-user.target\n${SERVICE}`,
  'shop.service':
    '[Unit]\nWants=shop@main.service\n[Service]\nType=oneshot\nExecStart=/bin/true\nRemainAfterExit=on',
  'shop@.service': `[Unit]\nPartOf=shop.service\nBefore=shop.service\n${SERVICE}Restart=always`,
  'plain.socket': '[Socket]\nListenStream=8080\n[Install]\nWantedBy=sockets.target',
};

const reason = installedMachinesSkipReason();
if (reason) console.warn(`systemd units: skipped, ${reason}`);

describe.skipIf(reason)('a systemd unit', () => {
  const pair = new UnitPair();
  const log = () => readFileSync(join(pair.shared, 'shop.log'), 'utf8').trim().split('\n');
  const logged = (host: SystemdContainer, what: string) =>
    until(`"${host.name} ${what}"`, 30_000, () => log().includes(`${host.name} ${what}`));
  const delayStops = (isSlow: boolean) => writeFileSync(join(pair.shared, 'slow'), isSlow ? 'yes' : '');
  const clearLog = () => writeFileSync(join(pair.shared, 'shop.log'), '');
  const unitWarnings = async () =>
    ((await pair.status()).warningDetails ?? []).filter(({ code }) => code === 'UNIT_UNCONTROLLED');

  /** Lets the cluster start a unit. Returns the active host and the other one. */
  async function run(unit: string, stopTimeoutMs?: number): Promise<[SystemdContainer, SystemdContainer]> {
    clearLog();
    await pair.manage([unit], stopTimeoutMs);
    const active = await until('the start', 30_000, () =>
      pair.machines.find(({ name }) => log()[0] === `${name} started`),
    );
    await pair.settle();
    clearLog();
    return [active, pair.otherThan(active)];
  }

  /** Moves the service, whose stop lasts until `meanwhile` has finished, and expects a clean handover. */
  async function moveSlowly(from: SystemdContainer, meanwhile: () => Promise<unknown>): Promise<void> {
    const to = pair.otherThan(from);
    delayStops(true);
    await pair.move(to, async () => {
      await logged(from, 'stopping');
      await meanwhile();
      // A cluster that took the stop for finished starts the second instance in this time.
      await pause(2000);
      delayStops(false);
      await logged(to, 'started');
    });
    expect(log()).toEqual([`${from.name} stopping`, `${from.name} stopped`, `${to.name} started`]);
    expect([(await pair.status()).failures, pair.power.executed]).toEqual([[], []]);
  }

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    for (const [name, text] of Object.entries({ ...UNITS, shop: PROGRAM }))
      writeFileSync(join(pair.shared, name), `${text}\n`);
    await pair.onBoth(`cd /mnt/shared; install shop /srv/; cp *.service *.socket /etc/systemd/system/
      touch /etc/shop.conf; systemctl daemon-reload`);
  });

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    delayStops(false);
    await pair.unmanage();
    pair.power.executed.length = 0;
  });

  test('that exits right after its start moves to the other node', async () => {
    const [active, other] = await run('plain');
    await active.type('rm /etc/shop.conf; systemctl kill --signal=KILL plain');
    await logged(other, 'started').finally(() => active.type('touch /etc/shop.conf'));
  });

  test('has not stopped while a process remains that systemd may not kill', async () => {
    const [active] = await run('gentle');
    await moveSlowly(active, () =>
      until('systemd to give up', 10_000, () => active.type('systemctl is-failed gentle')),
    );
  });

  test('that has left a process is not probed as stopped, and a stop ends that process', {
    tags: 'soak',
  }, async () => {
    const m2 = pair.machine('m2');
    await m2.type('systemctl start parent');
    await until('the child', 10_000, () => pair.processesOf(m2, 'parent').length > 1);
    await m2.type('systemctl stop parent');
    const ranTwice = pair.watchInstances('parent');
    await pair.manage(['parent'], 4000);
    await until(
      'the end of the leftover',
      30_000,
      () =>
        log()
          .slice(-2)
          .join()
          .match(/^m2 stopped,m. started$/) !== null,
    );
    expect([ranTwice(), pair.power.executed]).toEqual([false, []]);
  });

  test('that wraps another one stops and fails with it', async () => {
    const [active, other] = await run('shop');
    await moveSlowly(active, async () => undefined);
    await other.type('systemctl kill --signal=KILL shop@main');
    await until('a restart', 30_000, () => log().length === 4);
    expect((await pair.status()).failures).toMatchObject([
      { exitReason: expect.stringContaining('shop@main') },
    ]);
  });

  test('that wraps another one loses its server in a kill drill', { tags: 'soak' }, async () => {
    const [active] = await run('shop');
    await active.type('holdfast drill server --kind kill --yes');
    expect(log()).toEqual([`${active.name} started`]);
  });

  test('is stopped through re-executions of systemd', async () => {
    const [active] = await run('plain');
    await moveSlowly(active, () => active.type('systemctl daemon-reexec; systemctl daemon-reexec'));
  });

  test('that is ordered after multi-user.target moves away in a reboot', async () => {
    const [active, other] = await run('late');
    // systemd breaks a cycle at a random place, so a single reboot may succeed in spite of one.
    expect(await active.type('systemd-analyze verify --man=no multi-user.target 2>&1; true')).not.toContain(
      'cycle',
    );
    await pair.shutDown(active);
    await logged(other, 'started');
    expect(log()).toEqual([`${active.name} stopping`, `${active.name} stopped`, `${other.name} started`]);
    expect(pair.power.executed).toEqual([]);
  });

  test('whose socket is enabled gives a warning at the load, in the check and in the status', async () => {
    const m2 = pair.machine('m2');
    const warning = /the unit plain\.socket can start plain on m2.*disable --now plain\.socket/is;
    await m2.type('systemctl enable --now plain.socket');
    expect(await pair.manage(['plain'])).toMatch(warning);
    expect(await m2.type('holdfast cluster check; true')).toMatch(warning);
    const shown = await until('the warning', 30_000, async () => (await unitWarnings())[0]);
    expect(shown).toMatchObject({ nodes: ['m2'], text: expect.stringMatching(warning) });
    await m2.type('systemctl disable --now plain.socket');
    await until('the end of the warning', 30_000, async () => (await unitWarnings()).length === 0);
  });

  test("is not restarted by needrestart if it is the daemon's", async () => {
    const perl = `our %nrconf; do '/etc/needrestart/conf.d/holdfast.conf' or defined $nrconf{override_rc} or die;
      for my $unit (@ARGV) { print "$unit\\n" if grep { $unit =~ $_ && !$nrconf{override_rc}{$_} } keys %{$nrconf{override_rc}} }`;
    const units = ['holdfastd.service', 'holdfast-sbd.service', 'nginx.service'];
    expect(await pair.machine('m1').exec('perl', '-e', perl, ...units)).toBe(
      'holdfastd.service\nholdfast-sbd.service\n',
    );
  });
});
