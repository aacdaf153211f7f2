// @module-tag system

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { revisionedConfiguration } from '@holdfast/model';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ConfigureApply } from '../../src/commands/configure/apply.ts';
import { ConfigureDiff } from '../../src/commands/configure/diff.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { ConfigureLoad } from '../../src/commands/configure/load.ts';
import { ConfigureRename } from '../../src/commands/configure/rename.ts';
import { ConfigureRestore } from '../../src/commands/configure/restore.ts';
import { Pcs } from '../../src/commands/pcs.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { type Runnable, runAt } from '../run-command.ts';

let server: FakeControlServer;
let directory: string;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-apply-'));
  server = new FakeControlServer();
  await server.listen();
});

afterEach(async () => {
  await server.close();
  rmSync(directory, { recursive: true });
});

const run = (command: Runnable, ...argv: string[]) => runAt(server.socket, command, argv);
const shown = (): string => printConfiguration(server.state.configuration, { oneLine: true });

function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

function configure(text: string, counter = 1): void {
  server.state = revisionedConfiguration(readConfiguration(text), counter);
}

test('a value that is not applied because it is a runtime record is named even if nothing changes', async () => {
  configure('property hooks: state=SFAIL\nproperty holdfast-records: runtime-option-state=true');
  const { out } = await run(ConfigureApply, write('1.crm', 'property hooks: state=SOK'), '--check');
  expect(out).toContain('note: state is a runtime record and is not loaded');
  expect(out).toContain('nothing to change');
});

test('a directory is checked, shown, applied in one transaction, and then in sync', async () => {
  configure('primitive old Dummy\nrsc_defaults resource-stickiness=1 monitor-retries=1');
  write('2.crm', '\uFEFFprimitive b Dummy\r\nrsc_defaults monitor-retries=2\r\n');
  write('1.crm', 'group g b\nprimitive a Dummy');
  for (const ignored of ['README', '.#1.crm']) write(ignored, 'not a statement');
  const diff = await run(ConfigureDiff, directory);
  expect(diff.out).toMatch(/^- primitive old Dummy$.*^\+ group g b$/ms);
  const check = await run(ConfigureApply, directory, '--check');
  expect([check.code, server.state.counter]).toEqual([2, 1]);
  const { out, code } = await run(ConfigureApply, directory);
  expect([code, server.state.counter, out.startsWith(diff.out)]).toEqual([0, 2, true]);
  expect(out).toMatch(/note: this removes resource-stickiness=1, a default.*\nthe effects .*\napplied /);
  expect(await run(ConfigureApply, directory, '--check')).toMatchObject({
    code: 0,
    out: 'nothing to change\n',
  });
  expect(JSON.parse((await run(ConfigureApply, directory, '--json')).out)).toMatchObject({ changed: false });
  expect((await run(ConfigureDiff, directory)).out).toBe('no differences\n');
});

test('a changed secret is drift and is not printed', async () => {
  configure('primitive a ocf:acme:vip params ip=192.0.2.1 vault=Old1');
  const file = write('a.crm', 'primitive a ocf:acme:vip params ip=192.0.2.1 vault=New2');
  for (const flags of [[], ['--json']]) {
    const { out, err, code } = await run(ConfigureApply, file, '--check', ...flags);
    expect([code, out]).toEqual([2, expect.stringContaining('a hidden value differs')]);
    expect(out + err).not.toMatch(/Old1|New2/);
  }
});

test('a concurrent change is not overwritten', async () => {
  configure('primitive a Dummy');
  server.beforeChange = () => configure('primitive a Dummy params theirs=1', 2);
  const { err } = await run(ConfigureApply, write('a.crm', 'primitive a Dummy params ours=1'));
  expect([err, shown()]).toEqual([
    expect.stringContaining('concurrently'),
    expect.stringContaining('theirs'),
  ]);
});

test.each([
  ['primitive b Dummy\nbogus', /2\.crm, .*line 2.*\n {2}bogus/],
  ['primitive a Stateful', /first on line 1 of .*1\.crm.*2\.crm/],
  ['\nlocation l nothing 5: n1', /nothing.*2\.crm, .*line 2/],
])('an error names its file and line: %j', async (text, message) => {
  write('1.crm', 'primitive a Dummy');
  write('2.crm', text);
  expect(await run(ConfigureApply, directory, '--check')).toMatchObject({
    code: 1,
    err: expect.stringMatching(message),
  });
});

test('empty input is refused, even with --yes', async () => {
  configure('primitive a Dummy');
  mkdirSync(join(directory, 'empty'));
  for (const path of [join(directory, 'empty'), write('a.crm', '# nothing\n'), '/dev/null'])
    expect(await run(ConfigureApply, path, '--yes')).toMatchObject({ code: 64 });
  expect(shown()).toBe('primitive a Dummy\n');
});

test('--check exits with 1 on every error', async () => {
  const file = write('a.crm', 'primitive a Dummy');
  expect((await run(ConfigureApply, `${file}x`, '--check')).code).toBe(1);
  expect((await run(ConfigureApply, file, '--check', '--bogus')).code).toBe(1);
  expect((await runAt(join(directory, 'none.sock'), ConfigureApply, [file, '--check', '--json'])).code).toBe(
    1,
  );
  await expect(run(ConfigureApply, '--check')).rejects.toMatchObject({ oclif: { exit: 1 } });
});

describe('what a built-in alert sends', () => {
  test('is incidents for a new one, unless it selects events', async () => {
    await run(Configure, 'alert a mail meta timeout=5s to x');
    await run(Pcs, 'alert', 'create', 'id=b', 'path=webhook');
    const file = write('a.crm', 'alert c mail select nodes to x\nalert d /bin/x\nalert e mail to x');
    await run(ConfigureLoad, file);
    expect(shown().match(/^alert \w(?=.*send=incidents)/gm)).toEqual(['alert a', 'alert b', 'alert e']);
    expect((await run(ConfigureLoad, file)).out).toBe('nothing to change\n');
  });

  test('stays the same when it is rewritten, renamed, restored or pushed', async () => {
    configure('alert a mail to x');
    server.version = { base: server.state, changes: [] };
    await run(ConfigureLoad, write('a.crm', 'alert a mail to y'));
    await run(ConfigureRename, 'a', 'b');
    expect(shown()).toBe('alert b mail to y\n');
    await run(ConfigureRestore, '1');
    expect(shown()).toBe('alert a mail to x\n');
    const original = write('original', shown());
    await run(Pcs, 'cluster', 'cib-push', write('new', 'alert c mail to x'), `diff-against=${original}`);
    expect(shown()).toBe('alert c mail to x\n');
    await run(ConfigureLoad, 'replace', original, '--exact');
    expect(shown()).toBe('alert a mail to x\n');
  });
});

describe('deletion protection', () => {
  const SITE =
    'primitive web Dummy\nprimitive power stonith:fence_x\nalert admins /bin/true\nprimitive other Dummy';
  const HARM = 'the running resource web and the last fence device power and the last alert admins';
  const part = () => write('part.crm', 'primitive other Dummy');

  test.each<[string, Runnable, () => string[], string]>([
    ['apply', ConfigureApply, () => [part()], '--yes'],
    ['load replace', ConfigureLoad, () => ['replace', part()], '--yes'],
    ['an erase', ConfigureLoad, () => ['replace', '/dev/null'], '--yes'],
    ['rename', ConfigureRename, () => ['web', 'www', '--force'], '--yes'],
    ['pcs', Pcs, () => ['resource', 'delete', 'web'], '--force'],
  ])('%s needs consent, and leaves the option on', async (_name, command, argv, consent) => {
    configure(`${SITE}\nproperty deletion-protection=true`);
    const refused = await run(command, ...argv());
    expect([refused.code, server.state.counter]).toEqual([107, 1]);
    expect(refused.err).toContain('the running resource');
    expect((await run(command, ...argv(), consent)).code).toBe(0);
    expect(shown()).not.toContain('primitive web');
    expect(shown()).toContain('deletion-protection=true');
  });

  test('a file that omits the option is no drift', async () => {
    configure('primitive other Dummy\nproperty deletion-protection=true');
    expect((await run(ConfigureApply, part(), '--check')).code).toBe(0);
  });

  test('without the option, a script gets a warning', async () => {
    configure(SITE);
    expect(await run(ConfigureApply, part())).toMatchObject({
      code: 0,
      err: expect.stringContaining(`warning: the change deletes ${HARM}\n`),
    });
  });
});

test('a timed maintenance outlasts a file that states maintenance=false', async () => {
  configure('primitive db Dummy meta maintenance=true maintenance-until=2999-01-01T00:00:00Z');
  const { out } = await run(ConfigureApply, write('a.crm', 'primitive db Dummy meta maintenance=false'));
  expect(out).toBe('nothing to change\n');
});

test.each(['', 'maintenance-until=2999-01-01T00:00:00Z'])(
  'a file does not shorten a maintenance (%s)',
  async (timer) => {
    configure(`property maintenance-mode=true ${timer}`);
    const file = write('a.crm', 'property maintenance-mode=true maintenance-until=2998-01-01T00:00:00Z');
    expect((await run(ConfigureApply, file)).out).toBe('nothing to change\n');
  },
);

test('a file can extend a timed maintenance', async () => {
  configure('property maintenance-mode=true maintenance-until=2998-01-01T00:00:00Z');
  const file = write('a.crm', 'property maintenance-mode=true maintenance-until=2999-01-01T00:00:00Z');
  expect((await run(ConfigureApply, file)).out).toContain('2999');
});

test('loading a unit that is enabled warns', async () => {
  server.machines = [
    { node: 'n1' },
    { node: 'n2', unitRisks: [{ agent: 'systemd:nginx', kind: 'enabled', unit: 'nginx' }] },
  ];
  const { err } = await run(ConfigureLoad, write('a.crm', 'primitive web systemd:nginx'));
  expect(err).toMatch(/warning: the unit nginx is enabled on n2, .*systemctl disable nginx/);
});

test.each(['standby', 'maintenance'])('an update ends the %s of a node only if it says so', async (name) => {
  configure(`node n1 attributes ${name}=on rack=1`);
  await run(ConfigureLoad, write('1.crm', 'node n1 attributes rack=2'));
  expect(shown()).toMatch(new RegExp(`rack=2.*${name}=on`));
  await run(ConfigureLoad, write('2.crm', `node n1 attributes ${name}=off`));
  expect(shown()).toContain(`${name}=off`);
});
