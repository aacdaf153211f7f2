import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { prepareDirectories, statePaths, writePidFile } from '../../src/configuration/state-directory.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-state-'));
const paths = statePaths(join(directory, 'state'), join(directory, 'run/control.sock'));

afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Returns true if other users, such as those of services, can traverse the directory. */
function isOpen(path: string): boolean {
  return (statSync(path).mode & 0o001) !== 0;
}

test("services can read their agents' files, even if an older version restricted the directory", () => {
  mkdirSync(paths.agents, { recursive: true });
  for (const each of [paths.agents, paths.root]) chmodSync(each, 0o750);
  prepareDirectories(paths, join(directory, 'run/control.sock'), null);
  expect([paths.root, paths.agents].map(isOpen)).toEqual([true, true]);
  // Other users can reach files by name, but cannot list or write to the directory.
  expect(statSync(dirname(paths.agents)).mode & 0o006).toBe(0);
});

test('a full /run, where the pid file cannot be written, does not prevent startup', () => {
  prepareDirectories(paths, join(directory, 'run/control.sock'), null);
  symlinkSync('/dev/full', paths.pidFile);
  writePidFile(paths, 5);
  expect(existsSync(paths.pidFile)).toBe(false);
});
