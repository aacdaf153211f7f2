import { spawn } from 'node:child_process';
import { expect, test } from 'vitest';
import { findByEnvironment, findProcess, listProcesses } from '../src/index.ts';

test('finds a process by pid and by environment variable, but not after it has exited', async () => {
  const value = `test-${process.pid}`;
  const child = spawn('sleep', ['30'], {
    detached: true,
    env: { ...process.env, HOLDFAST_TEST_MARK: value },
  });
  const pid = child.pid!;
  expect(findProcess(pid)).toMatchObject({ pid, parentPid: process.pid, groupId: pid, sessionId: pid });
  expect(listProcesses().map((each) => each.pid)).toContain(pid);
  // Poll, because spawn returns during the exec, before the kernel exposes the new environment.
  await expect.poll(() => findByEnvironment('HOLDFAST_TEST_MARK', value)).toEqual([pid]);
  expect(findByEnvironment('TEST_MARK', value)).toEqual([]);
  expect(findByEnvironment('HOLDFAST_TEST_MARK', 'test')).toEqual([]);
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill('SIGKILL');
  await ended;
  expect(findProcess(pid)).toBeUndefined();
  expect(findByEnvironment('HOLDFAST_TEST_MARK', value)).toEqual([]);
});
