import { processProblem } from '@holdfast/ports';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { HostProcessRunner } from '../../src/programs/host-process-runner.ts';
import { SpawnerClient } from '../../src/spawner/spawner-client.ts';

const spawner = new SpawnerClient({ baseEnvironment: { PATH: '/usr/bin:/bin' }, logger: { log: () => {} } });
const runner = new HostProcessRunner({ spawner });

beforeAll(() => runner.start());
afterAll(() => runner.stop());

const run = (script: string, timeoutMs = 20_000) =>
  runner.run({ file: '/bin/sh', args: ['-c', script], environment: {}, timeoutMs });

test('a program that exits has its code and both outputs', async () => {
  const result = await run('echo result; echo down >&2; exit 2');
  expect(result).toEqual({ code: 2, stdout: 'result\n', stderr: 'down\n' });
  expect(processProblem(result)).toBe('down (exit code 2)');
  expect(processProblem(await run('echo fine'))).toBeUndefined();
});

test('a program that is killed has a signal instead of a code', async () => {
  const result = await run('kill -9 $$');
  expect(result).toEqual({ failure: { kind: 'killed', signal: 'SIGKILL' }, stdout: '', stderr: '' });
});

test('a program that times out has no code, even if it then exits with 0', async () => {
  const result = await run('trap "exit 0" TERM; sleep 1000 & wait', 500);
  expect([result.code, processProblem(result)]).toEqual([undefined, 'timed out after 0.5 s']);
});

test('a missing program is reported', async () => {
  const result = await runner.run({ file: '/no/such/program', environment: {}, timeoutMs: 20_000 });
  expect(processProblem(result)).toBe('cannot execute the program: ENOENT');
});
