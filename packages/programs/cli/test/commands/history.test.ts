import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { HistoryEvent } from '@holdfast/client';
import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readTime } from '../../../../libraries/admin/src/history/read-time.ts';
import { ConfigureApply } from '../../src/commands/configure/apply.ts';
import { ConfigureDiff } from '../../src/commands/configure/diff.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { ConfigureLoad } from '../../src/commands/configure/load.ts';
import { ConfigureRestore } from '../../src/commands/configure/restore.ts';
import { History } from '../../src/commands/history/index.ts';
import { HistoryShow } from '../../src/commands/history/show.ts';
import { Shell } from '../../src/commands/shell.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { type Outcome, type Runnable, runAt } from '../run-command.ts';

let server: FakeControlServer;

beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});

afterEach(async () => {
  await server.close();
  process.exitCode = 0;
});

const run = (command: Runnable, line: string): Promise<Outcome> =>
  runAt(server.socket, command, line.split(' '));

describe('parsing times', () => {
  const now = new Date(2026, 2, 10, 9, 30).getTime();
  test.each([
    ['2h', new Date(2026, 2, 10, 7, 30)],
    ['90', new Date(2026, 2, 10, 9, 28, 30)],
    ['7d', new Date(2026, 2, 3, 9, 30)],
    ['now', new Date(2026, 2, 10, 9, 30)],
    ['8:15', new Date(2026, 2, 10, 8, 15)],
    ['22:30', new Date(2026, 2, 9, 22, 30)],
    ['today', new Date(2026, 2, 10)],
    ['Yesterday', new Date(2026, 2, 9)],
    ['yesterday 22:30:05', new Date(2026, 2, 9, 22, 30, 5)],
    ['2026-03-01', new Date(2026, 2, 1)],
    ['2026/03/01 22:30', new Date(2026, 2, 1, 22, 30)],
    ['2026-03-01T22:30:00Z', new Date(Date.UTC(2026, 2, 1, 22, 30))],
  ])('%s', (text, expected) => expect(new Date(readTime(text, now))).toEqual(expected));

  test.each(['', 'soon', '25:00', '12:61', '2026-13-40', '1x', '-2h'])('rejects "%s"', (text) =>
    expect(() => readTime(text, now)).toThrow('invalid time'),
  );
});

function lost(node: string, atMs: number): HistoryEvent {
  const fields = { node, incarnation: 1, unsafe: false };
  return { id: `n1.1.${atMs}`, from: 'n1', atMs, event: 'member-lost', level: 'warn', message: '', fields };
}

test('history says that a name is unknown', async () => {
  expect((await run(History, '--resource wbe --node n1')).out).toMatch(/no entries; .* nothing named wbe\n/);
  expect((await run(History, '--node n1')).out).toMatch(/no entries\n/);
});

test('history names the nodes that did not respond and collapses repeated events', async () => {
  const nowMs = Date.now();
  const events = [1, 2, 3].map((hours) => lost('n2', nowMs - hours * 3_600_000));
  server.history = {
    events: [...events, lost('n3', nowMs - 1000)],
    heard: ['n1'],
    unheard: ['n2', 'n3'],
    copied: ['n3'],
    isCut: false,
  };
  const { out } = await runAt(server.socket, History, []);
  expect(out).toContain('no response from n2: events stored only there are missing\n');
  expect(out).toContain('no response from n3: using copies kept by other nodes\n');
  expect(out.match(/n2 was lost/g)).toHaveLength(1);
  expect(out).toMatch(/occurred 3 times from /);
  expect((await run(History, '--all')).out.match(/n2 was lost/g)).toHaveLength(3);
  expect((await run(History, '--node n3')).out).not.toContain('n2 was');
  expect(await run(HistoryShow, '9.9')).toMatchObject({ code: 105 });
  expect((await runAt(server.socket, HistoryShow, [])).out).toContain('n3 was lost');
});

test('a version can be compared and restored without showing passwords', async () => {
  await run(Configure, 'primitive db ocf:x:db params password=old port=1');
  const base = server.state;
  await run(Configure, 'primitive web ocf:x:web');
  server.version = { base, changes: [] };
  const diff = await run(ConfigureDiff, '1');
  expect(diff.out).toBe('+ primitive web ocf:x:web\n');
  const dry = await run(ConfigureRestore, '1 --dry-run');
  expect(dry.out).toContain('- primitive web');
  expect(server.state.configuration.resources).toHaveLength(2);
  const done = await run(ConfigureRestore, 'v1');
  expect(done).toMatchObject({ code: 0 });
  expect(server.state.configuration).toEqual(base.configuration);
  expect(dry.out + done.out + diff.out).not.toContain('old');
  expect(await run(ConfigureDiff, 'x')).toMatchObject({ code: 64 });
});

test('a restore keeps the present secrets, unless the old ones are asked for', async () => {
  const statements = (secret: string, port: number) => [
    `primitive db ocf:x:db params password=${secret} environment="PORT=${port} DB_PASSWORD=${secret}" ` +
      `url=pg://app:${secret}@db:${port}/shop command="serve ${port}"`,
    `alert chat slack attributes token=${secret} to https://hooks.example.com/${secret}`,
  ];
  const configurationOf = (...lines: string[]) => readConfiguration(lines.join('\n'));
  const printed = () => printConfiguration(server.state.configuration);
  const gone = 'primitive gone ocf:x:db params password=tulip';
  const old = configurationOf(...statements('tulip', 1), gone, 'primitive web ocf:x:web');
  const web = 'primitive web ocf:x:web params password=orchid';
  server.version = { base: { ...server.state, configuration: old }, changes: [] };
  for (const each of [...statements('orchid', 2), web]) await runAt(server.socket, Configure, [each]);
  const { out } = await run(ConfigureRestore, '0');
  expect(printed()).toBe(printConfiguration(configurationOf(...statements('orchid', 1), gone, web)));
  expect(out).toMatch(/note: .*password of db.*password of web.*recipient of chat.*--old-secrets/);
  expect(out).not.toMatch(/tulip|orchid/);
  expect((await run(ConfigureRestore, '0 --old-secrets')).out).not.toContain('note:');
  expect(printed()).toBe(printConfiguration(old));
});

test.each([
  'property witness-object-secret=S!',
  'primitive app ocf:x:app params command="/bin/app --password S!"',
  'primitive app ocf:x:app params ready_command="mysqladmin -pS! ping"',
  'primitive app ocf:x:app params ready_http="http://127.0.0.1/h?token=S!"',
])('loading a backup keeps the present secret of %s', async (statement) => {
  const file = join(dirname(server.socket), 'backup.crm');
  for (const secret of ['tulip', 'orchid']) {
    if (secret === 'orchid') server.version = { base: server.state, changes: [] };
    writeFileSync(file, statement.replace('S!', secret));
    await run(ConfigureLoad, file);
  }
  writeFileSync(file, statement.replace('S!', 'tulip'));
  expect(await run(ConfigureLoad, file)).toMatchObject({ code: 107 });
  await run(ConfigureLoad, `${file} --exact`);
  expect(printConfiguration(server.state.configuration)).toContain('orchid');
});

test('loading a backup undoes no rotation unless that is asked for, but may bring a new secret', async () => {
  const statement = (secret: string) => `primitive db ocf:x:db params password=${secret}`;
  const load = (secret: string, flags = '') => {
    const file = join(dirname(server.socket), 'backup.crm');
    writeFileSync(file, statement(secret));
    return run(ConfigureLoad, `replace ${file} ${flags}`.trim());
  };
  const printed = () => printConfiguration(server.state.configuration);
  await load('tulip');
  server.version = { base: server.state, changes: [] };
  await load('orchid');
  expect(await load('tulip')).toMatchObject({ code: 107 });
  expect((await load('tulip', '--exact')).out).toMatch(/note: .*password of db/);
  expect(printed()).toContain('orchid');
  for (const [secret, flags] of [
    ['tulip', '--old-secrets'],
    ['crocus', ''],
  ] as const) {
    await load(secret, flags);
    expect(printed()).toContain(secret);
  }
});

test('a load in the shell undoes no rotation unless that is asked for', async () => {
  const load = (secret: string, flags = '', ...first: string[]) => {
    const file = join(dirname(server.socket), 'backup.crm');
    writeFileSync(file, `primitive db ocf:x:db params password=${secret}`);
    return runAt(server.socket, Shell, ['configure', ...first, `load update ${file} ${flags}`, 'commit']);
  };
  await load('tulip');
  server.version = { base: server.state, changes: [] };
  await load('orchid');
  expect(await load('tulip')).toMatchObject({ code: 107 });
  expect(await load('tulip', '', 'delete db')).toMatchObject({ code: 107 });
  expect(printConfiguration(server.state.configuration)).toContain('orchid');
  await load('tulip', '--old-secrets');
  expect(printConfiguration(server.state.configuration)).toContain('tulip');
});

test('applying files undoes no rotation unless that is asked for, and a check reports the drift', async () => {
  const apply = (secret: string, flags = '') => {
    const file = join(dirname(server.socket), 'cluster.crm');
    writeFileSync(file, `primitive db ocf:x:db params password=${secret}`);
    return run(ConfigureApply, `${file} ${flags}`.trim());
  };
  await apply('tulip');
  server.version = { base: server.state, changes: [] };
  await apply('orchid');
  expect(await apply('tulip')).toMatchObject({ code: 107 });
  expect(printConfiguration(server.state.configuration)).toContain('orchid');
  expect(await apply('tulip', '--check')).toMatchObject({ code: 2 });
  process.exitCode = 0;
  await apply('tulip', '--old-secrets');
  expect(printConfiguration(server.state.configuration)).toContain('tulip');
});

test('a restore removes the first attribute of a node even if the history no longer lists the version', async () => {
  const base = server.state;
  await run(Configure, 'node n2 attributes standby=on');
  server.version = { base, changes: [] };
  expect(await run(ConfigureRestore, '0')).toMatchObject({ code: 0 });
  expect(server.state.configuration.nodes).toMatchObject([{ name: 'n2', attributes: [] }]);
});

test('parameters that an agent marks as private are also masked', async () => {
  const base = server.state;
  await run(Configure, 'primitive ip ocf:acme:vip params ip=192.0.2.1 vault=old');
  server.version = { base, changes: [] };
  const outs = [await run(ConfigureDiff, '0'), await run(ConfigureRestore, '0 --dry-run')].map(
    ({ out }) => out,
  );
  for (const out of outs) {
    expect(out).toContain('vault="******"');
    expect(out).not.toContain('old');
  }
});
