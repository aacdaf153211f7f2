import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { release } from 'node:os';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createPidfdExitWatcher } from '../../src/spawner/pidfd-exit-watcher.ts';
import { PollingExitWatcher } from '../../src/spawner/polling-exit-watcher.ts';

const children: ChildProcess[] = [];

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

function sleeper(): { readonly pid: number; end(): void } {
  const child = spawn('sleep', ['100']);
  children.push(child);
  return { pid: child.pid!, end: () => void child.kill('SIGKILL') };
}

const [major = 0, minor = 0] = release().split('.').map(Number);
const hasPidfds = major > 5 || (major === 5 && minor >= 3);
const kernel = createPidfdExitWatcher();

describe.each([
  { how: 'reported by the kernel', ends: kernel, isSupported: hasPidfds },
  { how: 'detected by polling', ends: new PollingExitWatcher(), isSupported: true },
])('process exits that are $how', ({ ends: created, isSupported }) => {
  beforeEach(({ skip }) => skip(!isSupported, 'pidfd_open(2) needs Linux 5.3'));

  function watcher() {
    if (created === undefined) throw new Error('the kernel has pidfds, but the watcher could not be created');
    return created;
  }

  test('are reported once, and only for processes that are still watched', async () => {
    const ends = watcher();
    const exited: string[] = [];
    const [first, second, third] = [sleeper(), sleeper(), sleeper()];
    ends.watch(first.pid, () => exited.push('first'));
    ends.watch(second.pid, () => exited.push('second'));
    ends.watch(third.pid, () => exited.push('third'))();
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(exited).toEqual([]);
    third.end();
    first.end();
    await expect.poll(() => exited, { interval: 5 }).toEqual(['first']);
    second.end();
    await expect.poll(() => exited, { interval: 5 }).toEqual(['first', 'second']);
  });

  test('are reported even if they precede the watch', async () => {
    const ends = watcher();
    const gone = sleeper();
    gone.end();
    await expect.poll(() => readdirSync('/proc').includes(String(gone.pid))).toBe(false);
    let exited = 0;
    ends.watch(gone.pid, () => exited++);
    await expect.poll(() => exited).toBe(1);
  });
});

test('the pidfd watcher is available on Linux', () => {
  expect(kernel !== undefined).toBe(true);
});
