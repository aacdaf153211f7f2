import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';

const unit = readFileSync(new URL('../systemd/holdfastd.service', import.meta.url), 'utf8');
const settingOf = (name: string) => new RegExp(`^${name}=(.*)$`, 'm').exec(unit)?.[1];

test('the unit for sbd binds the daemon only once it is enabled, and outlives a stop of the daemon', () => {
  const sbd = readFileSync(new URL('../systemd/holdfast-sbd.service', import.meta.url), 'utf8');
  expect(unit).not.toContain('sbd');
  expect(sbd).toContain('\nRefuseManualStop=yes\n');
  expect(sbd.match(/^\w+=.*holdfastd.*$/gm)).toEqual([
    'Before=holdfastd.service',
    'RequiredBy=holdfastd.service',
  ]);
});

describe("the daemon's systemd unit", () => {
  test('does not limit the number of processes, and gives services enough time to stop', () => {
    expect(settingOf('TasksMax')).toBe('infinity');
    expect(settingOf('TimeoutStopSec')).toBe('30min');
    expect(settingOf('SendSIGKILL')).toBe('no');
    expect(settingOf('KillMode')).toBe('process');
  });

  test('is ordered after resource-agents-deps.target, and contains no URL', () => {
    expect(settingOf('After')).toContain('resource-agents-deps.target');
    expect(unit).not.toMatch(/https?:/);
  });

  test('runs no program in /usr/lib directly, which SELinux would leave in the domain of systemd', () => {
    expect(unit.match(/(?<=^Exec\w+=-?)\/\S+/gm)).toEqual(['/usr/bin/env', '/usr/bin/env', '/bin/kill']);
    expect(settingOf('SyslogIdentifier')).toBe('holdfastd');
  });

  test.skipIf(!existsSync('/usr/bin/systemd-analyze'))('passes systemd-analyze verify', () => {
    const directory = mkdtempSync(join(tmpdir(), 'unit-'));
    const file = join(directory, 'holdfastd.service');
    // Replace the program, which is not installed on the test host.
    writeFileSync(file, unit.replace(/^ExecStart=\S+/m, 'ExecStart=/bin/true'));
    const result = spawnSync('systemd-analyze', ['verify', '--man=no', file], { encoding: 'utf8' });
    rmSync(directory, { recursive: true });
    expect(result.stderr.split('\n').filter((line) => line.includes('holdfastd.service'))).toEqual([]);
  });
});
