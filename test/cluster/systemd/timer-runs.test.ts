// @module-tag soak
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

const reason = installedMachinesSkipReason();
if (reason) console.warn(`the runs of timers: skipped, ${reason}`);

const JOB = `[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo %H >> /mnt/shared/runs'\n`;
/** Long enough to see a run that should not happen. */
const QUIET_MS = 4000;

describe.skipIf(reason)('the run of a timer', { timeout: 600_000 }, () => {
  const pair = new UnitPair();
  const [m1, m2] = pair.machines as [SystemdContainer, SystemdContainer];
  const runs = () => readFileSync(join(pair.shared, 'runs'), 'utf8').split('\n').filter(Boolean);
  const runsOn = (machine: SystemdContainer) =>
    until(`the timer on ${machine.name}`, 90_000, async () => {
      const { resources, transition } = await pair.status(machine);
      const { nodes, role } = resources.find(({ id }) => id === 'job') ?? {};
      return nodes?.join() === machine.name && role === 'Started' && transition?.state === 'idle';
    });
  const untilTime = (timeMs: number) => pause(Math.max(0, timeMs - Date.now()));

  /** Installs a timer that is due at one time, which it returns. */
  async function schedule(inMs: number, settings: string): Promise<number> {
    const dueMs = Math.ceil((Date.now() + inMs) / 1000) * 1000;
    const time = new Date(dueMs).toISOString().slice(11, 19);
    writeFileSync(
      join(pair.shared, 'job.timer'),
      `[Timer]\nOnCalendar=${time} UTC\nAccuracySec=1ms\n${settings}\n`,
    );
    await pair.onBoth('cp /mnt/shared/job.* /etc/systemd/system/; systemctl daemon-reload');
    return dueMs;
  }

  async function manage(): Promise<void> {
    writeFileSync(join(pair.shared, 'runs'), '');
    await pair.load(
      'primitive job systemd:job.timer op monitor interval=10s op stop timeout=60s\ngroup service job\nlocation home service 1: m1',
    );
    await runsOn(m1);
  }

  async function expectRuns(wanted: readonly string[]): Promise<void> {
    await until('the run', 20_000, () => runs().length >= wanted.length);
    await pause(QUIET_MS);
    expect(runs()).toEqual(wanted);
  }

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    writeFileSync(join(pair.shared, 'job.service'), JOB);
  }, 600_000);

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    await pair.unmanage();
  }, 600_000);

  test('is made up once if it falls into a failover, also after the configuration was replaced', async () => {
    await schedule(3_600_000, 'Persistent=true');
    await manage();
    await m1.type(
      'holdfast configure show | grep -v "holdfast-timers\\|last-run-of" > /root/all.crm; holdfast configure load replace /root/all.crm --yes',
    );
    const dueMs = await schedule(6000, 'Persistent=true');
    await untilTime(dueMs - 1500);
    await pair.powerOff(m1);
    await runsOn(m2);
    await expectRuns(['m2']);
    await pair.settle();
    await pair.move(m1, () => runsOn(m1));
    await expectRuns(['m2']);
  });

  test('is not repeated if the node is lost just after it', async () => {
    await schedule(3_600_000, 'Persistent=true');
    await manage();
    await schedule(5000, 'Persistent=true');
    await until('the run', 20_000, () => runs().length > 0);
    await pair.powerOff(m1);
    await runsOn(m2);
    await expectRuns(['m1']);
  });

  test('happens once if its node is cut off when it is due', async () => {
    await schedule(3_600_000, 'Persistent=true');
    await manage();
    await untilTime((await schedule(6000, 'Persistent=true')) - 1500);
    await pair.cut(m1);
    await until('the run', 90_000, () => runs().length > 0).finally(() => pair.heal(m1));
    await pair.settle();
    await pair.move(m2, () => runsOn(m2));
    await pause(QUIET_MS);
    expect(runs()).toHaveLength(1);
  });

  test.each(['true', 'false'])(
    'is made once if a move falls into its random delay, with Persistent=%s',
    async (persistent) => {
      await schedule(3_600_000, `Persistent=${persistent}`);
      await manage();
      const dueMs = await schedule(4000, `Persistent=${persistent}\nRandomizedDelaySec=1000d`);
      await m2.type("sed -i 's/1000d/2s/' /etc/systemd/system/job.timer; systemctl daemon-reload");
      await untilTime(dueMs + 1000);
      await pair.move(m2, () => runsOn(m2));
      await expectRuns(['m2']);
      await m1.type("sed -i 's/1000d/2s/' /etc/systemd/system/job.timer; systemctl daemon-reload");
      await pair.move(m1, () => runsOn(m1));
      await expectRuns(['m2']);
    },
  );

  test.each([
    ['true', ['m1']],
    ['false', []],
  ])('that is due while it is stopped follows Persistent=%s', async (persistent, wanted) => {
    await schedule(3_600_000, `Persistent=${persistent}`);
    await manage();
    await m1.type('holdfast resource stop service --yes');
    await untilTime((await schedule(2000, `Persistent=${persistent}`)) + 1000);
    await m1.type('holdfast resource start service');
    await expectRuns(wanted);
  });

  test('is not made up by a timer that is deleted and added again', async () => {
    await schedule(3_600_000, 'Persistent=true');
    await manage();
    await pair.unmanage();
    await untilTime((await schedule(2000, 'Persistent=true')) + 1000);
    await manage();
    await expectRuns([]);
  });
});
