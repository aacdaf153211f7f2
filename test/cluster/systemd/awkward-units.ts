import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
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
};

export const reason = installedMachinesSkipReason();
if (reason) console.warn(`systemd units: skipped, ${reason}`);

/** Installs the units on a pair of hosts for the tests of the enclosing suite. */
export function useAwkwardUnits() {
  const pair = new UnitPair();
  const log = () => readFileSync(join(pair.shared, 'shop.log'), 'utf8').trim().split('\n');
  const logged = (host: SystemdContainer, what: string) =>
    until(`"${host.name} ${what}"`, 30_000, () => log().includes(`${host.name} ${what}`));
  const delayStops = (isSlow: boolean) => writeFileSync(join(pair.shared, 'slow'), isSlow ? 'yes' : '');
  const clearLog = () => writeFileSync(join(pair.shared, 'shop.log'), '');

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
    await pair.onBoth(`cd /mnt/shared; install shop /srv/; cp *.service /etc/systemd/system/
      touch /etc/shop.conf; systemctl daemon-reload`);
  });

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    delayStops(false);
    await pair.unmanage();
    pair.power.executed.length = 0;
  });

  return { pair, log, logged, run, moveSlowly };
}
