// @module-tag system

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ControlClient } from '@holdfast/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { PseudoTerminal } from '../../harness/pseudo-terminal.ts';

const SECRET = 'tulip-4711';
const directory = mkdtempSync(join(tmpdir(), 'holdfast-secret-files-'));
let cluster: LoopbackCluster;
let commands = '';

const environment = () => ({
  PATH: `${join(ROOT, 'packages/cli/dist/bundle')}:${process.env.PATH}`,
  HOLDFAST_SOCKET: cluster.record.members[0]!.socket,
  CIB_shadow_dir: directory,
});

/** Runs a script with the usual umask. `$DAEMON` is the directory of the tools that the daemon itself answers. */
function shell(script: string): Promise<string> {
  const env = { ...process.env, ...environment(), DAEMON: commands };
  return new Promise((resolve, reject) => {
    execFile('sh', ['-ec', `umask 022; ${script}`], { env, cwd: directory }, (error, stdout) =>
      error ? reject(error) : resolve(stdout),
    );
  });
}

const modeOf = (file: string) => (statSync(join(directory, file)).mode & 0o777).toString(8);
const read = (file: string) => readFileSync(join(directory, file), 'utf8');

beforeAll(async () => {
  cluster = await startLoopbackCluster({ nodes: 1, settings: { detectionTimeoutMs: 8000 } });
  const client = new ControlClient({
    socketPath: environment().HOLDFAST_SOCKET,
  });
  commands = (await client.daemon()).commands ?? '';
  await shell(`holdfast configure primitive app ocf:holdfast:service params command=true \
    environment=DB_PASSWORD=${SECRET} meta target-role=Stopped`);
});

afterAll(async () => {
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

describe('a file with secrets is private, although it was not', () => {
  test.each([
    'holdfast configure show --out out',
    'holdfast configure show > out',
    'holdfast configure show --json > out',
    'holdfast crm configure save out',
    'holdfast crm configure save /dev/stdout > out',
    'echo show | holdfast crm configure > out',
    'holdfast resource param app show environment > out',
    'holdfast simulate --save-input out',
    'holdfast simulate --save-output out',
    'holdfast pcs cluster cib > out',
    'holdfast pcs resource config > out',
    'holdfast tool cibadmin --query > out',
    'holdfast tool crm_verify --live-check --save-xml out || test $? = 78',
    'holdfast tool crm_resource -r app --query-xml --output-to out',
    '$DAEMON/cibadmin --query > out',
    '$DAEMON/crm_resource -r app --get-parameter environment > out',
    `holdfast configure primitive a Dummy params password=${SECRET} --file out`,
    `echo password=${SECRET} | holdfast example mariadb --nodes a,b,c --set address=192.0.2.9 --set power=none --values - > out`,
  ])('%s', async (line) => {
    await shell(`rm -f out; touch out; ${line}`);
    expect(read('out')).toContain(SECRET);
    expect(modeOf('out')).toBe('600');
  });

  test.each([
    ['holdfast cluster token > out', 'out'],
    ['holdfast report out', 'out.tar.gz'],
    ['holdfast configure copy reset out', 'shadow.out'],
  ])('%s', async (line, file) => {
    await shell(`rm -f ${file}; touch ${file}; ${line}`);
    expect(modeOf(file)).toBe('600');
  });
});

test('a reader that has opened the former file does not get the new content', async () => {
  expect(await shell('echo old > held; exec 3< held; holdfast crm configure save held; cat <&3')).toBe(
    'old\n',
  );
});

test('a log that receives no secret keeps its mode', async () => {
  await shell('holdfast status > log; $DAEMON/crm_resource -r app --locate >> log 2>&1');
  expect(modeOf('log')).toBe('644');
});

test('a value comes from a file, from standard input or from a prompt that hides it', async () => {
  const value = () => shell('holdfast resource param app show environment');
  await shell('echo "A=1 B=2" > value; holdfast resource param app set environment --value-file value');
  expect(await value()).toBe('A=1 B=2\n');
  await shell('(sleep 1; printf A=3) | holdfast resource param app set environment --value-file -');
  expect(await value()).toBe('A=3\n');
  await expect(shell('holdfast resource param app set environment --value-file /dev/null')).rejects.toThrow(
    'the value is empty',
  );
  // An unset variable must not make the command take the rest of its script for the value.
  await expect(shell('echo A=4 | holdfast resource param app set environment')).rejects.toThrow(
    '--value-file',
  );
  const terminal = new PseudoTerminal('holdfast resource param app set environment', environment());
  await terminal.type('', /environment: $/);
  await terminal.type('A=5\r', /^\s*done\n/);
  expect(await value()).toBe('A=5\n');
});

test('a terminal shows a token apart from the join command, whose prompt hides it', async () => {
  const printed = await shell('holdfast cluster token');
  expect(printed).toMatch(/^holdfast cluster join hf1\.\S+\n$/);
  await new PseudoTerminal('holdfast cluster token', environment()).type('', /prompt:\nhf1\.\S+\n$/);
  const terminal = new PseudoTerminal('holdfast cluster join', environment());
  await terminal.type('', /join token: $/);
  await terminal.type(`${printed.trim().split(' ').at(-1)}\r`, /^\s*\S+ is already in cluster/);
});
