// @module-tag soak

import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OCF, OP_STATUS } from '@holdfast/model';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-systemd-'));
const at = (name: string) => join(directory, name);
const host = new TestExecutor({
  systemctl: at('systemctl'),
  unitDirectory: at('missing'),
  runFolder: at('run'),
});

/** Shows each unit from its file. The first calls of a command lose the connection, as often as `lost-COMMAND` says. */
const SYSTEMCTL = `#!/bin/sh
cd ${directory}; echo "$1" >> calls
if [ "$(grep -cx "$1" calls)" -le "$(cat "lost-$1" 2> /dev/null || echo 0)" ]; then
  echo 'Warning! D-Bus connection terminated.' >&2; exit 1
fi
[ "$1 $4" != 'stop disconnected.service' ] || { echo "Failed to stop $4: Unit $4 not loaded." >&2; exit 5; }
[ "$1" = show ] || exit 0
shift 4
for unit; do cat "$unit"; echo; done`;
const WRAPPER = 'Type=oneshot,ExecStart={ path=/bin/true ; argv[]=/bin/true },ActiveState=active';
const PARTS = 'Wants=a.service b.service,ConsistsOf=a.service b.service';

function show(unit: string, properties: string): void {
  writeFileSync(at('next'), `${properties.replaceAll(',', '\n')}\n`);
  renameSync(at('next'), at(`${unit}.service`));
}

const callsOf = (command: string) =>
  readFileSync(at('calls'), 'utf8')
    .split('\n')
    .filter((each) => each === command).length;

beforeAll(async () => {
  writeFileSync(at('systemctl'), SYSTEMCTL, { mode: 0o755 });
  show('holdfastd', 'ActiveState=active');
  await host.start();
});
beforeEach(() => {
  for (const name of ['calls', 'lost-start', 'lost-stop', 'lost-show']) writeFileSync(at(name), '0\n');
});
afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

test.each([
  ['ActiveState=inactive', 'a condition has skipped it, or it has exited'],
  ['ActiveState=failed,Result=exit-code,ExecMainCode=1,ExecMainStatus=3', 'exit-code, status=3'],
  ['ActiveState=deactivating,Result=success', 'it has exited'],
])('a start fails although systemctl succeeds, if the unit then has %s', async (properties, reason) => {
  show('web', properties);
  const result = await host.run('systemd:web', 'start');
  expect(result).toMatchObject({ rcCode: OCF.error, exitReason: expect.stringContaining(reason) });
});

test.each([
  ['start', 'start', 'active'],
  ['stop', 'stop', 'inactive'],
  ['monitor', 'show', 'active'],
])('a %s repeats a %s that systemd has not answered', async (operation, command, state) => {
  show('web', `ActiveState=${state}`);
  writeFileSync(at(`lost-${command}`), '2');
  expect(await host.run('systemd:web', operation)).toMatchObject({ rcCode: OCF.ok });
  expect(callsOf(command)).toBe(3);
});

test('an operation that gets no answer times out, and can be cancelled before', async () => {
  writeFileSync(at('lost-show'), '1000');
  expect(await host.run('systemd:web', 'stop', { timeoutMs: 2000 })).toMatchObject({
    opStatus: OP_STATUS.timeout,
    exitReason: expect.stringContaining('systemd does not answer'),
  });
  const calls = callsOf('show');
  const { runId, result } = host.submit('systemd:web', 'monitor');
  await expect.poll(() => callsOf('show')).toBeGreaterThan(calls + 1);
  host.executor.agentRunner.cancel(runId);
  expect(await result).toMatchObject({ opStatus: OP_STATUS.cancelled });
});

test('a stop is repeated for a unit that has been started again', async () => {
  show('web', 'ActiveState=active');
  const result = host.run('systemd:web', 'stop');
  await expect.poll(() => callsOf('stop')).toBeGreaterThan(1);
  show('web', 'ActiveState=inactive');
  expect(await result).toMatchObject({ rcCode: OCF.ok });
});

test.each([
  ['ActiveState=deactivating,Result=signal', OCF.error],
  ['ActiveState=deactivating,Result=success', OCF.error],
  ['ActiveState=deactivating,Result=exit-code,Job=7', OCF.ok],
  ['ActiveState=inactive,Job=7', OCF.error],
])('a monitor of a unit with %s returns %i', async (properties, rcCode) => {
  show('web', properties);
  expect(await host.run('systemd:web', 'monitor', { timeoutMs: 4000 })).toMatchObject({
    rcCode,
    opStatus: 0,
  });
});

test.each([
  ['ActiveState=active', 'ActiveState=active', OCF.ok],
  ['ActiveState=active', 'ActiveState=failed', OCF.error],
  ['ActiveState=inactive', 'ActiveState=failed', OCF.notRunning],
  ['ActiveState=active', 'ActiveState=inactive,ConditionResult=no,ConditionTimestampMonotonic=5', OCF.ok],
  ['ActiveState=active', 'ActiveState=inactive,ConditionResult=no,ConditionTimestampMonotonic=0', OCF.error],
  ['ActiveState=active', 'ActiveState=inactive,Type=oneshot,RemainAfterExit=no', OCF.ok],
])('a wrapper whose parts have %s and %s is judged %i', async (first, second, rcCode) => {
  show('db', `${WRAPPER},${PARTS}`);
  show('a', first);
  show('b', second);
  expect(await host.run('systemd:db', 'monitor')).toMatchObject({ rcCode });
});

test('a unit with a command of its own does not fail with a part, but its stop waits for the part', async () => {
  const server = `Type=oneshot,ExecStart={ path=/usr/sbin/rpc.nfsd ; },${PARTS}`;
  show('nfs', `${server},ActiveState=active`);
  show('a', 'ActiveState=deactivating');
  show('b', 'ActiveState=failed');
  expect(await host.run('systemd:nfs', 'monitor')).toMatchObject({ rcCode: OCF.ok });
  show('nfs', `${server},ActiveState=inactive`);
  expect(await host.run('systemd:nfs', 'stop', { timeoutMs: 3000 })).toMatchObject({
    exitReason: 'stop did not finish within 3000 ms: a.service is still deactivating',
  });
});

test.each([
  ['monitor', 'ActiveState=active', 'ActiveState=active', { rcCode: OCF.ok }],
  ['monitor', 'ActiveState=active', 'ActiveState=failed', { rcCode: OCF.error }],
  ['start', 'ActiveState=active', 'ActiveState=failed', { rcCode: OCF.error }],
  ['stop', 'ActiveState=inactive', 'ActiveState=inactive', { rcCode: OCF.ok }],
  ['stop', 'ActiveState=inactive', 'ActiveState=deactivating', { opStatus: OP_STATUS.timeout }],
])('a %s follows a wrapper inside a wrapper to parts with %s and %s', async (operation, a, b, result) => {
  const wrapper = WRAPPER.replace('ActiveState=active', a);
  show('stack', `${wrapper},Wants=db.service,ConsistsOf=db.service`);
  // systemd allows units to be parts of each other.
  show('db', `${wrapper},${PARTS.replaceAll('=', '=stack.service ')}`);
  show('a', a);
  show('b', b);
  const timeoutMs = 'opStatus' in result ? 1000 : 10_000;
  expect(await host.run('systemd:stack', operation, { timeoutMs })).toMatchObject(result);
});

test('a wrapper is stopped although the properties of its parts exceed the output of an agent', async () => {
  const parts = Array.from({ length: 40 }, (_, at) => `part${at}`);
  const names = parts.map((each) => `${each}.service`).join(' ');
  show('many', `${WRAPPER.replace('=active', '=inactive')},Wants=${names},ConsistsOf=${names}`);
  for (const part of parts) show(part, `ActiveState=inactive,Environment=A=${'a'.repeat(2000)}`);
  expect(await host.run('systemd:many', 'stop', { timeoutMs: 10_000 })).toMatchObject({ rcCode: OCF.ok });
});

test.each(['web@', 'web*', 'my web'])('%s is not a unit, and systemd is not asked about it', async (name) => {
  const result = await host.run(`systemd:${name}`, 'monitor', { timeoutMs: 2000 });
  expect([result.rcCode, callsOf('show')]).toEqual([OCF.notInstalled, 0]);
});

test('the name of a unit is not taken for a lost connection', async () => {
  show('disconnected', 'ActiveState=inactive,LoadState=not-found');
  const result = await host.run('systemd:disconnected', 'stop', { timeoutMs: 3000 });
  expect([result.rcCode, callsOf('stop')]).toEqual([OCF.ok, 1]);
});

test('a stop without a configured timeout ends 90 s after systemd was last seen at work', async () => {
  show('web', 'ActiveState=deactivating,Job=7');
  const unconfigured = { timeoutMs: 1_200_000, attributes: { CRM_meta_timeout_limit: '1200000' } };
  const result = host.run('systemd:web', 'stop', unconfigured);
  await expect.poll(() => callsOf('show'), { timeout: 30_000 }).toBeGreaterThan(8);
  writeFileSync(at('lost-show'), '100000');
  const { opStatus, exitReason = '' } = await result;
  const [, limitMs] = /^stop did not finish within (\d+) ms: systemd does not answer/.exec(exitReason) ?? [];
  expect(opStatus).toBe(OP_STATUS.timeout);
  expect(Number(limitMs)).toBeGreaterThan(90_500);
}, 150_000);

test('a stop waits for a control group that cannot be read', async () => {
  mkdirSync(at('group/cgroup.procs'), { recursive: true });
  show('web', `ActiveState=inactive,ControlGroup=/../../..${at('group')}`);
  const result = host.run('systemd:web', 'stop');
  await expect.poll(() => callsOf('show'), { timeout: 10_000 }).toBeGreaterThan(2);
  rmSync(at('group'), { recursive: true });
  expect(await result).toMatchObject({ rcCode: OCF.ok });
});
