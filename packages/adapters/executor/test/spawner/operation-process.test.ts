// @module-tag system

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { setImmediate as afterPoll } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { OperationProcess } from '../../src/spawner/operation-process.ts';
import { hostProcesses, type ProcessControl } from '../../src/spawner/process-control.ts';
import type { SpawnReport } from '../../src/spawner/spawn-protocol.ts';

function run(
  script: string,
  control: ProcessControl,
  timeoutMs = 100,
  child?: ChildProcess,
): Promise<SpawnReport> {
  return new Promise((resolve) => {
    new OperationProcess({
      request: {
        type: 'run',
        id: 1,
        file: '/bin/sh',
        args: ['-c', script],
        env: {},
        mark: `test-${process.pid}`,
        timeoutMs,
        graceMs: 100,
        killWaitMs: 200,
        maxOutputBytes: 1000,
      },
      baseEnvironment: { PATH: '/bin:/usr/bin' },
      control,
      child,
      onDone: resolve,
    });
  });
}

const isSu = existsSync('/usr/bin/su') || existsSync('/bin/su');
test.skipIf(process.getuid?.() !== 0 || !isSu)(
  'a program that su runs in its own session and environment is killed with the operation',
  async () => {
    const time = `77.${process.pid}`;
    const script = `su - nobody -s /bin/sh -c "trap '' TERM; sleep ${time} & sleep ${time}; sleep ${time}"; true`;
    const report = await run(script, hostProcesses, 1500);
    expect(report).toMatchObject({ timedOut: true });
    expect(report.unknown).toBeUndefined();
    expect(spawnSync('pgrep', ['-f', `sleep ${time}`], { encoding: 'utf8' }).stdout).toBe('');
  },
);

test('a program that survives SIGKILL is reported as unknown, not as exited', async () => {
  // No process that a test can start is immune to SIGKILL, so the signals are intercepted instead.
  const sent: string[] = [];
  const report = await run('exec sleep 3', {
    ...hostProcesses,
    signal: (_, signal) => void sent.push(signal),
  });
  expect(report).toMatchObject({ timedOut: true, killed: true, unknown: true });
  expect(report.code).toBeUndefined();
  expect(sent.slice(0, 3)).toEqual(['SIGTERM', 'SIGCONT', 'SIGKILL']);
});

test('a program that exited is also reported as unknown if a descendant survives SIGKILL', async () => {
  const report = await run('exec sleep 3', { ...hostProcesses, members: () => [1] });
  expect(report).toMatchObject({ timedOut: true, killed: true, unknown: true, signal: 'SIGTERM' });
});

test('a timeout of a month does not expire immediately', async () => {
  const report = await run('sleep 0.2', hostProcesses, 30 * 86_400_000);
  expect(report.code).toBe(0);
  expect(report.timedOut).toBeUndefined();
});

test.each([
  ['is closed', ''],
  ['is held open by a service', 'sleep 60 &'],
])('output that %s is read although the spawner stalls after the exit', async (_, service) => {
  const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  await afterPoll();
  const child = spawn('/bin/sh', ['-c', `${service} seq 20000; echo error >&2`], { detached: true });
  const report = run('', hostProcesses, 60_000, child);
  while (!readFileSync(`/proc/${child.pid}/stat`, 'utf8').includes(') Z ')) stall();
  // Node reports an exit before it has polled the pipes if it finds the exit while it handles that of another child.
  child.emit('exit', 0, null);
  stall();
  const { stdout, stderr } = await report;
  hostProcesses.signalGroup(child.pid!, 'SIGKILL');
  expect([stdout.slice(-6), stderr]).toEqual(['20000\n', 'error\n']);
});

test('a service that never stops writing does not hold up the result', async () => {
  expect(await run('yes >&2 & echo started', hostProcesses, 60_000)).toMatchObject({
    code: 0,
    stdout: 'started\n',
  });
});
