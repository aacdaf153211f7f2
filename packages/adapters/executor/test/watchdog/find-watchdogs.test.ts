import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { release, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { LogRecord } from '@holdfast/ports';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { LinuxWatchdog } from '../../src/index.ts';

const SOFTDOG = 'Software Watchdog';
let root = '';
let log: LogRecord[] = [];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'watchdogs-'));
  log = [];
});

afterEach(() => rmSync(root, { recursive: true }));

function put(path: string, text = ''): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o755 });
}

function addDevice(index: number, identity: string, more: Record<string, string> = {}, below = '.'): void {
  put(`${below}/dev/watchdog${index}`);
  for (const [name, text] of Object.entries({ identity, timeout: '10', options: '0x8180', ...more }))
    put(`${below}/sys/class/watchdog/watchdog${index}/${name}`, `${text}\n`);
}

/** As in sysfs, the bus has only a link to the device. */
function addPciDevice(): void {
  put('sys/devices/0000:00:04.0/modalias', 'pci:v00008086d000025ABsv00001AF4sd00001100bc08sc80i00\n');
  mkdirSync(join(root, 'sys/bus/pci/devices'), { recursive: true });
  symlinkSync('../../../devices/0000:00:04.0', join(root, 'sys/bus/pci/devices/0000:00:04.0'));
}

function watchdog(isGuest: boolean, device?: string): LinuxWatchdog {
  const logger = { log: (record: LogRecord) => void log.push(record) };
  return new LinuxWatchdog({
    logger,
    root,
    isGuest,
    device,
    wdctl: 'true',
    modprobe: join(root, 'modprobe'),
  });
}

const isFed = (index: number) => readFileSync(join(root, `dev/watchdog${index}`), 'latin1') === '\0';

test('nothing is opened without a kind or a named device', async () => {
  addDevice(0, 'iTCO_wdt');
  expect([await watchdog(false).arm(5000), isFed(0)]).toEqual([undefined, false]);
});

test('the strongest device is armed, and no weaker one than the kind allows', async () => {
  addDevice(0, SOFTDOG);
  addDevice(1, 'i6300ESB timer');
  expect(await watchdog(true).arm(5000, 'hardware')).toBeUndefined();
  const armed = watchdog(true);
  expect([await armed.arm(5000, 'softdog'), isFed(0), isFed(1)]).toEqual([10_000, false, true]);
  expect((await armed.devices()).map(({ kind, isRunning, armedFor }) => [kind, isRunning, armedFor])).toEqual(
    [
      ['softdog', undefined, undefined],
      ['emulated', true, 'softdog'],
    ],
  );
});

test('the device that a killed daemon has left running is taken over before a stronger one', async () => {
  addDevice(0, 'iTCO_wdt');
  addDevice(1, SOFTDOG, { state: 'active' });
  await watchdog(false).arm(5000, 'softdog');
  expect([isFed(0), isFed(1)]).toEqual([false, true]);
});

test.each([
  ['nowayout', false, { nowayout: '1' }],
  ['guest-tco', true, {}],
])('a device with the problem %s is used only if it is named', async (problem, isGuest, more) => {
  addDevice(0, 'iTCO_wdt', more);
  expect(await watchdog(isGuest).devices()).toMatchObject([{ problem }]);
  expect(await watchdog(isGuest).arm(5000, 'softdog')).toBeUndefined();
  expect(await watchdog(isGuest, join(root, 'dev/watchdog0')).arm(5000, 'softdog')).toBe(10_000);
});

test('the watchdog of Intel AMT is known to raise only an alarm on a kernel that does not show its flags', async () => {
  addDevice(0, 'iamt_wdt');
  addDevice(1, 'iTCO_wdt');
  for (const index of [0, 1]) rmSync(join(root, `sys/class/watchdog/watchdog${index}/options`));
  await watchdog(false).arm(5000, 'hardware');
  expect([isFed(0), isFed(1)]).toEqual([false, true]);
  expect((await watchdog(false).devices())[0]).toMatchObject({ problem: 'alarm-only' });
});

test('a named device is the only choice, and must be of the kind too', async () => {
  addDevice(0, 'iTCO_wdt');
  addDevice(1, SOFTDOG);
  const named = watchdog(false, join(root, 'dev/watchdog1'));
  expect([await named.arm(5000, 'hardware'), isFed(0), isFed(1)]).toEqual([undefined, false, false]);
});

test("another program's device is in use, and a container has none of its host's", async () => {
  addDevice(0, 'iTCO_wdt', { state: 'active' });
  expect(await watchdog(false).devices()).toMatchObject([{ problem: 'in-use' }]);
  rmSync(join(root, 'dev/watchdog0'));
  expect(await watchdog(false).devices()).toEqual([]);
});

test('a driver is loaded only if the host has its device, and only when it is armed', async () => {
  for (const name of ['i6300esb.ko', 'wdat_wdt.ko', 'softdog.ko.xz'])
    put(`lib/modules/${release()}/kernel/drivers/watchdog/${name}`);
  addPciDevice();
  addDevice(0, 'i6300ESB timer', {}, 'i6300esb');
  put('modprobe', `#!/bin/sh\ncp -r ${root}/$1/. ${root}`);
  const found = watchdog(true);
  expect(await found.devices()).toEqual([
    { driver: 'i6300esb', kind: 'emulated' },
    { driver: 'softdog', kind: 'softdog' },
  ]);
  expect([await found.arm(5000, 'emulated'), isFed(0)]).toEqual([10_000, true]);
});

test('a device whose driver the kernel lacks is named as such', async () => {
  addPciDevice();
  expect(await watchdog(true).arm(5000, 'softdog')).toBeUndefined();
  expect(log.map(({ message }) => message)).toEqual([
    'the driver i6300esb (emulated) is not installed, although the host has its device',
  ]);
});

test('a repeated search warns once', async () => {
  const none = watchdog(true);
  for (let round = 0; round < 3; round++) await none.arm(5000, 'emulated');
  expect(log.map(({ message }) => message)).toEqual(['there is no hardware or emulated watchdog']);
});

test('a daemon that exits during the search leaves no device running', async () => {
  addDevice(0, 'iTCO_wdt');
  const leaving = watchdog(false);
  const armed = leaving.arm(5000, 'hardware');
  await leaving.disarm();
  expect([await armed, isFed(0)]).toEqual([undefined, false]);
});
