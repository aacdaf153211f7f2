// @module-tag system

import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OCF, OP_STATUS } from '@holdfast/model';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-scripts-'));
const at = (name: string) => join(directory, name);
const host = new TestExecutor({
  systemctl: at('systemctl'),
  lsbDirectory: directory,
  unitDirectory: at('units'),
  runFolder: at('run'),
});
const SYSTEMCTL = `#!/bin/sh\n[ ! -e ${at('silent')} ] && echo Id=store.service && echo ActiveState=inactive`;
const SCRIPT = `#!/bin/sh
cd ${directory}
case $1 in
start) touch running ;;
stop) rm -f running ;;
status) [ -e running ] || exit 3 ;;
esac`;

const permitted = () =>
  ['alias', 'store'].filter((each) => existsSync(at(`units/holdfast-permits/${each}.service/cluster`)));
const run = (operation: string, timeoutMs = 20_000) => host.run('lsb:alias.sh', operation, { timeoutMs });

beforeAll(async () => {
  writeFileSync(at('systemctl'), SYSTEMCTL, { mode: 0o755 });
  writeFileSync(at('alias.sh'), SCRIPT, { mode: 0o755 });
  await host.start();
});
beforeEach(() => {
  for (const name of ['units', 'silent', 'running']) rmSync(at(name), { recursive: true, force: true });
  mkdirSync(at('units'));
});
afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

test('the unit of a script has a permit under both names from its start until its stop', async () => {
  expect([(await run('start')).rcCode, permitted()]).toEqual([OCF.ok, ['alias', 'store']]);
  expect([(await run('stop')).rcCode, permitted()]).toEqual([OCF.ok, []]);
});

test('a probe permits only a service that is running', async () => {
  writeFileSync(at('running'), '');
  expect([(await run('monitor')).rcCode, permitted()]).toEqual([OCF.ok, ['alias', 'store']]);
  rmSync(at('running'));
  expect([(await run('monitor')).rcCode, permitted()]).toEqual([OCF.notRunning, []]);
});

test('without an answer from systemd, a script is stopped but not started', async () => {
  await run('start');
  writeFileSync(at('silent'), '');
  expect((await run('stop', 4000)).rcCode).toBe(OCF.ok);
  expect(await run('start', 4000)).toMatchObject({
    opStatus: OP_STATUS.timeout,
    exitReason: 'systemd does not answer, so alias.service cannot get its permit',
  });
  expect(existsSync(at('running'))).toBe(false);
});
