import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { localSbdProblem } from '../../src/fencing/local-sbd.ts';

let root = '';

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'sbd-'));
});

afterEach(() => rmSync(root, { recursive: true }));

function addProcess(pid: number, name: string, title: string, openFile = '/dev/null'): void {
  const directory = join(root, 'proc', `${pid}`);
  mkdirSync(join(directory, 'fd'), { recursive: true });
  writeFileSync(join(directory, 'comm'), `${name}\n`);
  writeFileSync(join(directory, 'cmdline'), `${title}\0\0`);
  symlinkSync(openFile, join(directory, 'fd/3'));
}

function problem(devices = '', slotName?: string): Promise<string | undefined> {
  const procDirectory = join(root, 'proc');
  return localSbdProblem(devices, { procDirectory, sysDirectory: root, moduleDirectory: root, slotName });
}

test('neither a command of sbd nor another program with its title counts as sbd', async () => {
  addProcess(1, 'sbd', 'sbd\0-d\0/dev/sda\0list');
  addProcess(2, 'sleep', 'sbd: inquisitor', '/dev/watchdog');
  expect(await problem()).toMatch(/^sbd is not running/);
});

test('sbd needs a watchdog', async () => {
  addProcess(1, 'sbd', 'sbd: inquisitor');
  expect(await problem()).toMatch(/^sbd has no watchdog/);
});

test('the watchdog must reset the host', async () => {
  addProcess(1, 'sbd', 'sbd: inquisitor', '/dev/watchdog1');
  mkdirSync(join(root, 'watchdog1'));
  writeFileSync(join(root, 'watchdog1/options'), '0x0500\n');
  expect(await problem()).toMatch(/only raises an alarm/);
});

test('sbd must watch every disk of the fence device, under any name', async () => {
  const disk = join(root, 'disk');
  const link = join(root, 'link');
  const other = join(root, 'other');
  writeFileSync(disk, '');
  symlinkSync(disk, link);
  addProcess(1, 'sbd', 'sbd: inquisitor', '/dev/watchdog');
  addProcess(2, 'sbd', `sbd: watcher: ${disk} - slot: 0 - uuid: 1234`);
  expect(await problem(link)).toBeUndefined();
  expect(await problem(`${link}, ${other}`)).toBe(`sbd does not watch ${other} on this node`);
});

test('sbd must read the slot to which the pills go, which a renamed host does not', async () => {
  vi.stubEnv('PATH', root);
  onTestFinished(() => void vi.unstubAllEnvs());
  addProcess(1, 'sbd', 'sbd: inquisitor', '/dev/watchdog');
  addProcess(2, 'sbd', 'sbd: watcher: /dev/sdb - slot: 1 - uuid: 1234');
  expect(await problem('/dev/sdb', 'new')).toBe('the slots of /dev/sdb cannot be read on this node');
  const list = '#!/bin/sh\nprintf "0\\told\\tclear\\t\\n1\\tnew\\tclear\\t\\n"\n';
  writeFileSync(join(root, 'sbd'), list, { mode: 0o755 });
  expect(await problem('/dev/sdb', 'old')).toMatch(/reads the slot new .* goes to old$/);
  rmSync(join(root, 'sbd'));
  expect(await problem('/dev/sdb', 'NEW')).toBeUndefined();
});
