import { readConfiguration } from '@holdfast/formats';
import {
  applyChange,
  diffConfigurations,
  EMPTY_CONFIGURATION,
  EMPTY_REVISIONED_CONFIGURATION,
} from '@holdfast/model';
import { expect, test } from 'vitest';
import type { Cluster } from '../src/cluster.ts';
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

/** Returns a cluster of stopped resources that counts how often its status is read. */
function clusterOf(count: number, hasLeader = false): Cluster & { readonly reads: { count: number } } {
  const text = Array.from(
    { length: count },
    (_, at) => `primitive r${at} ocf:test:Dummy op monitor interval=1h`,
  );
  const change = diffConfigurations(EMPTY_CONFIGURATION, readConfiguration(text.join('\n')));
  const state = applyChange(EMPTY_REVISIONED_CONFIGURATION, change);
  const reads = { count: 0 };
  const nodes = [
    { name: 'n1', witness: false },
    { name: 'w', witness: true },
  ];
  const status = async () => ({ resources: [], leader: 'n1', nodes, reads: reads.count++ });
  const error = { code: 'NO_LEADER', message: 'no leader', details: {} };
  const request = async () => (hasLeader ? { ok: true, value: await status() } : { ok: false, error });
  return { self: 'n1', nodes: () => nodes, configuration: () => state, status, request, reads } as never;
}

test.each(['cibadmin -Q -o nodes', 'crm_verify -L', 'crm_resource --query-xml -r r1'])(
  'the daemon hands %s to the CLI if the configuration is large',
  async (line) => {
    expect((await runProgram(callOf(line), clusterOf(2000))).apart).toBe(true);
    expect((await runProgram(callOf(line), clusterOf(20))).apart).toBeUndefined();
  },
);

test('with a leader, the daemon itself answers for a section that does not grow with the resources', async () => {
  const cluster = clusterOf(2000, true);
  const { stdout } = await runProgram(callOf('cibadmin -Q -o nodes'), cluster);
  expect(stdout).toMatch(/^<nodes>\s*<node id="\d+" uname="n1"\/>\s*<\/nodes>\n$/);
  for (const line of ['cibadmin -Q -o resources', 'cibadmin -Q -o nodes -l', 'cibadmin -R -o nodes'])
    expect((await runProgram(callOf(line), cluster)).apart).toBe(true);
});

test('crm_resource --why reads the status once for all resources', async () => {
  const cluster = clusterOf(300);
  const { stdout } = await runProgram(callOf('crm_resource --why'), cluster);
  expect([stdout.trimEnd().split('\n').length, cluster.reads.count]).toEqual([300, 1]);
});
