// @module-tag soak

import { spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';
import { HAS_SSHD, startSshd } from './test-sshd.ts';

if (!HAS_SSHD) console.warn('skipped: the tests of --host need openssh-server and openssh-client');

describe.runIf(HAS_SSHD)('holdfast --host', () => {
  let cluster: LoopbackCluster;
  let stopSshd: (() => void) | undefined;
  let socket: string;
  let laptop: string;

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ nodes: 1 });
    socket = cluster.record.members[0]!.socket;
    laptop = join(cluster.directory, 'laptop');
    mkdirSync(join(cluster.directory, 't'));
    stopSshd = await startSshd(laptop);
  });

  afterEach(async () => {
    await until('the end of ssh', 5000, () => sshProcesses().length === 0);
    await until(
      'the removal of the socket',
      5000,
      () => readdirSync(join(cluster.directory, 't')).length === 0,
    );
  });

  afterAll(async () => {
    stopSshd?.();
    await cluster?.close();
  });

  function sshProcesses(): number[] {
    const isSsh = (pid: string): boolean => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(join(laptop, 'ssh_config'));
      } catch {
        return false;
      }
    };
    return readdirSync('/proc').filter(isSsh).map(Number);
  }

  /** Starts the command in a process group of its own, as a shell does. */
  function start(args: readonly string[], { input = '', path = socket, env = {} } = {}) {
    const child = spawn(HOLDFAST, ['--socket', path, ...args], {
      cwd: laptop,
      detached: true,
      env: { PATH: `${laptop}/bin:/usr/bin:/bin`, TMPDIR: join(cluster.directory, 't'), ...env },
    });
    child.stdin.end(input);
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].on('data', (part) => {
        output[name] += part;
      });
    const ended = new Promise<typeof output & { code: number | null }>((resolve) =>
      child.once('close', (code) => resolve({ code, ...output })),
    );
    const prints = (text: string) => until(text, 20_000, () => output.stdout.includes(text));
    return { pid: child.pid!, output, ended, prints };
  }

  const run = (...args: Parameters<typeof start>) => start(...args).ended;

  test('uses local files, standard input and the local editor', async () => {
    writeFileSync(join(laptop, 'a.crm'), 'rsc_defaults priority=1\n');
    expect(await run(['--host', 'node', 'configure', 'load', 'update', 'a.crm'])).toMatchObject({ code: 0 });
    const env = { EDITOR: 'sed -i s/priority=1/priority=2/' };
    expect(await run(['configure', 'edit', '--host=node'], { env })).toMatchObject({ code: 0 });
    const { stdout } = await run(['shell', '--host', 'behind'], { input: 'configure show\n' });
    expect(stdout).toContain('priority=2');
    expect(await run(['--host', 'node', 'report', 'out'])).toMatchObject({ code: 0 });
    expect(existsSync(join(laptop, 'out.tar.gz'))).toBe(true);
  });

  test('exits with the code of the command, after ssh has exited', async () => {
    expect(await run(['--host', 'node', 'resource', 'stop', 'nothing'])).toMatchObject({ code: 105 });
    expect(sshProcesses()).toEqual([]);
  });

  test.runIf(process.getuid?.() === 0)('the audit log and the ACLs see the user on the node', async () => {
    for (const path of [cluster.directory, dirname(socket)]) chmodSync(path, 0o755);
    chmodSync(socket, 0o666);
    const asGames = (...args: string[]) => run(['--host', 'games@node', 'configure', 'property', ...args]);
    expect(await asGames('enable-acl=true')).toMatchObject({ code: 0 });
    expect((await new ControlClient({ socketPath: socket }).audit()).at(-1)?.who).toMatch(/^games/);
    expect(await asGames('enable-acl=false')).toMatchObject({ code: 77 });
    chmodSync(cluster.directory, 0o700);
  });

  test('runs a command that depends on its host on the node, with exact arguments', async () => {
    const name = `it's "$HOME" \`id\`; *`;
    const confirm = ['node', 'confirm', name, '--powered-off', '--reason', 'x', '--json'];
    // This host forbids forwarding, so the answer can only come from the command on the node.
    const { code, stdout } = await run(['--host', 'strict', ...confirm]);
    expect({ code, id: JSON.parse(stdout).error.details.id }).toEqual({ code: 105, id: name });
  });

  test('applies the same rules to the lines of the shell', async () => {
    const { code, stdout, stderr } = await run(['--host', 'node', 'shell'], {
      input: 'maintenance on\ncluster init x\n',
    });
    expect(stdout).toContain('maintenance mode is on');
    expect(stderr).toContain(`ssh -t node 'holdfast cluster init --socket ${socket} x'`);
    expect(code).toBe(64);
  });

  test('reports the error of ssh, forbidden forwarding and a missing daemon', async () => {
    const path = join(laptop, 'none.sock');
    const results = await Promise.all([
      run(['--host', 'stranger', 'status']),
      run(['--host', 'strict', 'status']),
      run(['--host', 'node', 'audit'], { path }),
    ]);
    const problems = [
      'Permission denied',
      'Detail: sshd on strict does not allow',
      'the socket does not exist',
    ];
    expect(results).toMatchObject(
      problems.map((each) => ({ code: 102, stderr: expect.stringContaining(each) })),
    );
    expect(await run(['--host', 'stranger', 'configure', 'apply', '-', '--check'])).toMatchObject({
      code: 1,
    });
  });

  test('Ctrl-C ends a watch through a jump host cleanly', async () => {
    const watch = start(['--host', 'behind', 'status', '--watch']);
    await watch.prints('n1');
    process.kill(-watch.pid, 'SIGINT');
    expect(await watch.ended).toMatchObject({ code: 0, stderr: '' });
  });

  test('serves the dashboard locally, and leaves nothing behind after SIGKILL', async () => {
    const dashboard = start(['--host', 'node', 'dashboard']);
    await dashboard.prints('Ctrl-C');
    expect((await fetch(/http:\S+/.exec(dashboard.output.stdout)![0])).status).toBe(200);
    expect(sshProcesses()).toHaveLength(1);
    expect(readdirSync(join(cluster.directory, 't'))).toHaveLength(1);
    process.kill(dashboard.pid, 'SIGKILL');
    await dashboard.ended;
  });

  test('fails when the connection is lost', async () => {
    const watch = start(['--host', 'node', 'status', '--watch']);
    await watch.prints('n1');
    process.kill(sshProcesses()[0]!, 'SIGKILL');
    expect(await watch.ended).toMatchObject({ code: 102, stderr: expect.stringContaining('ssh connection') });
  });
});
