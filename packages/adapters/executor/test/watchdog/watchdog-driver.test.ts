import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { watchdogDriver } from '../../src/watchdog/watchdog-driver.ts';

test.each(['watchdog0/options', 'ipmi_watchdog/parameters/action'])(
  'a driver is not relied on if %s cannot be read',
  (file) => {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-sysfs-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    mkdirSync(join(directory, file), { recursive: true });
    const directories = { sysDirectory: directory, moduleDirectory: directory };
    expect(watchdogDriver(join(directory, 'watchdog'), directories).problem).toBeDefined();
  },
);
