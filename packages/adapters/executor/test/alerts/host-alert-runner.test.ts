import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HostAlertRunner } from '../../src/alerts/host-alert-runner.ts';
import { SpawnerClient } from '../../src/spawner/spawner-client.ts';

describe('an alert agent', () => {
  const directory = mkdtempSync(join(tmpdir(), "holdfast 'alerts'-"));
  const spawner = new SpawnerClient({
    baseEnvironment: { PATH: '/usr/bin:/bin', TZ: 'UTC' },
    logger: { log: () => {} },
  });
  const runner = new HostAlertRunner({ spawner });
  const environment = { CRM_alert_timestamp_epoch: '1700000000', CRM_alert_timestamp_usec: '042000' };

  beforeAll(() => runner.start());
  afterAll(async () => {
    await runner.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Runs a script as an alert agent and returns its error message, or undefined on success. */
  function run(script: string, timestampFormat?: string, timeoutMs = 20_000): Promise<string | undefined> {
    const file = join(directory, 'my agent');
    writeFileSync(file, `#!/bin/sh\n${script}\n`);
    chmodSync(file, 0o755);
    const format = timestampFormat === undefined ? {} : { timestampFormat };
    return runner.run({ file, environment, timeoutMs, ...format });
  }

  test('receives the event timestamp in the configured format, or no timestamp', async () => {
    const printTimestamp = 'echo "<$CRM_alert_timestamp>"; exit 3';
    expect(await run(printTimestamp, '%H:%M:%S.%06N')).toBe('<22:13:20.042000> (exit code 3)');
    expect(await run(printTimestamp, '%A, %e %b "$(id)"')).toBe('<Tuesday, 14 Nov "$(id)"> (exit code 3)');
    expect(await run('env | grep -q CRM_alert_timestamp= || exit 4', '')).toBe('exit code 4');
    expect(await run(printTimestamp)).toBe('<> (exit code 3)');
    expect(await run('true', '%s')).toBeUndefined();
  });

  test.runIf(process.getuid?.() === 0)('is not run by root if another user can replace it', async () => {
    const file = join(directory, 'foreign');
    writeFileSync(file, '#!/bin/sh\n');
    chmodSync(file, 0o777);
    const call = { file, environment, timeoutMs: 20_000 };
    expect(await runner.run({ ...call, isSecure: true })).toContain('another user can replace it');
    expect(await runner.run(call)).toBeUndefined();
    chmodSync(file, 0o755);
    expect(await runner.run({ ...call, isSecure: true })).toBeUndefined();
  });

  test('passes its standard output to the caller, apart from the error message', async () => {
    const outputs: string[] = [];
    const onOutput = (stdout: string) => void outputs.push(stdout);
    const args = ['-c', 'echo result; echo down >&2; exit 2'];
    const problem = await runner.run({ file: '/bin/sh', args, environment, timeoutMs: 20_000, onOutput });
    expect([problem, outputs]).toEqual(['down (exit code 2)', ['result\n']]);
  });

  test('omits exit code 1 after the message of a program that prints its own errors', async () => {
    const runScript = (script: string, printsErrors: boolean) =>
      runner.run({ file: '/bin/sh', args: ['-c', script], environment, timeoutMs: 20_000, printsErrors });
    expect(await runScript('echo down; exit 1', true)).toBe('down');
    expect(await runScript('echo down; exit 1', false)).toBe('down (exit code 1)');
    expect(await runScript('echo down; exit 2', true)).toBe('down (exit code 2)');
    expect(await runScript('exit 1', true)).toBe('exit code 1');
  });

  test('is killed if it hangs, and reported if it is missing', async () => {
    expect(await run('sleep 1000', '%s', 500)).toBe('timed out after 0.5 s');
    const gone = { file: join(directory, 'gone'), environment, timeoutMs: 20_000 };
    expect(await runner.run({ ...gone, timestampFormat: '%s' })).toMatch(
      /gone: not found \(exit code 127\)$/,
    );
    expect(await runner.run(gone)).toBe('cannot execute the program: ENOENT');
  });
});
