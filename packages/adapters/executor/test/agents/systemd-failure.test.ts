// @module-tag system

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-systemd-'));
const path = (name: string) => join(directory, name);
const host = new TestExecutor({
  systemctl: path('systemctl'),
  unitDirectory: path('missing'),
  runFolder: path('run'),
});

beforeAll(() => host.start());
afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

/** Installs a systemctl whose start fails and whose unit has failed with the given properties. */
function failedUnit(properties: string, { complaint = 'Job failed.', journal = 'echo no such file' } = {}) {
  const shown = `LoadState=loaded ActiveState=failed InvocationID=abc ${properties}`;
  const systemctl = `[ "$1" != show ] || exec printf '%s\\n' ${shown}\necho "${complaint}" >&2; exit 1`;
  const journalctl = `echo "$*" > ${path('arguments')}\n${journal}`;
  writeFileSync(path('systemctl'), `#!/bin/sh\n${systemctl}\n`, { mode: 0o755 });
  writeFileSync(path('journalctl'), `#!/bin/sh\n${journalctl}\n`, { mode: 0o755 });
}

const EXEC = 'Result=exit-code ExecMainCode=1 ExecMainStatus=203';

test("a failed start has systemd's reason and the journal lines of that run", async () => {
  failedUnit(EXEC);
  expect(await host.run('systemd:web', 'start')).toMatchObject({
    rcCode: 1,
    exitReason: 'no such file; exit-code, status=203/EXEC',
    errorOutput: 'Job failed.\njournal of web.service:\nno such file',
  });
  expect(readFileSync(path('arguments'), 'utf8')).toContain('_SYSTEMD_INVOCATION_ID=abc + INVOCATION_ID=abc');
});

test.each([
  ['Result=signal ExecMainCode=2 ExecMainStatus=9', 'signal, status=9/KILL'],
  ['Result=core-dump ExecMainCode=3 ExecMainStatus=11', 'core-dump, status=11/SEGV'],
  ['Result=exit-code ExecMainCode=1 ExecMainStatus=9', 'exit-code, status=9'],
  ['Result=exit-code ExecMainCode=1 ExecMainStatus=245', 'exit-code, status=245/BPF'],
  ['Result=exit-code ExecMainCode=0 ExecMainStatus=0', 'exit-code'],
  ['Result=timeout', 'timeout'],
])('a monitor explains a unit with %s', async (properties, exitReason) => {
  failedUnit(properties);
  expect(await host.run('systemd:web', 'monitor', { intervalMs: 1000 })).toMatchObject({
    rcCode: 7,
    exitReason,
    errorOutput: 'journal of web.service:\nno such file',
  });
});

test('a probe does not read the journal', async () => {
  failedUnit(EXEC);
  expect(await host.run('systemd:web', 'monitor')).not.toHaveProperty('errorOutput');
});

test('a failed dependency is not explained with an earlier run of the unit', async () => {
  const complaint = 'A dependency job for web.service failed.';
  failedUnit(EXEC, { complaint });
  expect(await host.run('systemd:web', 'start')).toMatchObject({
    exitReason: complaint,
    errorOutput: complaint,
  });
});

test('a journal that hangs does not hold up the result', async () => {
  failedUnit(EXEC, { journal: 'exec sleep 60' });
  const startMs = performance.now();
  const result = await host.run('systemd:web', 'monitor', { intervalMs: 1000 });
  expect(result).toMatchObject({ rcCode: 7, exitReason: 'exit-code, status=203/EXEC' });
  expect(performance.now() - startMs).toBeLessThan(4000);
});

test("secrets are hidden in the journal lines as in an agent's output", async () => {
  failedUnit(EXEC, { journal: 'echo cannot log in with tulip' });
  const { errorOutput } = await host.run('systemd:web', 'start', { attributes: { password: 'tulip' } });
  expect(errorOutput).toContain('cannot log in with ******');
});
