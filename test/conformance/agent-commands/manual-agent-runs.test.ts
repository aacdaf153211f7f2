import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bootCluster, InMemoryWorld } from '@holdfast/in-memory-cluster';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestExecutor } from '../../../packages/adapters/executor/test/agents/test-executor.ts';
import type { Cluster, ResourceAction } from '../../../packages/compat/pacemaker-tools/src/cluster.ts';
import { runProgram } from '../../../packages/compat/pacemaker-tools/src/run-program.ts';
import { ConfigurationDraft, readStatements } from '../../../packages/shared/formats/src/index.ts';
import type { ActionOutcome, AgentRun } from '../../../packages/shared/ports/src/index.ts';
import { readRecording, splitCommand } from './recorded-calls.ts';
import { viewOf } from './small-cluster-view.ts';

const CONFIGURATION = `
  property stonith-enabled=false
  primitive off ocf:pacemaker:Dummy meta target-role=Stopped is-managed=false
  primitive on ocf:pacemaker:Dummy
  primitive set ocf:pacemaker:Dummy params state=/tmp/pcs/st/a meta target-role=Stopped
  primitive ip ocf:heartbeat:IPaddr2 meta target-role=Stopped
  primitive g1 ocf:pacemaker:Dummy
  group g g1
  primitive f1 stonith:null meta provides=power
  primitive db ocf:pacemaker:Dummy
  clone db-clone db
  location on-n2 on 50: n2`;

/** Stub agents that produce the same output as the agents in the recording. */
const AGENTS = {
  'pacemaker/Dummy': `
[ "$OCF_RESKEY_CRM_meta_timeout" != 1 ] || exec sleep 60
case $1 in
start) touch "$HA_RSCTMP/state" ;;
stop) rm -f "$HA_RSCTMP/state" ;;
monitor) [ -e "$HA_RSCTMP/state" ] || exit 7 ;;
validate-all) ;;
*)
  echo "usage: /usr/lib/ocf/resource.d/pacemaker/Dummy \
{start|stop|monitor|reload|reload-agent|migrate_to|migrate_from|validate-all|meta-data}"
  printf '\\nExpects to have a fully populated OCF RA-compliant environment set.\\n'
  exit 3 ;;
esac`,
  'heartbeat/IPaddr2': `
[ -n "$OCF_RESKEY_ip" ] || { echo "ocf-exit-reason:IP address (the ip parameter) is mandatory" >&2; exit 6; }`,
};

const directory = mkdtempSync(join(tmpdir(), 'holdfast-runs-'));
const host = new TestExecutor({
  ocfDirectories: [directory],
  runFolder: join(directory, 'run'),
  systemctl: null,
});
const world = new InMemoryWorld();
let cluster: Cluster;

beforeAll(async () => {
  for (const [name, script] of Object.entries(AGENTS)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), `#!/bin/sh${script}\n`, { mode: 0o755 });
  }
  await host.start();
  bootCluster(world, ['n1', 'n2']);
  const draft = new ConfigurationDraft();
  draft.update(readStatements(CONFIGURATION, { source: 'test' }), 'create');
  world.configure('n1', draft.configuration());
  if (!world.run(10_000, () => world.where('on').length + world.where('db').length === 3))
    throw new Error('the resources do not run');
  const view = viewOf(world, 'n1');
  const run = ({ class: standard, provider, type, operation, ...more }: Omit<AgentRun, 'runId'>) =>
    host.run([standard, provider, type].filter(Boolean).join(':'), operation, more);
  // The node core decides what runs. Its own agents print nothing, so the stub agents repeat the run.
  const changeResource = async (action: ResourceAction): Promise<ActionOutcome> => {
    const issued: AgentRun[] = [];
    world.onRun = (_, each) => each.isWatched && issued.push(each);
    const id = world.request('n1', { kind: 'resourceAction', ...action });
    world.run(1000);
    const response = world.answers.get(id);
    if (!response?.ok) throw new Error(`${action.action} has no outcome`);
    if (!issued[0]) return response.value as ActionOutcome;
    const { runId: _, ...first } = issued[0];
    return run(first);
  };
  cluster = { ...view, runAgent: run, changeResource };
});

afterAll(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

function call(line: string) {
  const [program = '', ...args] = splitCommand(line).words;
  return runProgram({ program, args, environment: {} }, cluster);
}

const RECORDING = fileURLToPath(new URL('./agent-runs.txt', import.meta.url));

test('running an agent manually gives the same output as with Pacemaker', async () => {
  for (const { command, code, stdout, stderr } of readRecording(RECORDING))
    expect({ command, ...(await call(command)) }).toEqual({ command, code, stdout, stderr });
});

test.each([
  ['--force-start -r on', 'start on', 'already active'],
  ['--force-start -r db-clone', 'start db-clone', 'already active'],
])('%s is refused while an instance is running', async (args, action, why) => {
  const refused = await call(`crm_resource ${args}`);
  expect(refused).toMatchObject({ code: 107, stdout: '' });
  expect(refused.stderr).toContain(`It is not safe to ${action} here: the cluster claims it is ${why}`);
  expect(await call(`crm_resource ${args} --force`)).toMatchObject({ code: 0 });
  expect(await call(`crm_resource ${args.replace('start', 'stop')}`)).toMatchObject({ code: 0 });
});

test('reports an error in the requested output format', async () => {
  const refused = await call('crm_resource --restart --output-as=xml');
  expect(refused).toMatchObject({ code: 64, stderr: '' });
  expect(refused.stdout).toContain('<status code="64"');
  expect(await call('crm_resource --locate -r on --output-as=text')).toMatchObject({ code: 0 });
});

test('kills an agent that exceeds its timeout', async () => {
  const { code, stderr } = await call('crm_resource --force-start -r off --timeout 1ms');
  expect(code).toBe(1);
  expect(stderr).toMatch(/^Operation force-start for off .* could not be executed \(Timed Out: /);
});

test('refuses --force-start without quorum, because the state of other nodes is unknown', async () => {
  const inquorate = { ...cluster, status: async () => ({ ...(await cluster.status()), quorate: false }) };
  const args = ['--force-start', '-r', 'off'];
  const refused = await runProgram({ program: 'crm_resource', args, environment: {} }, inquorate);
  expect(refused).toMatchObject({ code: 107 });
  expect(refused.stderr).toContain('without quorum');
});

test('words the refusal of the node core as Pacemaker words an unsafe start', async () => {
  const changeResource = async () => ({ refusal: 'ownedElsewhere' }) as const;
  const args = ['--force-start', '-r', 'set'];
  const refused = await runProgram(
    { program: 'crm_resource', args, environment: {} },
    { ...cluster, changeResource },
  );
  expect(refused).toMatchObject({ code: 107 });
  expect(refused.stderr).toContain('It is not safe to start set here: it may be active on another node');
});
