// @module-tag system

import { chownSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ScriptResults } from '../ocf/tracker/script-results.ts';
import { parseTracks, readHealth } from '../ocf/tracker/tracks.ts';
import { readIfPresent, recordHeld, resultFile, writeRunFile } from '../shared/processes/run-files.ts';
import { BuiltAgents, isMissing, isRoot } from './built-agents.ts';

// test/cluster/migration/keepalived.test.ts compares these agents with keepalived. This file covers the rest.
const agents = new BuiltAgents();
const run = join(agents.directory, 'run');
const file = (name: string) => join(agents.directory, name);
const resultOf = (name: string) => readIfPresent(resultFile(run, name));
const WAIT = { timeout: 20_000 };

beforeAll(async () => {
  await agents.start();
  mkdirSync(file('bin'));
  writeFileSync(file('bin/attrd_updater'), `#!/bin/sh\necho "$3" > ${file('attribute')}$4\n`, {
    mode: 0o755,
  });
  agents.wrap('recorded', 'tracker', `env PATH=${file('bin')}:/usr/bin:/bin`);
});
afterAll(() => agents.stop());

test.each([
  ['', '3', { priority: 100, faults: [expect.any(String)] }],
  [' reverse', '3', { priority: 100, faults: [] }],
  [' weight 2', '0x10', { priority: 132, faults: [] }],
  [' weight 100', '3', { priority: 254, faults: [] }],
  [' weight 1', '-253', { priority: 1, faults: [] }],
  [' weight 254', '-1', { priority: 100, faults: [expect.any(String)] }],
])('a file tracked with "%s" that contains %s', (options, content, health) => {
  writeFileSync(file('level'), content);
  expect(readHealth(parseTracks(`file ${file('level')}${options}`) ?? [], 100, resultOf)).toMatchObject(
    health,
  );
});

test('a script that is not running is a fault, even if it is reversed', () => {
  expect(readHealth(parseTracks('script a; script b reverse') ?? [], 100, resultOf).faults).toHaveLength(2);
});

test('an invalid list of tracks is refused', async () => {
  await agents.expectCode('tracker', 'validate-all', { track: 'script a weight; interface lo' }, 6);
});

test('a tracker yields until the preemption delay ends or it holds the address, and runs notify_stop', async () => {
  const parameters = {
    attribute: 'web',
    priority: '150',
    holds: 'FD00:0::1',
    preempt_delay: '1h',
    notify_stop: `/bin/sh -c 'sleep 0.5; touch ${file('stopped')}'`,
    notify_stop_user: String(process.getuid?.()),
  };
  await agents.expectCode('recorded:tracker', 'start', parameters, 0);
  expect(readIfPresent(file('attribute'))).toBe('--update=-150');
  recordHeld(run, 'fd00::1', true);
  await expect.poll(() => readIfPresent(file('attribute')), WAIT).toBe('--update=0');
  await agents.expectCode('recorded:tracker', 'stop', parameters, 0);
  expect([existsSync(file('stopped')), readIfPresent(file('attribute'))]).toEqual([true, '--delete']);
  recordHeld(run, 'fd00::1', false);
  await agents.expectCode('recorded:tracker', 'start', { ...parameters, preempt_delay: '1s' }, 0);
  await expect.poll(() => readIfPresent(file('attribute')), WAIT).toBe('--update=0');
  await agents.expectCode('recorded:tracker', 'stop', parameters, 0);
});

test('a tracker publishes its failing checks, and withdraws them when they pass', async () => {
  const parameters = { attribute: 'web', track: 'script bonus weight 2' };
  writeRunFile(resultFile(run, 'bonus'), 'down');
  await agents.expectCode('recorded:tracker', 'start', parameters, 0);
  expect(readIfPresent(file('attribute--private'))).toBe('--update=script bonus');
  writeRunFile(resultFile(run, 'bonus'), 'up');
  await expect.poll(() => readIfPresent(file('attribute--private')), WAIT).toBe('--delete');
  await agents.expectCode('recorded:tracker', 'stop', parameters, 0);
});

test('a script that would stop keepalived ends there, and is a fault whatever its weight', async () => {
  // The program does not exist, so the test stops nothing even if the interception fails.
  const stop = `/nowhere/init.d/keepalived stop >/dev/null; touch ${file('continued')}`;
  const text = `#!/bin/sh\nPATH=/bin\ngive_up() { (${stop}); }\n[ -e "$1" ] || give_up\n`;
  writeFileSync(file('check.sh'), text, { mode: 0o755 });
  const command = `${file('check.sh')} ${file('alive')}`;
  const parameters = { name: 'c', command, stops_keepalived: 'true', interval: '100ms', timeout: '20s' };
  await agents.expectCode('track-script', 'start', parameters, 0);
  expect(readHealth(parseTracks('script c weight 2') ?? [], 100, resultOf).faults).toEqual(['script c']);
  writeFileSync(file('alive'), '');
  await expect.poll(() => readIfPresent(resultFile(run, 'c')), WAIT).toBe('up');
  expect(existsSync(file('continued'))).toBe(false);
  await agents.expectCode('track-script', 'stop', parameters, 0);
});

test('a check whose background process has died is failed, and its stop withdraws the result', async () => {
  const parameters = { name: 'a', command: 'true', timeout: '20s' };
  await agents.expectCode('track-script', 'start', parameters, 0);
  expect(readIfPresent(resultFile(run, 'a'))).toBe('up');
  process.kill(Number.parseInt(readFileSync(join(run, 'track-script-test.pid'), 'utf8'), 10), 'SIGKILL');
  await expect
    .poll(async () => (await agents.run('track-script', 'monitor', parameters)).rcCode, WAIT)
    .toBe(1);
  await agents.expectCode('track-script', 'stop', parameters, 0);
  expect(readIfPresent(resultFile(run, 'a'))).toBeUndefined();
});

test('a check whose user is missing does not run as another user', async () => {
  const parameters = { name: 'b', command: `touch ${file('ran')}`, user: 'no-such-user' };
  const { exitReason } = await agents.expectCode('track-script', 'start', parameters, 5);
  expect(exitReason).toContain('user no-such-user does not exist');
  expect([existsSync(file('ran')), readIfPresent(resultFile(run, 'b'))]).toEqual([false, 'disabled']);
});

test.skipIf(isMissing({ root: isRoot }, 'a script of another user'))(
  'root runs a script that another user can replace only with secure=false',
  async () => {
    writeFileSync(file('foreign.sh'), `#!/bin/sh\ntouch ${file('foreign-ran')}\n`, { mode: 0o755 });
    chownSync(file('foreign.sh'), 65_534, 0);
    const check = { name: 'f', command: file('foreign.sh'), user: 'root', timeout: '20s' };
    const refused = await agents.expectCode('track-script', 'start', check, 5);
    expect(refused.exitReason).toContain('another user can replace it');
    const notify = { notify_stop: file('foreign.sh'), notify_stop_user: 'root' };
    await agents.expectCode('tracker', 'start', notify, 0);
    const { exitReason } = await agents.expectCode(
      'tracker',
      'monitor',
      { ...notify, CRM_meta_interval: '1000' },
      190,
    );
    expect(exitReason).toMatch(/notify_stop is ignored.*another user can replace it/);
    await agents.expectCode('tracker', 'stop', notify, 0);
    expect(existsSync(file('foreign-ran'))).toBe(false);
    await agents.expectCode('track-script', 'start', { ...check, secure: 'false' }, 0);
    await agents.expectCode('track-script', 'stop', check, 0);
    expect(existsSync(file('foreign-ran'))).toBe(true);
  },
);

/** A notify script that logs its start and its end. Its backup branch lasts until the file `go` exists. */
function loggingNotify(log: string): Record<string, string> {
  const wait = `while [ $3 = BACKUP ] && [ ! -e ${log}.go ]; do sleep 0.05; done`;
  writeFileSync(`${log}.sh`, `#!/bin/sh\necho $3 >> ${log}; ${wait}; echo /$3 >> ${log}\n`, { mode: 0o755 });
  return { notify: `${log}.sh`, notify_user: String(process.getuid?.()) };
}
const linesOf = (log: string) => readIfPresent(log)?.replaceAll('\n', ' ');

test('the script of a state waits for that of the previous one, but only until its timeout', async () => {
  const log = file('ordered');
  const parameters = { holds: 'set', ...loggingNotify(log) };
  const enterMaster = async (more: Record<string, string>) => {
    await agents.expectCode('tracker', 'start', { ...parameters, ...more }, 0);
    await expect.poll(() => linesOf(log), WAIT).toBe('BACKUP');
    recordHeld(run, 'set', true);
    await expect
      .poll(() => readIfPresent(join(run, 'tracker-test.log')), WAIT)
      .toMatch(/MASTER.*(\n.*running.*)?$/);
  };
  await enterMaster({});
  writeFileSync(`${log}.go`, '');
  await expect.poll(() => linesOf(log), WAIT).toBe('BACKUP /BACKUP MASTER /MASTER');
  await agents.expectCode('tracker', 'stop', parameters, 0);
  for (const path of [log, `${log}.go`]) rmSync(path);
  recordHeld(run, 'set', false);
  await enterMaster({ notify_timeout: '200ms' });
  await expect.poll(() => linesOf(log), WAIT).toBe('BACKUP MASTER /MASTER');
  await agents.expectCode('tracker', 'stop', parameters, 0);
  recordHeld(run, 'set', false);
});

test('a reload of a tracker changes its score and runs no script, even before a new check has a result', async () => {
  const log = file('reloaded');
  writeFileSync(`${log}.go`, '');
  const parameters = { attribute: 'web', ...loggingNotify(log) };
  await agents.expectCode('recorded:tracker', 'start', parameters, 0);
  const track = 'script late; interface lo weight 7';
  await agents.expectCode('recorded:tracker', 'reload-agent', { ...parameters, track }, 0);
  await expect.poll(() => readIfPresent(file('attribute')), WAIT).toBe('--update=7');
  expect(linesOf(log)).toBe('BACKUP /BACKUP');
  writeRunFile(resultFile(run, 'late'), 'down');
  await expect.poll(() => readIfPresent(file('attribute')), WAIT).toBe('--update=-INFINITY');
  await agents.expectCode('recorded:tracker', 'stop', parameters, 0);
});

test('a check without a result is excused only for a while', () => {
  const results = new ScriptResults(run);
  writeRunFile(resultFile(run, 'stopped'), 'up');
  results.of('stopped', 0);
  rmSync(resultFile(run, 'stopped'));
  results.awaitFirst('new', 0);
  const at = (nowMs: number) => ['stopped', 'new', 'unknown'].map((name) => results.of(name, nowMs));
  expect([at(9000), at(11_000), at(61_000)]).toEqual([
    ['up', 'disabled', undefined],
    [undefined, 'disabled', undefined],
    [undefined, undefined, undefined],
  ]);
});

test('a reload of a check keeps its result, and applies the new command and fall', async () => {
  const parameters = { name: 'd', command: 'true', interval: '1h' };
  await agents.expectCode('track-script', 'start', parameters, 0);
  const command = `/bin/sh -c 'echo run >> ${file('runs')}; exit 1'`;
  const failing = { ...parameters, command, user: String(process.getuid?.()), fall: '2' };
  await agents.expectCode('track-script', 'reload-agent', failing, 0);
  await expect.poll(() => readIfPresent(file('runs')), WAIT).toBe('run');
  expect(resultOf('d')).toBe('up');
  await agents.expectCode('track-script', 'reload-agent', { ...failing, fall: '1' }, 0);
  await expect.poll(() => resultOf('d'), WAIT).toBe('down');
  await agents.expectCode('track-script', 'stop', parameters, 0);
});
