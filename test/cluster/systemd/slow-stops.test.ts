// @module-tag soak
// @module-tag exclusive

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { installedMachinesSkipReason } from '../../harness/containers/systemd-cluster.ts';
import { GENEROUS_TIMING } from '../../harness/timing.ts';
import { UnitPair } from './unit-pair.ts';

const reason = installedMachinesSkipReason();
if (reason) console.warn(`slow stops: skipped, ${reason}`);

/** Needs as many seconds to save its state as its argument says. */
const PROGRAM = `trap "trap '' TERM; sleep $1; touch /mnt/shared/saved; exit" TERM
touch /run/ready; while :; do sleep 0.1; done\n`;
const READY = 'ready_command="test -e /run/ready"';
/** Stands for the 90 s of a real host. */
const DEFAULTS = `mkdir -p /etc/systemd/system.conf.d
printf '[Manager]\\nDefaultTimeoutStopSec=6s\\n' > /etc/systemd/system.conf.d/stop.conf; systemctl daemon-reload`;

describe.skipIf(reason)('a service that stops slowly', { timeout: 600_000 }, () => {
  const pair = new UnitPair();
  const m1 = pair.machine('m1');
  const saved = () => join(pair.shared, 'saved');

  /** Starts and stops a resource, and returns what the stop has printed. */
  async function stop(agent: string, timeout?: string): Promise<string> {
    rmSync(saved(), { force: true });
    await pair.onBoth('rm -f /run/ready');
    const operation = timeout === undefined ? '' : `op stop timeout=${timeout}`;
    await pair.load(`primitive queue ${agent} ${READY} ${operation}\ngroup service queue`);
    await m1.type('holdfast resource start service');
    return m1.type('holdfast resource stop service --yes 2>&1');
  }

  async function unit(seconds: number, settings = ''): Promise<string> {
    const text = `[Service]\nExecStart=/bin/sh /mnt/shared/queue.sh ${seconds}\n${settings}\n`;
    writeFileSync(join(pair.shared, 'queue.service'), text);
    await pair.onBoth('cp /mnt/shared/queue.service /etc/systemd/system/; systemctl daemon-reload');
    return 'systemd:queue params';
  }

  const command = async (seconds: number) =>
    `ocf:holdfast:service params command="exec sh /mnt/shared/queue.sh ${seconds}"`;

  beforeAll(async () => {
    await pair.form(`--detection-timeout ${GENEROUS_TIMING.detectionTimeoutMs}ms`);
    writeFileSync(join(pair.shared, 'queue.sh'), PROGRAM);
    await pair.onBoth(DEFAULTS);
  }, 600_000);

  afterAll(() => pair.close());

  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') await pair.printJournals();
    await pair.unmanage();
  }, 600_000);

  test.each([
    ['a command', () => command(12)],
    ['a unit', () => unit(12)],
  ])('gets the timeout of its stop, as %s', async (_name, agent) => {
    expect(await stop(await agent(), '60s')).not.toContain('killed');
    expect(existsSync(saved())).toBe(true);
  });

  test('gets the time that its unit allows if its stop has no timeout', async () => {
    expect(await stop(await unit(25, 'TimeoutStopSec=40s'))).not.toContain('killed');
    expect([existsSync(saved()), pair.power.executed]).toEqual([true, []]);
  });

  test.each([
    ['a command', () => command(1000), '8s'],
    ['a unit', () => unit(1000), '20s'],
    ['a unit with a limit of its own', () => unit(12, 'TimeoutStopSec=6s'), '60s'],
    ['a unit whose stop has no timeout', () => unit(1000), undefined],
  ])('is killed in time, and the command and the history say so: %s', async (_name, agent, timeout) => {
    const since = new Date().toISOString();
    const said = /queue on m\d: .*killed/;
    expect(await stop(await agent(), timeout)).toMatch(said);
    expect(await m1.type(`holdfast history --resource queue --since ${since}`)).toMatch(said);
    expect([existsSync(saved()), (await pair.status()).failures]).toEqual([false, []]);
  });
});
