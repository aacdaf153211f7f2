// @module-tag soak

import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { expect, onTestFinished, test } from 'vitest';
import { startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';
import { PseudoTerminal } from '../../harness/pseudo-terminal.ts';
import { scaled } from '../../harness/timing.ts';
import { CTRL_C, PENDING, terminalSession } from './terminal-session.ts';

test('previews, crm_mon, tracing and maintenance follow a running cluster', async () => {
  const { directory, env, read, openShell } = terminalSession();
  const cluster = await startLoopbackCluster();
  onTestFinished(() => cluster.close());
  const socketPath = cluster.record.members[0]!.socket;
  Object.assign(env, { CIB_file: '', HOLDFAST_SOCKET: socketPath });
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
  await expect.poll(() => holdfast('status'), { timeout: scaled(30_000) }).toContain('web has exited');
  holdfast('status --wait well --within 1s', 124);
  expect(holdfast('resource list')).toContain('EXITED n2');
  for (const words of ['tool crm_mon -1', 'crm resource status', 'pcs status'])
    expect(holdfast(words)).toMatch(/web\s.*FAILED/);
  expect(holdfast('tool crm_mon --output-as=xml')).toMatch(/<resource id="web"[^>]* failed="true"/);
  expect(holdfast('tool crm_resource --locate -r web')).not.toContain('is running');
  holdfast('resource refresh web');
  await expect.poll(() => holdfast('status'), { timeout: scaled(30_000) }).toContain('web is not running');
  holdfast('maintenance off');
  holdfast('status --wait well');
});
