// @module-tag system

import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CTRL_C, PENDING, terminalSession } from './terminal-session.ts';

const [CTRL_D, UP] = ['\u0004', '\u001b[A'];
const QUESTION = /\(y\/n\) $/;

test('no key and no error loses pending changes', async () => {
  const { read, copies, openShell } = terminalSession();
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
  const { directory, read, copies, openShell } = terminalSession();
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
  const { directory, openShell } = terminalSession();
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
