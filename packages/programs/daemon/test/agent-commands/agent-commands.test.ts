// @module-tag system

import { execFile, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_REVISIONED_CONFIGURATION } from '@holdfast/model';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { AgentCommandServer } from '../../src/agent-commands/agent-command-server.ts';

describe('a command that an agent calls', () => {
  let directory = '';
  let folder = '';
  let port: AgentCommandServer;
  let values: Record<string, string> = {};

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "holdfast 'commands'-"));
    folder = join(directory, 'commands');
    values = { short: 'x' };
    port = new AgentCommandServer({
      folder,
      socket: join(directory, 'socket'),
      cluster: {
        self: 'n1',
        nodes: () => [{ name: 'n1', online: true }],
        configuration: () => EMPTY_REVISIONED_CONFIGURATION,
        attributesOf: () => values,
        status: () => new Promise(() => undefined),
        request: () => new Promise(() => undefined),
      },
    });
    port.start();
  });

  afterEach(() => {
    port.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  function call(
    command: string,
    shell = '/bin/sh',
  ): Promise<{ code: number; stdout: string; stderr: string }> {
    const options = { env: { PATH: `${folder}:/usr/bin:/bin` }, timeout: 20_000, maxBuffer: 10_000_000 };
    return new Promise((resolve) => {
      const child = execFile(shell, ['-c', command], options, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode ?? -1, stdout, stderr }),
      );
    });
  }

  test('can be run by every user, while only the owner can call the daemon through the FIFO', () => {
    const modes = ['.', 'crm_ticket', 'calls', 'daemon'].map(
      (name) => statSync(join(folder, name)).mode & 0o777,
    );
    expect(modes).toEqual([0o711, 0o755, 0o600, 0o600]);
  });

  test('has its own stdout, stderr and exit code', async () => {
    expect(await call('crm_node -n')).toEqual({ code: 0, stdout: 'n1\n', stderr: '' });
    const missing = await call('crm_attribute -l reboot -n none -G');
    expect(missing).toMatchObject({ code: 105, stdout: '' });
    expect(missing.stderr).toContain('No such device');
  });

  test("does not make the daemon's shutdown fail when the disk accepts no writes", () => {
    const daemon = join(folder, 'daemon');
    rmSync(daemon);
    // Replace the pid file with a directory, so that removing it fails as on a read-only disk.
    mkdirSync(join(daemon, 'x'), { recursive: true });
    expect(() => port.stop()).not.toThrow();
  });

  test('passes its arguments unchanged, and can return arbitrary output', async () => {
    values = { 'a b\\n "c"': ' -n \\t % $HOME ', long: 'y'.repeat(300_000) };
    const odd = `crm_attribute -l reboot -q -G -n 'a b\\n "c"'`;
    for (const shell of ['/bin/sh', '/bin/bash'])
      expect((await call(odd, shell)).stdout).toBe(' -n \\t % $HOME \n');
    expect((await call('crm_attribute -l reboot -q -G -n long')).stdout).toHaveLength(300_001);
  });

  test('can be called concurrently, and through a symlink in another directory', async () => {
    const link = join(directory, 'crm_node');
    symlinkSync(join(folder, 'crm_node'), link);
    const answers = await Promise.all(
      Array.from({ length: 100 }, (_, index) => call(index % 2 === 0 ? 'crm_node -n' : `"${link}" -n`)),
    );
    expect(answers.every(({ stdout }) => stdout === 'n1\n')).toBe(true);
  }, 60_000);

  test('can be called by a relative path', async () => {
    const inside = `cd "${folder}" && exec`;
    expect(await call(`${inside} ./crm_node -n`)).toEqual({ code: 0, stdout: 'n1\n', stderr: '' });
    expect(await call(`${inside} ../commands/crm_node -n`)).toMatchObject({ code: 0, stdout: 'n1\n' });
  });

  test('gets an error response if the daemon cannot determine which command it is', async () => {
    const answer = await call(`exec /bin/sh -e "${folder}/crm_node" -n`);
    expect(answer).toMatchObject({ code: 1, stdout: '' });
    expect(answer.stderr).toContain('Cannot determine which command');
  });

  test('exits if the daemon stops before responding, however many calls are waiting', async () => {
    const waiting = Array.from({ length: 80 }, () =>
      spawn(join(folder, 'crm_attribute'), ['-n', 'x', '-v', '1'], { stdio: 'ignore', timeout: 20_000 }),
    );
    const codes = waiting.map((child) => new Promise((resolve) => child.once('exit', resolve)));
    const hasCalled = ({ pid }: { pid?: number | undefined }) => existsSync(`/proc/${pid}/fd/4`);
    while (!waiting.every(hasCalled)) await new Promise((resolve) => setTimeout(resolve, 50));
    await new Promise((resolve) => setTimeout(resolve, 200));
    port.stop();
    expect(new Set(await Promise.all(codes))).toEqual(new Set([102]));
  }, 40_000);

  test("exits if the daemon's process dies without cleaning up", async () => {
    port.stop();
    const source = new URL('../../src/agent-commands/agent-command-server.ts', import.meta.url).href;
    const program = `
      const { AgentCommandServer } = await import(${JSON.stringify(source)});
      const configuration = { nodes: [], options: [] };
      const cluster = {
        self: 'n1',
        nodes: () => [],
        configuration: () => ({ configuration, revisions: new Map() }),
        request: () => process.exit(1),
      };
      new AgentCommandServer({ folder: ${JSON.stringify(folder)}, socket: '', cluster }).start();
      console.log('started');`;
    const args = ['--conditions', 'source', '--input-type=module', '-e', program];
    const daemon = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'], timeout: 20_000 });
    await new Promise((resolve) => daemon.stdout.once('data', resolve));
    expect(await call('exec crm_attribute -n x -v 1')).toMatchObject({ code: 102, stdout: '' });
  }, 40_000);

  test('does not affect other calls if it is killed while waiting', async () => {
    const waiting = spawn(join(folder, 'crm_node'), ['-q'], { stdio: 'ignore' });
    const ended = new Promise((resolve) => waiting.once('exit', resolve));
    expect((await call('crm_node -n')).stdout).toBe('n1\n');
    waiting.kill('SIGKILL');
    await ended;
    expect((await call('crm_node -n')).stdout).toBe('n1\n');
  });

  test('fails immediately if the daemon has exited', async () => {
    expect(Number(readFileSync(join(folder, 'daemon'), 'utf8'))).toBe(process.pid);
    port.stop();
    expect(await call('crm_node -n')).toMatchObject({ code: 102, stdout: '' });
  });
});
