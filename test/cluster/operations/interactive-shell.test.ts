// @module-tag system

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { PseudoTerminal } from '../../harness/pseudo-terminal.ts';

const [CTRL_C, CTRL_D, UP] = ['\u0003', '\u0004', '\u001b[A'];
const PENDING = /\n.*configure\*# $/;
const QUESTION = /\(y\/n\) $/;

let directory: string;
let env: Record<string, string>;
const read = (name: string) => readFileSync(join(directory, name), 'utf8');
const copies = () => readdirSync(join(directory, 'holdfast')).filter((name) => name.startsWith('pending-'));

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-terminal-'));
  writeFileSync(join(directory, 'cib.crm'), 'primitive web Dummy\n');
  env = {
    HOLDFAST_SOCKET: join(directory, 'none'),
    CIB_file: join(directory, 'cib.crm'),
    CIB_shadow_dir: directory,
    XDG_STATE_HOME: directory,
    EDITOR: join(directory, 'vi'),
  };
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

async function openShell(greeting = /configure# $/): Promise<PseudoTerminal> {
  const shell = new PseudoTerminal(`${HOLDFAST} crm configure`, env);
  await shell.type('', greeting);
  return shell;
}

test('no key and no error loses pending changes', async () => {
  const shell = await openShell();
  await shell.type('prim\t', /primitive $/);
  await shell.type('a Dummy\\\rop monitor interval=5s\rprimitive b Dummy\rprimitive c', /\*# primitive c$/);
  await shell.type(' Dummy\r', PENDING);
  await shell.type(`delete a${CTRL_C}`, PENDING);
  await shell.type('delete \\\r', /> $/);
  await shell.type(CTRL_C, PENDING);
  await shell.type('primitif x\r', /unknown statement.*\*# $/s);
  await shell.type('help order\r', /order ID .*EXAMPLE.*\*# $/s);
  await shell.type('filter "echo $((6*7)) >/dev/tty; exec sleep 20"\r', /42/);
  await shell.type(CTRL_C, /killed by a signal.*\*# /s);
  for (const key of [CTRL_C, CTRL_D]) {
    await shell.type(CTRL_D, QUESTION);
    await shell.type('\r', QUESTION);
    await shell.type(key, PENDING);
  }
  await shell.type(CTRL_D, QUESTION);
  await shell.type('y\r', /committed: a b c/);
  expect([await shell.exited, copies()]).toEqual([0, []]);
  expect(read('cib.crm')).toContain('op monitor interval=5s');
});

test('after SIGKILL, the next shell has the pending changes, and the history without secrets', async () => {
  const killed = await openShell();
  const lines = [
    'primitive a Dummy',
    'primitive b Dummy params passwd=hunter2',
    'set b.passwd hunter3',
    'hunter4',
  ];
  for (const line of lines) await killed.type(`${line}\r`, PENDING);
  await killed.type(UP, /hunter4$/);
  const file = join(directory, 'holdfast', ...copies());
  process.kill(Number(/(\d+)\.crm$/.exec(file)?.[1]), 'SIGKILL');
  await killed.exited;
  expect([read('holdfast/shell-history'), statSync(file).mode & 0o777]).toEqual([
    'primitive a Dummy\n',
    0o600,
  ]);
  const next = await openShell(new RegExp(`saved in ${file}.*# $`, 's'));
  await next.type(UP, /primitive a Dummy$/);
  await next.type(`${CTRL_C}load replace ${file}\rcommit\rquit\r`, /committed: a b/);
  await next.exited;
  expect(read('cib.crm')).toContain('passwd=hunter3');
});

test('a failed edit reopens the editor at the error', async () => {
  const editor =
    'case $1 in +2) sed -i s/primitif/primitive/ "$2" ;; *) echo ready; head -n 1 >> "$1" ;; esac';
  writeFileSync(join(directory, 'vi'), `#!/bin/sh\n${editor}\n`, { mode: 0o755 });
  const shell = await openShell();
  await shell.type('edit\r', /ready/);
  await shell.type('primitif a Dummy\r', /\n {2}primitif a Dummy\n {2}\^.*Edit again\? \(y\/n\) $/s);
  await shell.type('y\r', PENDING);
  await shell.type('commit\rquit\r', /committed: a/);
  await shell.exited;
});

test('previews, crm_mon, tracing and maintenance follow a running cluster', { tags: 'soak' }, async () => {
  const cluster = await startLoopbackCluster();
  onTestFinished(() => cluster.close());
  const socketPath = cluster.record.members[0]!.socket;
  env = { ...env, CIB_file: '', HOLDFAST_SOCKET: socketPath };
  const holdfast = (line: string, status = 0): string => {
    const result = spawnSync('sh', ['-c', `${HOLDFAST} ${line}`], {
      env: { ...process.env, ...env },
      encoding: 'utf8',
    });
    expect(result.status, `${line}: ${result.stderr}`).toBe(status);
    return result.stdout + result.stderr;
  };
  const shell = await openShell();
  const command = `echo $$ > ${directory}/pid; exec sleep 600`;
  await shell.type(
    `primitive web ocf:holdfast:service params command="${command}" op monitor interval=5s\r`,
    PENDING,
  );
  await shell.type('property fencing-enabled=false\rlocation home web 100: n1\rcommit\r', /committed.*# $/s);
  holdfast('status --wait web@n1');

  const move = /Move +web +\( n1 -> n2 \).*Effects of the changes.*web.*n2/s;
  await shell.type('location away web 500: n2.example.com\rsimulate\r', move);
  await shell.type('delete away\rlocation away web 500: n2\rsimulate\r', move);
  await shell.type('cib new draft\rsimulate\r', move);
  await shell.type('commit\rsimulate\rquit\r', move);
  expect(holdfast('crm -c draft configure simulate')).toMatch(move);

  const { commands } = await new ControlClient({ socketPath }).daemon();
  const monitor = new PseudoTerminal(`${commands}/crm_mon -i 1`, env);
  await monitor.type('', /Started n1/);
  holdfast('crm cib commit draft');
  await monitor.type('', /Started n2/);
  await monitor.type(CTRL_C, /\^C/);
  await monitor.exited;
  expect(holdfast('tool crm_mon').match(/Started n2/g)).toHaveLength(1);

  const trace = `resource trace --wait 1m --folder ${directory} web`;
  for (const action of ['monitor', 'stop'])
    expect(holdfast(`${trace} ${action}`)).toContain('no resources would');
  const asked = new PseudoTerminal(`${HOLDFAST} ${trace}`, env);
  await asked.type('', /restart.*\(y\/n\) $/is);
  await asked.type(CTRL_C, /error: .*confirm/);
  expect(holdfast(trace)).toMatch(/restart.*done/is);
  expect(readdirSync(join(directory, 'service')).join()).toContain('web.start.');

  holdfast('maintenance on --wait');
  holdfast('status --wait well');
  process.kill(Number(read('pid')), 'SIGKILL');
  await expect.poll(() => holdfast('status'), { timeout: 30_000 }).toContain('web has exited');
  holdfast('status --wait well --within 1s', 124);
  expect(holdfast('resource list')).toContain('EXITED n2');
  for (const words of ['tool crm_mon -1', 'crm resource status', 'pcs status'])
    expect(holdfast(words)).toMatch(/web\s.*FAILED/);
  expect(holdfast('tool crm_mon --output-as=xml')).toMatch(/<resource id="web"[^>]* failed="true"/);
  expect(holdfast('tool crm_resource --locate -r web')).not.toContain('is running');
  holdfast('resource refresh web');
  await expect.poll(() => holdfast('status'), { timeout: 30_000 }).toContain('web is not running');
  holdfast('maintenance off');
  holdfast('status --wait well');
});
