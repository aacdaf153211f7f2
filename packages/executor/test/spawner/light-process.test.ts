import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { OperationProcess } from '../../src/spawner/operation-process.ts';
import { hostProcesses } from '../../src/spawner/process-control.ts';
import type { SpawnReport, SpawnRequest } from '../../src/spawner/spawn-protocol.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-light-'));
afterAll(() => rmSync(directory, { recursive: true }));

function run(request: Partial<SpawnRequest>, isRepeatable = true): Promise<SpawnReport> {
  const limits = { timeoutMs: 60_000, graceMs: 100, killWaitMs: 10_000, maxOutputBytes: 1000 };
  const program = { file: '/bin/sh', args: [], env: { NAME: 'ä b=c' }, mark: `light-${process.pid}` };
  return new Promise((resolve) => {
    new OperationProcess({
      request: { type: 'run', id: 1, ...program, ...limits, isRepeatable, ...request },
      baseEnvironment: { PATH: '/bin:/usr/bin' },
      control: hostProcesses,
      onDone: (report) => resolve({ ...report, execTimeMs: 0 }),
    });
  });
}

function shell(script: string): Partial<SpawnRequest> {
  return { args: ['-c', script] };
}

function file(name: string, mode: number): Partial<SpawnRequest> {
  writeFileSync(join(directory, name), 'exit 7\n', { mode });
  return { file: join(directory, name) };
}

describe.runIf(process.platform === 'linux')('a monitor', () => {
  test('is not started by Node, which would give it sockets for its output', async () => {
    const request = shell('test -p /dev/stdout && test -p /dev/stderr');
    expect([(await run(request)).code, (await run(request, false)).code]).toEqual([0, 1]);
  });

  test.each<[string, Partial<SpawnRequest>, Partial<SpawnReport>]>([
    ['fails', shell('echo a; echo ocf-exit-reason:b >&2; exit 200'), { code: 200, exitReason: 'b' }],
    ['is killed', shell('kill -ABRT $$'), { signal: 'SIGABRT' }],
    ['prints its environment', shell('env | sort; pwd; readlink /proc/$$/fd/0'), { code: 0 }],
    ['prints its signals', { file: '/bin/grep', args: ['^Sig[BI]', '/proc/self/status'] }, { code: 0 }],
    ['leads a session', shell('set -- $(cat /proc/$$/stat); test "$5 $6" = "$$ $$"'), { code: 0 }],
    ['overfills its pipes', shell('seq 50000; seq 50000 >&2'), { code: 0 }],
    ['leaves a process with its output', shell('sleep 2 & echo a'), { code: 0, stdout: 'a\n' }],
    ['times out', { ...shell('echo a; sleep 60'), timeoutMs: 1000 }, { timedOut: true }],
    ['is missing', { file: join(directory, 'missing') }, { error: 'ENOENT' }],
    ['is not executable', file('plain', 0o644), { error: 'EACCES' }],
    ['names no interpreter', file('bare', 0o755), { code: 7 }],
    ['has a null character in a parameter', { env: { NAME: 'a\0b' } }, { error: 'ERR_INVALID_ARG_VALUE' }],
  ])('that %s has the same report as other operations', async (_, request, expected) => {
    const report = await run(request);
    expect(report).toMatchObject(expected);
    expect(report).toEqual(await run(request, false));
  });

  test('leaks no descriptor, to the spawner or to monitors that run at the same time', async () => {
    const list = shell('ls /proc/$$/fd');
    const { stdout: inherited } = await run(list, false);
    await run(list);
    const before = readdirSync('/proc/self/fd').length;
    const reports = await Promise.all(Array.from({ length: 10 }, () => run(list)));
    await run({ file: join(directory, 'missing') });
    await run(list);
    expect(new Set(reports.map(({ stdout }) => stdout))).toEqual(new Set([inherited]));
    expect(readdirSync('/proc/self/fd').length).toBeLessThanOrEqual(before);
  });
});
