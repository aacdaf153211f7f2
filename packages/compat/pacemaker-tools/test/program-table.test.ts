import { expect, test } from 'vitest';
import { routeOf, runProgram } from '../src/run-program.ts';

function callOf(line: string) {
  const [program = '', ...args] = line.split(' ');
  return { program, args, environment: { TZ: process.env.TZ } };
}

test.each([
  ['crm_mon -1', 'any'],
  ['cibadmin --modify --xml-text <a/>', 'any'],
  ['cibadmin --modify -x a.xml', 'cli'],
  ['crm_diff -o a.xml -N <a/>', 'cli'],
  ['crm_shadow --which', 'cli'],
  ['crm_verify -L --save-xml a.xml', 'cli'],
  ['crm_rule --check -r a -X -', 'cli'],
  ['crm_resource --list-agents ocf', 'cli'],
  ['crm_resource --why', 'any'],
  ['crm_resource --why -r web --output-as=xml', 'any'],
  ['crm_resource -VYr web', { id: 'resource:why', argv: ['web'] }],
  ['crm_resource --force-check -r web --output-to a.txt', 'daemon'],
  ['crm_resource --restart -r web --unknown', 'any'],
  ['crm_node -R n3', { id: 'cluster:remove', argv: ['n3'] }],
  ['crm_node -R n3 -l', 'any'],
  ['crmadmin -D', 'any'],
  ['crmadmin -t 3600ms -S n2', 'daemon'],
  ['stonith_admin -M -a fence_x', 'cli'],
  ['stonith_admin -Q power', 'daemon'],
])('%s is answered by %j', (line, answeredBy) => {
  expect(routeOf(callOf(line)).answeredBy).toEqual(answeredBy);
});

test('the daemon hands a call to the CLI if it has another time zone or names an output file', async () => {
  const date = callOf('iso8601 -d 2020-01-01');
  const apart = { code: 0, stdout: '', stderr: '', apart: true };
  expect((await runProgram(date, undefined)).stdout).toContain('2020-01-01');
  expect(await runProgram({ ...date, environment: { TZ: 'Pacific/Niue' } }, undefined)).toEqual(apart);
  expect(await runProgram(callOf('crm_error 1 --output-to=a.txt'), undefined)).toEqual(apart);
});
