// @module-tag system

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AgentContext, executeAction, parameter } from '@holdfast/agent-sdk';
import { compareData, dataPositionFromText, dataPositionToText } from '@holdfast/replication';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { changeSettings, replaceStagingPath } from '../../ocf/postgres/auto-conf.ts';
import { pgdataFullReason } from '../../ocf/postgres/data-files.ts';
import { nextTimeline, prepareTimeline, withReserved } from '../../ocf/postgres/new-timeline.ts';
import { type Context, PARAMETERS } from '../../ocf/postgres/parameters.ts';
import { postgres } from '../../ocf/postgres/postgres.ts';
import { dropHalfRewound, isHalfRewound, rewindTo } from '../../ocf/postgres/rewind.ts';
import { configErrorIn, damageInLog, endOfServerLog } from '../../ocf/postgres/server-log.ts';
import { becomeStandby } from '../../ocf/postgres/server-status.ts';
import { logOf } from '../../ocf/postgres/start-server.ts';
import { endOfWal, formatLsn, parseLsn, timelineHistory } from '../../ocf/postgres/wal-position.ts';
import { directoryState, makeDatabase } from '../../shared/database/new-database.ts';
import { programDirectory, runAsServerUser } from '../../shared/database/server-programs.ts';
import { setAside } from '../../shared/database/set-aside.ts';
import { stopPostgres } from '../../shared/database/stop-postgres.ts';
import { withFileLock } from '../../shared/processes/file-lock.ts';
import { isRoot, sh } from '../built-agents.ts';

let directory = '';
beforeEach(() => {
  directory = realpathSync(mkdtempSync(join(tmpdir(), 'postgres-data-')));
});
afterEach(() => rmSync(directory, { recursive: true }));

function contextOf(pgdata: string, more: Readonly<Record<string, string>> = {}): Context {
  const given: Readonly<Record<string, string>> = { pgdata, ...more };
  const parameters = parameter.readParameters(PARAMETERS, (name) => given[name]);
  return new AgentContext({ parameters, operation: 'start', environment: process.env, log: () => undefined });
}

function makeData(path: string): void {
  mkdirSync(join(path, 'base/16384'), { recursive: true });
  writeFileSync(join(path, 'PG_VERSION'), '15\n');
}

describe('a data directory that is set aside', () => {
  test('ends up next to the original, even if the path has trailing slashes', () => {
    makeData(join(directory, 'main'));
    const place = setAside(join(directory, 'main//'));
    expect(place).toMatch(/\/main\.aside-\d+T\d+$/);
    expect(readdirSync(place)).toContain('PG_VERSION');
    expect(readdirSync(join(directory, 'main'))).toEqual([]);
  });

  test('stays on its own disk if the data directory is a symlink', () => {
    makeData(join(directory, 'disk/main'));
    symlinkSync(join(directory, 'disk/main'), join(directory, 'link'));
    expect(setAside(join(directory, 'link'))).toContain(`${directory}/disk/main.aside-`);
    expect(readdirSync(join(directory, 'link'))).toEqual([]);
    expect(readdirSync(directory).sort()).toEqual(['disk', 'link']);
  });
});

describe('a partly rewound data directory', () => {
  const mark = () => join(directory, 'main.rewinding');

  test('is set aside', () => {
    makeData(join(directory, 'main'));
    writeFileSync(mark(), '');
    dropHalfRewound(contextOf(join(directory, 'main/')));
    expect(directoryState(join(directory, 'main'))).toBe('empty');
    expect(readdirSync(directory)).toHaveLength(2);
    // The marker must be removed, or the new data directory would be set aside as well.
    expect(existsSync(mark())).toBe(false);
  });

  test('that was already moved away, manually or by an interrupted action, only has its marker removed', () => {
    writeFileSync(mark(), '');
    dropHalfRewound(contextOf(join(directory, 'main')));
    expect(existsSync(mark())).toBe(false);
  });
});

test('a data directory is abandoned after a failed rewind only if that has begun to write', async () => {
  const programs = join(directory, 'bin');
  mkdirSync(programs);
  makeData(join(directory, 'main'));
  writeFileSync(join(programs, 'pg_ctl'), '', { mode: 0o755 });
  chmodSync(directory, 0o755);
  const control = '#!/bin/sh\necho "Database cluster state:  shut down"\n';
  writeFileSync(join(programs, 'pg_controldata'), control, { mode: 0o755 });
  const context = contextOf(join(directory, 'main'), { bindir: programs });
  const rewind = (output: string) => {
    writeFileSync(join(programs, 'pg_rewind'), `#!/bin/sh\necho '${output}' >&2; exit 1\n`, { mode: 0o755 });
    return rewindTo(context, 'host=n1').catch((error: Error) => error.message);
  };
  const refused = 'pg_rewind: error: connection to server at "n1", port 5432 failed: Connection refused';
  expect(await rewind(refused)).toContain('Connection refused');
  expect(isHalfRewound(context)).toBe(false);
  const lost = 'pg_rewind: error: could not fetch file list: server closed the connection unexpectedly';
  expect(await rewind(lost)).toContain('file list');
  expect(isHalfRewound(context)).toBe(false);
  const begun = 'pg_rewind: need to copy 52 MB (total source directory size is 71 MB)';
  expect(await rewind(`${begun}\n${lost}`)).toContain('file list');
  expect(isHalfRewound(context)).toBe(true);
  rmSync(join(directory, 'main.rewinding'));
  expect(await rewind('pg_rewind: error: could not fetch remote file')).toContain('remote file');
  expect(isHalfRewound(context)).toBe(false);
});

test('a data directory is not abandoned when the disk fills up during recovery, in any server locale', async () => {
  makeData(join(directory, 'main'));
  chmodSync(directory, 0o755);
  const program = (name: string, text: string) =>
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  program('pg_ctl', '');
  program('pg_controldata', 'echo "Database cluster state:  in production"');
  const messages = ['No space left on device', 'Auf dem Gerät ist kein Speicherplatz mehr verfügbar'];
  const printError = `case "$*" in *lc_messages=C*) echo "FATAL:  ${messages[0]}" ;; *) echo "FATAL:  ${messages[1]}" ;; esac`;
  program('postgres', `(${printError}) >&2; exit 1`);
  const context = contextOf(join(directory, 'main'), { bindir: directory });
  await expect(rewindTo(context, 'host=n1')).rejects.toThrow('No space left');
  expect(isHalfRewound(context)).toBe(false);
});

test('a server gets its full shutdown timeout, however long the agent has already been running', async () => {
  const pgdata = join(directory, 'main');
  makeData(pgdata);
  chmodSync(directory, 0o755);
  copyFileSync('/bin/sh', join(directory, 'postgres'));
  // This fast shutdown takes longer than the one second that is allowed when no time remains.
  const script = "trap 'sleep 1.5; exit 0' INT; trap 'exit 3' QUIT; echo; while :; do sleep 0.05; done";
  const server = spawn(join(directory, 'postgres'), ['-c', script], { cwd: pgdata });
  const exited = once(server, 'exit');
  await once(server.stdout, 'data');
  writeFileSync(join(pgdata, 'postmaster.pid'), `${server.pid}\n`);
  const context = contextOf(pgdata, { bindir: directory });
  Object.defineProperty(context, 'remainingMs', { value: 0 });
  await stopPostgres(context, 120_000);
  expect(await exited).toEqual([0, null]);
});

test('a database whose second disk is missing is not mistaken for an unfinished one, which would be deleted', () => {
  makeData(join(directory, 'main'));
  rmSync(join(directory, 'main/base'), { recursive: true });
  symlinkSync(join(directory, 'lost'), join(directory, 'main/base'));
  expect(directoryState(join(directory, 'main'))).toBe('database');
  rmSync(join(directory, 'main/base'));
  mkdirSync(join(directory, 'main/base'));
  expect(directoryState(join(directory, 'main'))).toBe('database');
});

test('the WAL ends at the first invalid record, at a recycled page, or at a missing segment', () => {
  const end = (output: string) => {
    const at = endOfWal(`pg_waldump: error: ${output}`, 16n * 1024n * 1024n);
    return at === undefined ? undefined : formatLsn(at);
  };
  const record = 'error in WAL record at 0/3000148:';
  expect(end(`${record} invalid record length at 0/30001C0: wanted 24, got 0`)).toBe('0/30001C0');
  expect(end(`${record} record with incorrect prev-link 0/2000028 at 0/30001C0`)).toBe('0/30001C0');
  const page = 'unexpected pageaddr 0/1000000 in log segment 000000010000000000000004, offset 0';
  expect(end(`${record} ${page}`)).toBe('0/3000148');
  expect(end('could not find file "00000002000000010000000A": No such file or directory')).toBe('1/A000000');
  expect(end('could not find a valid record after 0/30001C0')).toBeUndefined();
  expect(parseLsn('1/A000000')).toBe(0x10a000000n);
});

test('a symlink in the data directory cannot redirect writes to another file', () => {
  const pgdata = join(directory, 'main');
  makeData(pgdata);
  const other = join(directory, 'other');
  writeFileSync(other, 'precious');
  symlinkSync(other, join(pgdata, 'postgresql.auto.conf'));
  changeSettings(contextOf(pgdata), { primary_conninfo: 'host=n1' });
  symlinkSync(join(directory, 'new'), join(pgdata, 'standby.signal'));
  expect(() => becomeStandby(pgdata)).toThrow('EEXIST');
  expect(readFileSync(other, 'utf8')).toBe('precious');
  expect(readFileSync(join(pgdata, 'postgresql.auto.conf'), 'utf8')).toContain(
    "primary_conninfo = 'host=n1'",
  );
  expect(readdirSync(pgdata).filter((name) => name.includes('holdfast'))).toEqual([]);
});

test.skipIf(!isRoot)(
  "server programs do not inherit the agent's HOME, so they read the server user's password file",
  async () => {
    const programs = join(directory, 'bin');
    mkdirSync(programs);
    writeFileSync(join(programs, 'pg_ctl'), '#!/bin/sh\necho "home=$HOME"\n', { mode: 0o755 });
    chmodSync(directory, 0o755);
    const context = contextOf(join(directory, 'main'), { bindir: programs, user: 'nobody' });
    expect((await runAsServerUser(context, 'pg_ctl', [])).stdout).toBe('home=\n');
  },
);

test('the file lock admits one holder at a time and is released when its holder is killed', async () => {
  const lock = join(directory, 'lock');
  const events: string[] = [];
  const work = (name: string) => async () => {
    events.push(`${name} begins`);
    await new Promise((resolve) => setTimeout(resolve, 50));
    events.push(`${name} ends`);
  };
  await Promise.all([withFileLock(lock, work('one')), withFileLock(lock, work('one'))]);
  expect(events).toEqual(['one begins', 'one ends', 'one begins', 'one ends']);
  const module = join(import.meta.dirname, '../../shared/processes/file-lock.ts');
  const script = `import { withFileLock } from '${module}'; withFileLock('${lock}', () => new Promise(() => console.log('has it')));`;
  const other = spawn(process.execPath, [
    '--input-type=module',
    '-e',
    `${script} setInterval(() => {}, 1000);`,
  ]);
  await new Promise((resolve) => other.stdout.once('data', resolve));
  expect(await withFileLock(lock, work('two'), 100)).toBe(false);
  other.kill('SIGKILL');
  expect(await withFileLock(lock, work('two'))).toBe(true);
}, 20_000);

test('rejects a standby name that PostgreSQL would truncate, since synchronous replication could not match it', async () => {
  const validate = (node: string) =>
    executeAction(postgres, {
      action: 'validate-all',
      environment: {
        OCF_RESKEY_pgdata: directory,
        OCF_RESKEY_bindir: directory,
        OCF_RESOURCE_INSTANCE: 'orders',
        OCF_RESKEY_CRM_meta_on_node: node,
      },
      log: () => undefined,
    });
  expect(await validate('n'.repeat(57))).toMatchObject({
    code: 2,
    reason: expect.stringContaining('shorter'),
  });
  expect(await validate('n'.repeat(56))).toMatchObject({ code: 5 });
});

test("selects the programs that match the data directory's version, in any distribution's layout", () => {
  const root = join(directory, 'root');
  const pgdata = join(directory, 'versioned');
  const place = (path: string) => {
    mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, path, 'pg_ctl'), '', { mode: 0o755 });
    return join(root, path);
  };
  const debian = place('usr/lib/postgresql/9.6/bin');
  const [redHat, suse, alpine] = [
    'usr/pgsql-17/bin',
    'usr/lib/postgresql16/bin',
    'usr/libexec/postgresql18',
  ].map(place);
  mkdirSync(pgdata);
  expect(programDirectory(contextOf(pgdata), root)).toBe(alpine);
  const found = ['9.6', '16', '17', '18'].map((version) => {
    writeFileSync(join(pgdata, 'PG_VERSION'), `${version}\n`);
    return programDirectory(contextOf(pgdata), root);
  });
  expect(found).toEqual([debian, suse, redHat, alpine]);
});

test('only a start failure from known damage is a reason to rebuild the replica', () => {
  const log = join(directory, 'startup.log');
  const damage = (...lines: string[]) => {
    writeFileSync(log, 'PANIC:  could not locate a valid checkpoint record\n');
    const before = endOfServerLog(log);
    appendFileSync(log, `${lines.map((line) => `2026-12-23 04:00:00 UTC [7] ${line}`).join('\n')}\n`);
    return damageInLog(log, before);
  };
  for (const error of [
    'could not create any TCP/IP sockets',
    'recovery aborted because of insufficient parameter settings',
    'database files are incompatible with server',
    'could not access file "pg_xact/0000": No such file or directory',
    'directory "/srv/fast" does not exist',
    'an error of a future version',
  ])
    expect(() => damage(`FATAL:  ${error}`, 'FATAL:  the database system is starting up')).toThrow(error);
  const receiver = 'could not connect to the primary server: SSL error: certificate verify failed';
  expect(() => damage(`FATAL:  ${receiver}`)).toThrow(`see ${log}`);
  expect(() => damageInLog(join(directory, 'none'), 0)).toThrow('failed to start');
  expect(damage('PANIC:  could not locate a valid checkpoint record')).toBe('corrupt');
  expect(damage("FATAL:  requested timeline 3 is not a child of this server's history")).toBe('diverged');
});

test('a backup that is restored beside the remains of an interrupted copy is a database', () => {
  mkdirSync(join(directory, 'holdfast-initdb'));
  expect(directoryState(directory)).toBe('unfinished');
  makeData(directory);
  expect(directoryState(directory)).toBe('database');
});

test.skipIf(!isRoot)(
  'the server can enter a parent directory that was created for a new replica',
  async () => {
    chmodSync(directory, 0o755);
    await makeDatabase(
      contextOf(join(directory, '18/main'), { user: 'nobody' }),
      async (_context, staging) => {
        sh(`setpriv --reuid=nobody --clear-groups --regid=65534 touch ${staging}/PG_VERSION`);
      },
    );
    expect(readdirSync(join(directory, '18/main'))).toEqual(['PG_VERSION']);
  },
);

test('restored settings refer to the data directory instead of the staging directory', () => {
  const staging = join(directory, 'holdfast-initdb');
  const setting = (path: string) => `restore_command = 'pgbackrest --pg1-path=${path} archive-get %f "%p"'\n`;
  mkdirSync(staging);
  writeFileSync(join(staging, 'postgresql.auto.conf'), setting(staging));
  replaceStagingPath(contextOf(`${directory}/`), staging);
  expect(readFileSync(join(staging, 'postgresql.auto.conf'), 'utf8')).toBe(setting(directory));
});

test("a server on Debian's layout keeps its log file", () => {
  const context = contextOf(directory, { config: '/etc/postgresql/15/main/postgresql.conf' });
  expect(logOf(context, directory)).toBe(join(directory, 'startup.log'));
  writeFileSync(join(directory, 'postgresql-15-main.log'), '');
  expect(logOf(context, directory)).toBe(join(directory, 'postgresql-15-main.log'));
});

test('names a setting that the server does not recognise, as happens after an upgrade', () => {
  const time = '2026-12-24 02:12:14.997 GMT [27397]';
  const name =
    'unrecognized configuration parameter "old_snapshot_threshold" in file "postgresql.conf" line 7';
  const end = `${time} FATAL:  configuration file "postgresql.conf" contains errors\n`;
  expect(configErrorIn(`${time} LOG:  ${name}\n${end}`)).toBe(name);
  expect(configErrorIn('no such file\n')).toBe('no such file');
});

test.skipIf(!isRoot)('detects a full WAL disk before any data is abandoned because of it', () => {
  const pgdata = join(directory, 'main');
  makeData(pgdata);
  expect(pgdataFullReason(contextOf(pgdata))).toBeUndefined();
  mkdirSync(join(pgdata, 'pg_wal'));
  sh(`mount -t tmpfs -o size=32m none ${pgdata}/pg_wal`);
  try {
    expect(pgdataFullReason(contextOf(pgdata))).toBe(
      `the file system of ${pgdata}/pg_wal is full: free some disk space`,
    );
  } finally {
    sh(`umount ${pgdata}/pg_wal`);
  }
});

test('each timeline ID is used by only one promotion, even if no node has seen the previous timeline', () => {
  const known = (text: string) => dataPositionFromText(text);
  const next = (...texts: string[]) => nextTimeline(3, '77', texts.map(known));
  expect(next()).toBe(4);
  // The next timeline follows the last known promotion, including that of a manually promoted replica.
  expect(next('77/90/3@50,4@80')).toBe(5);
  expect(next('77/90/3@50,4@80', '77/99/4@80,5@95', '78/99/9@1')).toBe(6);
  const since = known('77/90/3@50');
  const reserved = withReserved(withReserved(since, 4), 5);
  const text = dataPositionToText(reserved);
  expect(nextTimeline(3, '77', [known(text)])).toBe(6);
  // The record is only replaced if its text is unchanged, so it must round-trip exactly.
  expect(dataPositionToText(known(text) ?? {})).toBe(text);
  // Reserved timelines do not affect the comparison of replicas for promotion.
  for (const each of ['77/90/3@50', '77/85/3@50,4@80', '77/60/2@10,3@40'])
    expect(compareData(known(each) ?? {}, reserved)).toBe(compareData(known(each) ?? {}, since ?? {}));
  expect(next('77/90/3@50,4000000000@80')).toBe(4);
});

test("writes history files for other nodes' timelines, even if pg_wal is on another disk", async () => {
  const pgdata = join(directory, 'main');
  makeData(pgdata);
  mkdirSync(join(directory, 'log'));
  symlinkSync(join(directory, 'log'), join(pgdata, 'pg_wal'));
  for (const name of ['pg_ctl', 'psql'])
    writeFileSync(join(directory, name), `#!/bin/sh\necho ${0x3000148}\n`, { mode: 0o755 });
  chmodSync(directory, 0o755);
  await prepareTimeline(contextOf(pgdata, { bindir: directory }), 4);
  expect(readdirSync(join(directory, 'log')).sort()).toEqual(['00000002.history', '00000003.history']);
  expect(timelineHistory(pgdata, 3)).toEqual([
    { name: '1', from: 0n },
    { name: '2', from: 0x3000148n },
    { name: '3', from: 0x3000148n },
  ]);
});
