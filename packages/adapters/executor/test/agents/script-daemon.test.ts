// @module-tag system

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OCF } from '@holdfast/model';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-daemons-'));
const at = (name: string) => join(directory, name);
const host = new TestExecutor({
  systemctl: at('systemctl'),
  lsbDirectory: directory,
  unitDirectory: at('units'),
  runFolder: at('run'),
});

/** Like Debian's scripts, it repeats what systemd says of the unit unless it is told not to. */
const withStatus = (status: string) => `[ -n "$SYSTEMCTL_SKIP_REDIRECT" ] || exit 0
case $1 in start|stop) ;; status) ${status} ;; esac`;
const status = (code: number) => withStatus(`exit ${code}`);
const NO_STATUS = `case $1 in start|stop) ;; *) touch ${at('misused')}; exit 3 ;; esac`;
const install = (script: string) => writeFileSync(at('shop'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

/** Runs an operation on the generated unit. It is `running` while it has processes, and `exited` without. */
function run(
  operation: string,
  state: 'running' | 'exited',
  activeForS = 0,
  agent = 'systemd:shop',
  file = 'SourcePath',
) {
  const sinceUs = process.hrtime.bigint() / 1000n - BigInt(activeForS * 1e6);
  const properties = `Id=shop.service,Type=forking,RemainAfterExit=yes,${file}=${at('shop')},ActiveState=active`;
  const shown = `${properties},SubState=${state},ActiveEnterTimestampMonotonic=${sinceUs}\n`;
  writeFileSync(at('shown'), shown.replaceAll(',', '\n'));
  return host.run(agent, operation, { intervalMs: operation === 'monitor' ? 10_000 : 0 });
}

beforeAll(async () => {
  writeFileSync(at('systemctl'), `#!/bin/sh\n[ "$1" != show ] || cat ${at('shown')}`, { mode: 0o755 });
  writeFileSync(at('shown'), 'ActiveState=active\n');
  await host.start();
});
beforeEach(() => {
  for (const name of ['units', 'misused']) rmSync(at(name), { recursive: true, force: true });
  mkdirSync(at('units'));
});
afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

test.each([
  ['systemd:shop', 'says so', status(3), 0],
  ['lsb:shop', 'says so', status(1), 0],
  ['systemd:shop', 'cannot tell', status(4), 0],
  ['systemd:shop', 'has no status action', NO_STATUS, 30],
])('%s fails when its daemon has died and its script %s', async (agent, _, script, activeForS) => {
  install(script);
  expect(await run('monitor', 'running', activeForS, agent)).toMatchObject({ rcCode: OCF.ok });
  expect(await run('monitor', 'exited', 60, agent)).toMatchObject({
    rcCode: OCF.error,
    exitReason: 'shop.service is not running: the processes of its init script have exited',
  });
  expect(await run('start', 'exited')).toMatchObject({ rcCode: OCF.error });
  expect(existsSync(at('misused'))).toBe(false);
});

test('a daemon that was never seen has died if its script looks for a process in vain', async () => {
  install(`status_of_proc() { return 3; }\n${withStatus('status_of_proc')}`);
  expect(await run('start', 'exited')).toMatchObject({ rcCode: OCF.error });
  expect(await host.run('systemd:shop', 'monitor')).toMatchObject({ rcCode: OCF.error });
});

test.each([
  ['has no status action', NO_STATUS],
  ['reports its rules as loaded', status(0)],
  ['refuses its status action', status(3)],
])('a script that leaves no process and %s is running', async (_, script) => {
  install(script);
  for (const operation of ['start', 'monitor'])
    expect(await run(operation, 'exited')).toMatchObject({ rcCode: OCF.ok });
  expect(existsSync(at('misused'))).toBe(false);
});

test.each([
  ['has no status action', NO_STATUS, 0],
  ['says that all is well', status(0), 30],
])('a script that %s may have a helper that ends', async (_, script, activeForS) => {
  install(script);
  await run('monitor', 'running', activeForS);
  expect(await run('monitor', 'exited', 60)).toMatchObject({ rcCode: OCF.ok });
});

test('a script that has been replaced need not have the daemon of the old one', async () => {
  install(status(3));
  await run('monitor', 'running', 30);
  install(NO_STATUS);
  expect(await run('start', 'exited')).toMatchObject({ rcCode: OCF.ok });
});

test('a native unit that remains after its exit fails too, once it has shown a daemon', async () => {
  install('[Service]\nType=forking\nExecReload=/bin/shop status)');
  const monitor = (state: 'running' | 'exited') => run('monitor', state, 30, 'systemd:shop', 'FragmentPath');
  expect(await monitor('exited')).toMatchObject({ rcCode: OCF.ok });
  expect(await monitor('running')).toMatchObject({ rcCode: OCF.ok });
  expect(await monitor('exited')).toMatchObject({
    rcCode: OCF.error,
    exitReason: 'shop.service is not running: its processes have exited',
  });
});
