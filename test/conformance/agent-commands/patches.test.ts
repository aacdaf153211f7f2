import { readFileSync } from 'node:fs';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { expect, test } from 'vitest';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { errorText, readRecording, splitCommand } from './recorded-calls.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const here = (name: string) => new URL(`./${name}`, import.meta.url);
const readInput = (path: string) => readFileSync(here(path), 'utf8');

function diff(...args: string[]) {
  return runProgram({ program: 'crm_diff', args, environment: {}, readInput }, undefined);
}

test.each(readRecording(here('patches.txt').pathname))('$command', async ({ command, ...expected }) => {
  const { code, stdout, stderr } = await diff(...splitCommand(command).words.slice(1));
  expect({ code, stdout }).toEqual({ code: expected.code, stdout: expected.stdout });
  expect(errorText(stderr)).toBe(errorText(expected.stderr));
});

test.each([
  [['-O', '<cib', '-N', '<cib/>'], 65, 'Could not parse the first XML fragment'],
  [['-o', 'before-change.xml', '-n', 'missing.xml'], 65, 'Could not parse the second XML fragment'],
  [['-o', 'before-change.xml', '-p', 'after-change.xml'], 65, 'only patch format 2 is supported'],
  [['-O', '<cib><status/></cib>', '-p', 'change.xml'], 1, 'Application of update diff failed'],
])('crm_diff %j is refused', async (args, code, expected) => {
  const answer = await diff(...args);
  expect(answer).toMatchObject({ code, stdout: '' });
  expect(answer.stderr).toContain(expected);
});

test('crm_diff reads the unnamed document from standard input', async () => {
  const piped = (...args: string[]) =>
    runProgram(
      {
        program: 'crm_diff',
        args,
        environment: {},
        readInput: (path) => (path === '-' ? '<cib a="2"/>' : ''),
      },
      undefined,
    );
  const named = await diff('-O', '<cib a="1"/>', '-N', '<cib a="2"/>');
  expect(named.stdout).toContain('a="2"');
  expect(await piped('-s', '-O', '<cib a="1"/>')).toEqual(named);
});

test('cibadmin --patch applies a configuration patch and refuses a status patch', async () => {
  const world = new InMemoryWorld();
  bootRecordedCluster(world);
  const cibadmin = (...args: string[]) =>
    runProgram({ program: 'cibadmin', args, environment: {} }, viewOf(world, 'n1'));
  const { stdout: before } = await cibadmin('-Q');
  const after = before.replace('interval="10s" timeout="20s"', 'interval="12s" timeout="20s"');
  expect(after).not.toBe(before);
  const { stdout: patch } = await diff('-u', '-O', before, '-N', after);
  expect(await cibadmin('--patch', '-X', patch)).toEqual({ code: 0, stdout: '', stderr: '' });
  expect((await cibadmin('-Q', '-o', 'resources')).stdout).toContain('interval="12s" timeout="20s"');
  const { stdout: state } = await diff('-u', '-O', before, '-N', before.replace(/crmd="\w+"/, 'crmd="lost"'));
  expect(await cibadmin('--patch', '-X', state)).toMatchObject({ code: 3, stdout: '' });
  const { stdout: outdated } = await diff('-O', '<cib epoch="5"/>', '-N', '<cib epoch="4"/>');
  expect((await cibadmin('-P', '-X', outdated)).code).not.toBe(0);
});
