// @module-tag system

import { readFileSync } from 'node:fs';
import { InMemoryWorld } from '@holdfast/in-memory-cluster';
import { beforeAll, expect, test } from 'vitest';
import { PROGRAMS, runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import type { ApiRequest, FenceReport } from '../../../packages/shared/protocol/src/index.ts';
import { bootRecordedCluster } from './recorded-cluster.ts';
import { viewOf } from './small-cluster-view.ts';

const world = new InMemoryWorld();
beforeAll(() => bootRecordedCluster(world));

/** Command lines that operators use daily, each with a fragment of its expected output. */
test.each([
  ['crm_mon -1rfA', 'd1'],
  ['cibadmin -Q', '<cib '],
  ['crm_resource -W -r d1', 'resource d1 is running on: n1'],
  ['crm_resource -W -r d1 -q', 'n1\n'],
  ['crm_resource -q -r d1', '<primitive id="d1"'],
  ['crm_resource -l', 'd1'],
  ['crm_resource -C -r d1', ''],
  ['crm_attribute -t crm_config -n stonith-enabled -G', 'value=false'],
  ['stonith_admin --history n1', ''],
  ['attrd_updater -n foo -U 1', ''],
  ['attrd_updater -n foo -Q -A', 'value="1"'],
  ['crmadmin -D', 'n1'],
  ['crm_node -l', 'n1 member'],
  ['crm_error -X 5 102', 'Not installed\nNot connected\n'],
])('%s', async (line, printed) => {
  const [program = '', ...args] = line.split(' ');
  const { code, stdout, stderr } = await runProgram({ program, args, environment: {} }, viewOf(world, 'n1'));
  expect([code, stderr]).toEqual([0, '']);
  expect(stdout).toContain(printed);
});

/** Pacemaker's output for the same resources, with `*` for call IDs and times. */
const OPERATIONS = `d1\t(ocf:pacemaker:Dummy):\t Started: d1_start_0 (node=n1, call=*, rc=0, *): complete
d1\t(ocf:pacemaker:Dummy):\t Started: d1_monitor_10000 (node=n1, call=*, rc=0, *): complete
off\t(ocf:pacemaker:Dummy):\t Stopped (disabled): off_monitor_0 (node=n1, call=*, rc=7, *): complete
db\t(ocf:pacemaker:Stateful):\t Promoted: db_start_0 (node=n1, call=*, rc=0, *): complete
db\t(ocf:pacemaker:Stateful):\t Promoted: db_monitor_10000 (node=n1, call=*, rc=0, *): complete
`;

test("lists the operations of a node in Pacemaker's format", async () => {
  const list = async (...args: string[]) => {
    const call = { program: 'crm_resource', args: ['--list-operations', ...args], environment: {} };
    const { code, stdout } = await runProgram(call, viewOf(world, 'n2'));
    expect(code).toBe(0);
    return stdout
      .replace(/call=-?\d+/g, 'call=*')
      .replace(/last-rc-change='\w+ \w+ \d+ [\d:]+ \d+', exec=\d+ms/g, '*');
  };
  expect(await list('-N', 'n1')).toBe(OPERATIONS);
  expect(await list('-N', 'n1', '-r', 'd1')).toBe(`${OPERATIONS.split('\n').slice(0, 2).join('\n')}\n`);
});

test('lists an operation in progress as pending, which agents rely on to wait for it', async () => {
  for (const node of ['n1', 'n2', 'n3']) world.slow.set(`${node} start off`, 60_000);
  const call = (line: string) =>
    runProgram({ program: 'crm_resource', args: line.split(' '), environment: {} }, viewOf(world, 'n1'));
  await call('-r off -m -d target-role');
  world.run(2000);
  expect((await call('--list-operations -r off')).stdout).toMatch(/off_start_0 \(.*\): pending\n/);
});

test('attrd_updater -Q without a node returns the local value to an agent and all values to a user', async () => {
  const call = (node: string, line: string, environment = {}) =>
    runProgram({ program: 'attrd_updater', args: line.split(' '), environment }, viewOf(world, node));
  await call('n1', '-n waits -U true');
  await call('n2', '-n waits -U false');
  world.run(1000);
  const agent = { OCF_RESKEY_CRM_meta_on_node: 'n1' };
  const [own, other] = ['n1" value="true"\n', 'n2" value="false"\n'].map(
    (rest) => `name="waits" host="${rest}`,
  );
  expect((await call('n1', '-n waits -Q', agent)).stdout).toBe(own);
  expect((await call('n1', '-n waits -N n2 -Q', agent)).stdout).toBe(other);
  expect((await call('n1', '-n waits -Q -A', agent)).stdout).toBe(`${own}${other}`);
  expect((await call('n1', '-n waits -Q')).stdout).toBe(`${own}${other}`);
});

test('every tool that the Debian package installs is implemented', () => {
  const text = readFileSync(new URL('../../../scripts/tool-links.mjs', import.meta.url), 'utf8');
  const [, list = ''] = /const SHARED_LAUNCHER = \[([^\]]*)\]/.exec(text) ?? [];
  const installed = [...list.matchAll(/'([^']+)'/g)].map(([, name = '']) => name);
  expect(installed.length).toBeGreaterThan(10);
  expect(installed.filter((name) => !PROGRAMS.includes(name) && name !== 'crm_simulate')).toEqual([]);
});

/** These calls cover both the forms that agents use and those that operators type in an emergency. */
test('stonith_admin fences by node ID and skips a node that was fenced within --tolerance', async () => {
  const small = new InMemoryWorld();
  bootRecordedCluster(small);
  const requests: ApiRequest[] = [];
  const view = viewOf(small, 'n1');
  const fencing = { configured: true, unsafe: false, pending: [], history: [fenced('n3', Date.now())] };
  const cluster = {
    ...view,
    status: async () => ({ ...(await view.status()), fencing }),
    request: async (request: ApiRequest) => {
      requests.push(request);
      return { ok: true, value: null } as const;
    },
  };
  const call = (line: string) =>
    runProgram({ program: 'stonith_admin', args: line.split(' '), environment: {} }, cluster);
  expect(await call('--reboot=2 -n')).toMatchObject({ code: 0 });
  expect(await call('--fence n3 --tolerance 5s --tag drbd')).toMatchObject({ code: 0 });
  expect(await call('--confirm n2')).toMatchObject({ code: 0 });
  expect(requests).toMatchObject([
    { kind: 'fence', node: 'n2', action: 'reboot' },
    { kind: 'confirmFenced', node: 'n2' },
  ]);
});

test('stonith_admin waits for --delay before it fences, and refuses a delay that it cannot apply', async () => {
  const times: number[] = [];
  const request = async () => {
    times.push(performance.now());
    return { ok: true, value: null } as const;
  };
  const call = (delay: string) =>
    runProgram(
      {
        program: 'stonith_admin',
        args: ['-B', 'n2', `--delay=${delay}`],
        environment: {},
        readInput: () => '',
      },
      { ...viewOf(world, 'n1'), request },
    );
  const startedAtMs = performance.now();
  for (const delay of ['-1', 'soon', '9999999']) expect((await call(delay)).stderr).toContain('--delay');
  expect(await call('1')).toMatchObject({ code: 0 });
  expect(times.map((atMs) => atMs - startedAtMs > 900)).toEqual([true]);
});

function fenced(target: string, atMs: number): FenceReport {
  const about = { targetIncarnation: 1, action: 'off', device: 'd', requestedBy: 'n1', reason: '' };
  return { target, state: 'done', atMs, ...about };
}

test('every command prints its usage for --help', async () => {
  for (const program of PROGRAMS.filter((each) => each !== 'pacemakerd')) {
    const { code, stdout } = await runProgram(
      { program, args: ['--help'], environment: {} },
      viewOf(world, 'n1'),
    );
    expect([program, code, stdout.trimStart().startsWith('Usage:')]).toEqual([program, 0, true]);
  }
});

test('crm_resource --wait returns when the cluster is idle', async () => {
  const quiet = new InMemoryWorld();
  bootRecordedCluster(quiet);
  const call = { program: 'crm_resource', args: ['--wait', '--timeout', '20s'], environment: {} };
  expect(await runProgram(call, viewOf(quiet, 'n1'))).toEqual({ code: 0, stdout: '', stderr: '' });
});

test('cibadmin --replace accepts an edited CIB unless the configuration has changed in the meantime', async () => {
  const cluster = viewOf(world, 'n1');
  const call = (...args: string[]) => runProgram({ program: 'cibadmin', args, environment: {} }, cluster);
  const { stdout } = await call('-Q');
  expect(stdout).toContain('<node_state ');
  const edited = stdout.replace('timeout="20s"', 'timeout="25s"');
  expect(await call('--replace', '--xml-text', edited)).toEqual({ code: 0, stdout: '', stderr: '' });
  expect((await call('-Q', '-A', "//op[@timeout='25s']")).code).toBe(0);
  expect(await call('--replace', '--xml-text', stdout)).toMatchObject({ code: 103 });
});
