import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LogRecord } from '@holdfast/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LinuxWatchdog, NoWatchdog } from '../../src/index.ts';

const CLASS = 'sys/class/watchdog';

let directory = '';
let log: LogRecord[] = [];

beforeEach(() => {
  log = [];
  directory = mkdtempSync(join(tmpdir(), 'watchdog-'));
  mkdirSync(join(directory, CLASS, 'watchdog0'), { recursive: true });
  writeFileSync(join(directory, CLASS, 'watchdog0', 'timeout'), '60\n');
  writeFileSync(join(directory, 'watchdog'), '');
  // Fake wdctl: it sets the timeout that sysfs then shows, for a device that supports only even values.
  const script = `#!/bin/sh\necho $(( ($2 + 1) / 2 * 2 )) > ${directory}/${CLASS}/watchdog0/timeout\n`;
  writeFileSync(join(directory, 'wdctl'), script, { mode: 0o755 });
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

const watchdog = (more: { device?: string; root?: string } = {}) =>
  new LinuxWatchdog({
    logger: { log: (record) => void log.push(record) },
    device: join(directory, 'watchdog'),
    root: directory,
    wdctl: join(directory, 'wdctl'),
    ...more,
  });

test('arm returns the effective timeout, pet writes to the device, and disarm sends the magic close character', async () => {
  const device = watchdog();
  expect(await device.arm(4500)).toBe(6000);
  device.pet();
  device.pet();
  await device.disarm();
  device.pet();
  expect(readFileSync(join(directory, 'watchdog'), 'latin1')).toBe('\0\0\0V');
});

test('arming fails if the device is missing or its timeout is unknown', async () => {
  expect(await watchdog({ device: join(directory, 'none', 'watchdog') }).arm(5000)).toBeUndefined();
  expect(await watchdog({ root: join(directory, 'nothing') }).arm(5000)).toBeUndefined();
  expect(readFileSync(join(directory, 'watchdog'), 'latin1')).toBe('V');
  expect(log.filter((record) => record.event === 'watchdog-unavailable')).toHaveLength(2);
});

const SETTIMEOUT = 0x80;
const MAGICCLOSE = 0x100;
const ALARMONLY = 0x400;

/** Writes the fake sysfs attributes of watchdog0. */
function writeSysfs(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(directory, CLASS, 'watchdog0', name), `${text}\n`);
}

test.each([
  ['raises an alarm', { options: SETTIMEOUT | MAGICCLOSE | ALARMONLY }, /only raises an alarm/],
  ['stops when its device is closed', { options: SETTIMEOUT }, /no magic close/],
  ['is set not to reset', { identity: 'Software Watchdog', options: MAGICCLOSE }, /only raises an alarm/],
])('a driver that %s is unfit for fencing and is released', async (_what, shown, reason) => {
  const moduleDirectory = join(directory, 'sys/module');
  mkdirSync(join(moduleDirectory, 'softdog/parameters'), { recursive: true });
  writeFileSync(join(moduleDirectory, 'softdog/parameters/soft_noboot'), '1\n');
  writeSysfs({ identity: 'iTCO_wdt', ...shown, options: `0x${shown.options.toString(16)}` });
  expect(await watchdog().arm(5000)).toBeUndefined();
  expect(readFileSync(join(directory, 'watchdog'), 'latin1')).toBe('V');
  expect(log.at(-2)?.message).toMatch(reason);
});

test('a driver with magic close or nowayout is accepted', async () => {
  writeSysfs({ identity: 'iTCO_wdt', options: '0x8180' });
  expect(await watchdog().arm(5000)).toBe(6000);
  writeSysfs({ options: '0x8080', nowayout: '1' });
  expect(await watchdog().arm(5000)).toBe(6000);
  expect(log.map(({ event }) => event)).toContain('watchdog-for-ever');
});

test('a nowayout device keeps being petted while disarmed, and can be armed again', async () => {
  writeSysfs({ nowayout: '1' });
  const device = join(directory, 'watchdog');
  const unstoppable = watchdog();
  await unstoppable.arm(1000);
  await unstoppable.disarm();
  const fed = readFileSync(device, 'utf8').length;
  await expect.poll(() => readFileSync(device, 'utf8').length, { timeout: 10_000 }).toBeGreaterThan(fed + 1);
  expect(readFileSync(device, 'utf8')).not.toContain('V');
  expect(await unstoppable.arm(1000)).toBe(2000);
});

test('reads the timeout of ipmi_watchdog from its module parameters, with or without another device', async () => {
  const moduleDirectory = join(directory, 'sys/module');
  const parameters = join(moduleDirectory, 'ipmi_watchdog/parameters');
  mkdirSync(parameters, { recursive: true });
  writeFileSync(join(parameters, 'timeout'), '8\n');
  writeFileSync(join(parameters, 'action'), 'reset\n');
  renameSync(join(directory, CLASS), join(directory, 'away'));
  expect(await watchdog().arm(5000)).toBe(8000);
  renameSync(join(directory, 'away'), join(directory, CLASS));
  writeSysfs({ state: 'inactive' });
  expect(await watchdog().arm(5000)).toBe(8000);
  writeSysfs({ state: 'active' });
  expect(await watchdog().arm(5000)).toBe(6000);
  writeFileSync(join(parameters, 'action'), 'none\n');
  writeSysfs({ state: 'inactive' });
  expect(await watchdog().arm(5000)).toBeUndefined();
});

test('NoWatchdog is never armed', async () => {
  const none = new NoWatchdog();
  expect(await none.arm()).toBeUndefined();
  none.pet();
  await none.disarm();
});
