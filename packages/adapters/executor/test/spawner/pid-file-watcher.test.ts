import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PidFileWatcher } from '../../src/spawner/pid-file-watcher.ts';

let directory = '';
let pidFile = '';
/** The watched processes, each with the callback that reports its exit. */
const watched: { readonly pid: number; readonly end: () => void }[] = [];
const ended: string[] = [];
let isAtHand = true;
const watcher = new PidFileWatcher({
  exitWatcher: () => ({
    watch: (pid, end) => {
      watched.push({ pid, end });
      return () => undefined;
    },
  }),
  onExited: ({ resource, pid }) => ended.push(`${resource} ${pid}`),
  isLocalFile: () => isAtHand,
});

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'watcher-'));
  pidFile = join(directory, 'pid');
  watched.length = 0;
  ended.length = 0;
});
afterEach(() => {
  watcher.forget('db');
  rmSync(directory, { recursive: true, force: true });
});

test('a pid file is not read again while its process is alive, because its disk may hang', () => {
  isAtHand = false;
  writeFileSync(pidFile, '1001\n');
  watcher.watch('db', pidFile);
  writeFileSync(pidFile, '1002\n');
  watcher.watch('db', pidFile);
  expect(watched.map(({ pid }) => pid)).toEqual([1001]);
  watched[0]?.end();
  expect(ended).toEqual(['db undefined']);
  watcher.watch('db', pidFile);
  expect(watched.map(({ pid }) => pid)).toEqual([1001, 1002]);
});

test('a FIFO in place of a pid file is not opened', () => {
  execFileSync('mkfifo', [pidFile]);
  watcher.watch('db', pidFile);
  expect(watched).toEqual([]);
});

test('an exit includes the pid only if the pid file still names it, since the process may have been replaced', () => {
  isAtHand = true;
  // These pids are above the kernel's limit, so no process has them.
  writeFileSync(pidFile, '9999001\n');
  watcher.watch('db', pidFile);
  watched[0]?.end();
  writeFileSync(pidFile, '9999002\n');
  watcher.watch('db', pidFile);
  writeFileSync(pidFile, '9999003\n');
  watched[1]?.end();
  expect(ended).toEqual(['db 9999001', 'db undefined']);
});

test('an exit does not include the pid of a live process that could not be watched', () => {
  isAtHand = true;
  writeFileSync(pidFile, `${process.pid}\n`);
  watcher.watch('db', pidFile);
  watched[0]?.end();
  expect(ended).toEqual(['db undefined']);
});
