// @module-tag system

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeReport } from '@holdfast/protocol';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { ClusterCheck } from '../../../packages/programs/cli/src/commands/cluster/check.ts';
import { ClusterStop } from '../../../packages/programs/cli/src/commands/cluster/stop.ts';
import { ConfigureEdit } from '../../../packages/programs/cli/src/commands/configure/edit.ts';
import { Configure } from '../../../packages/programs/cli/src/commands/configure/index.ts';
import { ConfigureShow } from '../../../packages/programs/cli/src/commands/configure/show.ts';
import { NodeAddress } from '../../../packages/programs/cli/src/commands/node/address.ts';
import { NodeList } from '../../../packages/programs/cli/src/commands/node/list.ts';
import { ResourceFailcount } from '../../../packages/programs/cli/src/commands/resource/failcount.ts';
import { ResourceOperations } from '../../../packages/programs/cli/src/commands/resource/operations.ts';
import { ResourceStart } from '../../../packages/programs/cli/src/commands/resource/start.ts';
import { ResourceStop } from '../../../packages/programs/cli/src/commands/resource/stop.ts';
import { ResourceWhy } from '../../../packages/programs/cli/src/commands/resource/why.ts';
import { Simulate } from '../../../packages/programs/cli/src/commands/simulate.ts';
import { runPacemakerCommand } from '../../../packages/programs/cli/src/tool/run-pacemaker-command.ts';
import { type Runnable, runAt } from '../../../packages/programs/cli/test/run-command.ts';
import { clientOf } from '../../../packages/programs/lab/src/dev-faults.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { until } from '../../harness/timing.ts';

// One story: the cluster is stopped and all hosts move. The first node starts alone, and is then told of the others.
let cluster: LoopbackCluster;

const member = (name: string) => cluster.machine(name);
const run = (command: Runnable, ...argv: string[]) => runAt(member('n1').socket, command, argv);
const tool = (program: string, ...args: string[]) =>
  runPacemakerCommand(program, args, { socket: member('n1').socket });
const STALE = expect.stringContaining('warning: no leader confirms');
const { isTTY } = process.stdout;
const moved = (name: string) => member(name).addresses[0]!.replace(/\.(\d):/, '.10$1:');
const isRunning = (name: string) => cluster.supervisor.pidOf(name) !== undefined;

function changeSettings(name: string, change: object): void {
  const { configFile } = member(name);
  writeFileSync(configFile, JSON.stringify({ ...JSON.parse(readFileSync(configFile, 'utf8')), ...change }));
}

async function start(name: string): Promise<void> {
  cluster.supervisor.start(member(name));
  await until(
    `the start of ${name}`,
    30_000,
    async () => (await clientOf(member(name)).status()).nodes.length === 3,
  );
}

beforeAll(async () => {
  cluster = await startLoopbackCluster({ restartDelayMs: 500 });
  const added = await run(
    Configure,
    'primitive',
    'web',
    'ocf:holdfast:service',
    'params',
    'command=sleep 1000',
  );
  expect(added).toMatchObject({ code: 0 });
  expect(await run(ResourceStop, 'web')).toMatchObject({ code: 0 });
  expect(await tool('crm_ticket', '-t', 'main', '--grant', '--force')).toMatchObject({ code: 0 });
  expect(await run(ClusterStop, '--all', '--yes')).toMatchObject({ code: 0 });
  await until('the end of all', 20_000, () => !['n1', 'n2', 'n3'].some(isRunning));
  for (const name of ['n1', 'n2', 'n3']) changeSettings(name, { links: [moved(name)] });
  await start('n1');
});
afterAll(() => cluster?.close());
afterEach(() => {
  process.exitCode = 0;
  process.stdout.isTTY = isTTY;
  vi.unstubAllEnvs();
});

test('a node without quorum answers reads from its own copy, and says so', async () => {
  const shown = await run(ConfigureShow);
  expect(shown).toMatchObject({ code: 0, out: expect.stringContaining('primitive web') });
  expect(shown.err).toMatch(
    /^warning: no leader confirms .* copy on n1, from before its daemon started \d+ s ago/,
  );
  expect(JSON.parse((await run(ConfigureShow, '--json')).out)).toMatchObject({
    resources: [{ id: 'web' }],
    stale: { node: 'n1', ageMs: null, minAgeMs: expect.any(Number) },
  });
  const why = await run(ResourceWhy, 'web');
  expect(why).toMatchObject({
    code: 0,
    out: expect.stringMatching(/web is Unknown.*no contact with n2 and n3/s),
  });
});

test("it does not present another node's unknown records as empty", async () => {
  expect((await run(ResourceFailcount, 'web', 'show')).out).toBe('n1: 0\nn2: unknown\nn3: unknown\n');
  const refused = await run(ResourceOperations, 'web', 'n2');
  expect(refused).toMatchObject({
    code: 69,
    out: '',
    err: expect.stringContaining('run this command on n2'),
  });
});

test('a simulation states its assumption instead of a current status', async () => {
  const shown = await run(Simulate);
  expect(shown).toMatchObject({ code: 0, err: STALE });
  expect(shown.out).toMatch(
    /status is unknown.*assumes that n1 has quorum.*Transition Summary.*OFFLINE: \[ n2 n3 \]/s,
  );
  expect(shown.out).not.toMatch(/Stopped.*Transition Summary/s);
  expect(JSON.parse((await run(Simulate, '--json')).out)).toMatchObject({
    current: null,
    stale: { node: 'n1' },
  });
});

test('a simulation merges a file into the copy', async () => {
  const file = join(cluster.directory, 'extra.crm');
  writeFileSync(file, 'primitive extra ocf:holdfast:service params command=true');
  expect((await run(Simulate, file)).out).toMatch(/Start +extra +\( *n1 \).*web/s);
});

test('a dry run validates against the copy, and predicts nothing', async () => {
  const out = expect.stringMatching(/nothing was applied.*cannot be predicted/s);
  expect(await run(ResourceStart, 'web', '--dry-run')).toEqual({ code: 0, out, err: STALE });
});

test('cibadmin shows the copy, but not to an agent, and never says that something does not exist', async () => {
  const stdout = expect.stringMatching(/have-quorum="0".*<primitive id="web"/s);
  expect(await tool('cibadmin', '-Q')).toEqual({ code: 0, stdout, stderr: STALE, isPrivate: true });
  expect(await tool('crm_verify', '-L')).toMatchObject({ stderr: STALE });
  expect(await tool('cibadmin', '-Q', '--xpath', '//ticket_state')).toMatchObject({ code: 102 });
  vi.stubEnv('OCF_RESOURCE_INSTANCE', 'pg');
  expect(await tool('cibadmin', '-Q')).toMatchObject({ code: 102, stdout: '' });
});

test('crm_ticket shows a stale grant only on a terminal', async () => {
  const query = () => tool('crm_ticket', '-t', 'main', '-G', 'granted');
  process.stdout.isTTY = false;
  expect(await query()).toMatchObject({ code: 102, stdout: '' });
  process.stdout.isTTY = true;
  expect(await query()).toEqual({ code: 0, stdout: 'true\n', stderr: STALE });
});

test('neither an editor nor a change of a ticket starts from the copy', async () => {
  const opened = join(cluster.directory, 'opened');
  vi.stubEnv('VISUAL', `touch ${opened}`);
  process.stdout.isTTY = true;
  const [edit, ticket] = await Promise.all([
    run(ConfigureEdit),
    tool('crm_ticket', '-t', 'other', '-D', 'owner'),
  ]);
  expect([edit.code, existsSync(opened), ticket.code]).toEqual([69, false, 102]);
  expect(edit.err).toContain('or repair the links to them');
});

test('a change that its copy already has fails all the same, with the remedy of the status', async () => {
  const { code, out, err } = await run(ResourceStop, 'web');
  expect([code, out]).toEqual([69, '']);
  expect(err).toMatch(/Detail: 1 of 3 votes.*\n +Hint: Start \S+ and \S+, or repair the links to them/);
});

test('a changed name is refused with the procedure', async () => {
  changeSettings('n3', { name: 'web03' });
  const daemon = join(ROOT, 'node_modules/.bin/holdfastd');
  const refusal = await member('n3').exec(
    'sh',
    '-c',
    '"$0" --config "$1" 2>&1; echo "exit $?"',
    daemon,
    member('n3').configFile,
  );
  changeSettings('n3', { name: 'n3' });
  expect(refusal).toMatch(/name this node web03.*holdfast cluster remove n3.*exit 78/s);
});

test('hosts that have all moved form a cluster once one of them is given the addresses of the others', async () => {
  const set = await run(NodeAddress, 'n2', moved('n2'));
  expect(set).toMatchObject({ code: 0, out: expect.stringContaining('records that when it has quorum') });
  await run(NodeAddress, 'n3', moved('n3'));
  expect((await run(NodeList, 'n2')).out).toContain(
    `at ${moved('n2')} (pending; recorded: ${member('n2').addresses[0]})`,
  );
  await Promise.all(['n2', 'n3'].map(start));
  const nodesOn = async (name: string) => (await clientOf(member(name)).status()).nodes;
  const isAt = (node: NodeReport) => node.addresses?.[0] === moved(node.name) && !node.pendingAddresses;
  await until('the recorded addresses', 60_000, async () => {
    const nodes = [...(await nodesOn('n1')), ...(await nodesOn('n3'))];
    return nodes.every((node) => node.state === 'online' && (node.name === 'n1' || isAt(node)));
  });
  expect(await run(ConfigureShow)).toMatchObject({ code: 0, err: '' });
});

test('the address that nobody has recorded is diagnosed until that is done', async () => {
  const fact = `n1 is at ${moved('n1')}, but the cluster contacts it at ${member('n1').addresses[0]}`;
  const isWarned = async () =>
    (await clientOf(member('n1')).status()).warnings.some((each) => each.includes(fact));
  const { code, out } = await run(ClusterCheck);
  expect([code, await isWarned()]).toEqual([1, true]);
  expect(out).toContain(fact);
  expect(out).toContain(`holdfast node address n1 ${moved('n1')}`);
  expect((await run(NodeAddress, 'n1', moved('n1'))).out).toContain('the cluster now contacts n1');
  await until('the end of the warning', 20_000, async () => !(await isWarned()));
});
