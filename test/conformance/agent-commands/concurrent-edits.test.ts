import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const world = new InMemoryWorld();
beforeAll(() => bootRecordedCluster(world));

const run = ([program = '', ...args]: readonly string[], cluster = viewOf(world, 'n1')) =>
  runProgram({ program, args, environment: {} }, cluster);
const output = async (line: string) => (await run(line.split(' '))).stdout;

/** Runs a program. A rival commits its own change just before the first commit of that program. */
function race(words: readonly string[], rival: string) {
  const view = viewOf(world, 'n1');
  let hasRivalRun = false;
  const request: Cluster['request'] = async (asked) => {
    if (['change', 'attribute'].includes(asked.kind) && !hasRivalRun) {
      hasRivalRun = true;
      expect(await run(rival.split(' '))).toMatchObject({ code: 0 });
    }
    return view.request(asked);
  };
  return run(words, { ...view, request });
}

test.each([
  ['crm_resource', ['-r', 'off', '-p', 'fake', '-v', 'mine'], 'mine'],
  ['cibadmin', ['--modify', '--xml-text', '<primitive id="off" description="edited"/>'], 'edited'],
])('%s repeats its edit after a conflict and keeps the other change', async (program, args, value) => {
  const answer = await race([program, ...args], `crm_resource -r off -m -p rival -v ${program}`);
  expect(answer).toMatchObject({ code: 0, stderr: '' });
  const resource = await output('crm_resource -r off -w');
  expect(resource).toContain(`"${value}"`);
  expect(resource).toContain(`name="rival" value="${program}"`);
});

test.each([
  ['an option', 'crm_attribute -n counter'],
  ['a permanent node attribute', 'crm_attribute -N n2 -n counter'],
])('two concurrent increments of %s both count', async (_, command) => {
  await output(`${command} -v 1`);
  const increment = `${command} -v value++`;
  expect(await race(increment.split(' '), increment)).toMatchObject({ code: 0 });
  expect(await output(`${command} -G -q`)).toBe('3\n');
});

test('a whole CIB is refused after a conflict, even if it claims a later version', async () => {
  const cib = (await output('cibadmin -Q'))
    .replace(/ epoch="\d+"/, ' epoch="9999"')
    .replace('<primitive id="d1"', '<primitive id="d1" description="replaced"');
  const answer = await race(
    ['cibadmin', '--replace', '--xml-text', cib],
    'crm_resource -r d1 -m -p rival -v kept',
  );
  expect(answer.code).toBe(1);
  expect(await output('crm_resource -r d1 -m -g rival')).toBe('kept\n');
});
