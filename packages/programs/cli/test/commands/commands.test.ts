import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, parseCib, parseStatement, printConfiguration } from '@holdfast/formats';
import { applyChange, diffConfigurations, HoldfastError } from '@holdfast/model';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { waitForStatus } from '../../../../libraries/admin/src/status/wait-for-status.ts';
import { linkAddress } from '../../src/cluster/link-address.ts';
import { ClusterRecover } from '../../src/commands/cluster/recover.ts';
import { ConfigureDelete } from '../../src/commands/configure/delete.ts';
import { ConfigureEdit } from '../../src/commands/configure/edit.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { ConfigureLoad } from '../../src/commands/configure/load.ts';
import { ConfigureShow } from '../../src/commands/configure/show.ts';
import { Maintenance } from '../../src/commands/maintenance.ts';
import { NodeAddress } from '../../src/commands/node/address.ts';
import { NodeFence } from '../../src/commands/node/fence.ts';
import { NodeStandby } from '../../src/commands/node/standby.ts';
import { ResourceLocate } from '../../src/commands/resource/locate.ts';
import { ResourceMove } from '../../src/commands/resource/move.ts';
import { ResourceParam } from '../../src/commands/resource/param.ts';
import { ResourcePromote } from '../../src/commands/resource/promote.ts';
import { ResourceRestart } from '../../src/commands/resource/restart.ts';
import { ResourceStart } from '../../src/commands/resource/start.ts';
import { ResourceStop } from '../../src/commands/resource/stop.ts';
import { Status } from '../../src/commands/status.ts';
import { Ticket } from '../../src/commands/ticket.ts';
import { Verify } from '../../src/commands/verify.ts';
import { quickStatus } from '../../src/status/quick-status.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { type Outcome, type Runnable, runAt, runCommand } from '../run-command.ts';

let server: FakeControlServer;

beforeEach(async () => {
  server = new FakeControlServer();
  await server.listen();
});

afterEach(async () => {
  await server.close();
  process.exitCode = 0;
});

/** Runs a command against the fake server and returns its output and exit code. */
function run(command: Runnable, ...argv: string[]): Promise<Outcome> {
  return runAt(server.socket, command, argv);
}

const words = (line: string): string[] => line.split(' ');
const configured = (): string => printConfiguration(server.state.configuration);

test('a statement is committed immediately and appears in configure show', async () => {
  expect(
    await run(Configure, ...words('primitive web ocf:heartbeat:nginx op monitor interval=10s')),
  ).toMatchObject({
    code: 0,
    out: 'done\n',
  });
  expect((await run(ConfigureShow)).out).toBe('primitive web nginx \\\n\top monitor interval=10s\n');
});

test('status --scores shows promotion and placement scores', async () => {
  const score = '<nvpair id="s1" name="master-db" value="10"/>';
  server.information = parseCib(`<cib validate-with="pacemaker-3.9"><configuration>
    <crm_config/><nodes><node id="1" uname="n1"/></nodes><resources><clone id="dbs">
    <meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone></resources><constraints/>
    </configuration><status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="1"><instance_attributes id="s">${score}</instance_attributes></transient_attributes>
    <lrm id="1"><lrm_resources><lrm_resource id="db" class="ocf" provider="pacemaker" type="Stateful">
    <lrm_rsc_op id="db_last_0" operation="start" operation_key="db_start_0" interval="0" call-id="2" rc-code="0"
    op-status="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource></lrm_resources></lrm>
    </node_state></status></cib>`);
  expect((await run(Status, '--scores')).out).toContain('db:0 promotion score on n1: 10\n');
  server.information = undefined;
  expect((await run(Status, '--scores')).out).toContain('scores are not available from the cluster');
});

test('an agent that only a silent node may have causes a warning, not an error', async () => {
  const missing = 'web: agent ocf:heartbeat:Missing is not installed on n1, and n2 did not respond';
  const statement = words('primitive web ocf:heartbeat:Missing op monitor interval=10s');
  const first = await run(Configure, ...statement);
  expect([first.code, first.err + first.out]).toEqual([0, expect.stringContaining(missing)]);
  // Only `verify` reports problems that existed before the change.
  const second = await run(Configure, ...words('primitive db ocf:heartbeat:Missing op monitor interval=10s'));
  expect(second.err + second.out).not.toContain('not installed');
  const verified = await run(Verify);
  expect([verified.code, verified.out]).toEqual([0, expect.stringContaining(missing)]);
});

test('a syntax error is shown with its position, and nothing is changed', async () => {
  const { err, code } = await run(Configure, ...words('primitive web Dummy op'));
  expect(code).toBe(65);
  expect(err).toContain(
    'the name of the operation is missing (statement "primitive web", line 1, column 23)',
  );
  expect(err).toContain(`  primitive web Dummy op\n  ${' '.repeat(22)}^\n`);
  expect(server.state.counter).toBe(0);
});

test('a change that would leave a dangling reference is rejected before it is sent', async () => {
  const { err, code } = await run(Configure, ...words('location l nothing 100: n1'));
  expect([code, err.includes('l refers to resource nothing')]).toEqual([78, true]);
});

test('an error in JSON output has its code and position', async () => {
  const { out, code } = await run(Configure, ...words('primitive web Dummy op'), '--json');
  expect(JSON.parse(out)).toMatchObject({
    error: { code: 'CONFIG_SYNTAX', position: { line: 1, column: 23 } },
  });
  expect(code).toBe(65);
});

test('a dry run changes nothing', async () => {
  const { out } = await run(Configure, ...words('primitive web Dummy'), '--dry-run');
  expect(out).toContain('the change is valid; nothing was applied');
  expect(configured()).toBe('');
});

test('a file of statements is one transaction', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-load-')), 'web.crm');
  writeFileSync(
    file,
    '# the site\nprimitive a Dummy\nprimitive b Dummy\ngroup g a b\nproperty no-quorum-policy=stop\n',
  );
  await run(ConfigureLoad, file);
  expect(server.state.counter).toBe(1);
  expect((await run(ConfigureShow)).out).toContain('# the site\nprimitive a Dummy\n');
  writeFileSync(file, 'primitive c Dummy\n');
  await run(ConfigureLoad, 'replace', file);
  expect(configured()).toBe('primitive c Dummy\n');
});

test('a missing file has its own exit code', async () => {
  expect((await run(ConfigureLoad, '/nonexistent')).code).toBe(66);
});

test('a concurrent change to another object preserves both changes', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  server.beforeChange = () => otherOperator('primitive other Dummy');
  await run(Configure, ...words('primitive b Dummy'));
  expect(configured()).toBe('primitive a Dummy\nprimitive b Dummy\nprimitive other Dummy\n');
});

test('after a concurrent change to the same object, the edit is retried on the new state', async () => {
  await run(Configure, ...words('property no-quorum-policy=stop'));
  server.beforeChange = () => otherOperator('property batch-limit=5');
  await run(Configure, ...words('property cluster-delay=30s'));
  expect(configured().replace(/ \\\n\t/g, ' ')).toBe(
    'property cib-bootstrap-options: no-quorum-policy=stop batch-limit=5 cluster-delay=30s\n',
  );
});

/** Commits a statement once, as a concurrent operator, between the command's read and its write. */
function otherOperator(statement: string): void {
  server.beforeChange = undefined;
  const draft = new ConfigurationDraft(server.state.configuration);
  draft.put(parseStatement(statement));
  const next = applyChange(
    server.state,
    diffConfigurations(server.state.configuration, draft.configuration()),
  );
  if (next instanceof HoldfastError) throw next;
  server.state = next;
}

test('delete reports the dependent objects that it also removes', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  await run(Configure, ...words('location l a 100: n1'));
  const { out } = await run(ConfigureDelete, 'a');
  expect(out).toContain('note: l is also removed, because it refers to a');
  expect(configured()).toBe('');
});

test('an editor session becomes one change', async () => {
  await run(Configure, ...words('primitive a Dummy meta priority=1'));
  vi.stubEnv('VISUAL', 'sed -i s/priority=1/priority=2/');
  await run(ConfigureEdit, 'a');
  vi.unstubAllEnvs();
  expect(configured()).toContain('priority=2');
});

test('an object that another operator changed while the editor was open is not overwritten', async () => {
  await run(Configure, ...words('primitive a Dummy meta priority=1'));
  vi.stubEnv('VISUAL', 'sed -i s/priority=1/priority=2/');
  server.beforeChange = () => {
    const draft = new ConfigurationDraft(server.state.configuration);
    draft.replaceSelection(['a'], [parseStatement('primitive a Dummy meta priority=9')]);
    server.beforeChange = undefined;
    const next = applyChange(
      server.state,
      diffConfigurations(server.state.configuration, draft.configuration()),
    );
    if (next instanceof HoldfastError) throw next;
    server.state = next;
  };
  const { code, err } = await run(ConfigureEdit, 'a');
  vi.unstubAllEnvs();
  expect([code, err.includes('your edits are saved in'), configured().includes('priority=9')]).toEqual([
    108,
    true,
    true,
  ]);
});

test('start, stop and restart wait for completion', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  expect((await run(ResourceStop, 'a')).out).toContain('a is stopped');
  expect((await run(ResourceLocate, 'a')).out).toBe(
    'resource a is NOT running: a is Stopped: configured to be stopped (target-role)\n',
  );
  expect((await run(ResourceStart, 'a')).out).toContain('a is running');
  expect((await run(ResourceRestart, 'a')).out).toBe('a is stopped\na is running\n');
  expect(configured()).toContain('target-role=Started');
});

test('a start that changes nothing ends the backoff of a crash loop', async () => {
  await run(Configure, ...words('primitive a Dummy meta target-role=Started'));
  await run(ResourceStart, 'a');
  const cleanups = () => server.requests.filter(({ path }) => path === '/v1/cleanup');
  expect(cleanups()).toEqual([]);
  const status = server.status();
  const backoff = [{ node: 'n2', failures: 5, untilMs: 1 }];
  vi.spyOn(server, 'status').mockReturnValue({
    ...status,
    resources: status.resources.map((each) => ({ ...each, backoff })),
  });
  await run(ResourceStart, 'a');
  expect(cleanups()).toMatchObject([{ body: { resource: 'a', node: 'n2' } }]);
});

test('a wait that times out reports the reason and exits with the timeout code', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  for (const node of ['n1', 'n2']) await run(Configure, ...words(`location no-${node} a -inf: ${node}`));
  await run(ResourceStop, 'a');
  const { err, code } = await run(ResourceStart, 'a', '--wait', '1');
  expect([code, err.includes('a is Stopped: no node is allowed to run it')]).toEqual([124, true]);
});

test('a move keeps its constraint if the cluster cannot predict that the resource would stay', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  await run(Configure, ...words('rsc_defaults resource-stickiness=100'));
  const { out } = await run(ResourceMove, 'a', 'n2');
  expect(out).toMatch(/a is running on n2.*cannot determine.*the constraint remains/s);
  expect(configured()).toContain('cli-prefer');
});

test('a move and standby accept a node name in another case', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  expect((await run(ResourceMove, 'a', 'N2')).out).toContain('a is running on n2');
  await run(NodeStandby, 'N1');
  expect(configured()).toMatch(/node n1\b.*standby=on/s);
  expect(configured()).not.toMatch(/N[12]/);
});

test('a failed move removes its constraint', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  await run(Configure, ...words('location cli-prefer-a a inf: n1'));
  await run(Configure, ...words('location never a -inf: n2'));
  const before = configured();
  const { err, code } = await run(ResourceMove, 'a', 'n2', '--wait', '1');
  expect([code, err]).toEqual([124, expect.stringContaining('rolled back the constraint for the move of a')]);
  expect(configured()).toBe(before);
});

test('an empty file does not replace the configuration without confirmation', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-load-')), 'empty.crm');
  writeFileSync(file, '\n');
  const refused = await run(ConfigureLoad, 'replace', file);
  expect([refused.code, refused.err]).toEqual([107, expect.stringContaining('--yes')]);
  expect(configured()).toBe('primitive a Dummy\n');
  // Loading /dev/null is clearly intentional, so it needs no `--yes`.
  await run(ConfigureLoad, 'replace', '/dev/null');
  expect(configured()).toBe('');
  expect((await run(ConfigureLoad, 'replace', file)).out).toContain('nothing to change');
});

test('parameters that contradict the agent metadata are rejected, or cause a warning with --force', async () => {
  const statement = words(
    'primitive web ocf:acme:vip params address=192.0.2.1 op monitor interval=10s timeout=20s',
  );
  const refused = await run(Configure, ...statement);
  expect([refused.code, refused.err]).toEqual([
    78,
    expect.stringContaining(
      'web: address: no such parameter, did you mean ip? web: parameter ip is required',
    ),
  ]);
  expect(configured()).toBe('');
  const forced = await run(Configure, ...statement, '--force');
  expect([forced.code, forced.err]).toEqual([
    0,
    expect.stringContaining('warning: forced: web: parameter ip is required'),
  ]);
  // Existing errors block neither unrelated changes nor their own removal.
  expect((await run(Configure, ...words('property batch-limit=3'))).code).toBe(0);
  expect((await run(ResourceParam, 'web', 'set', 'nic', 'eth0')).code).toBe(0);
  expect((await run(ConfigureDelete, 'web')).code).toBe(0);
});

test('statements from standard input are read until end of file', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  const shown = (await run(ConfigureShow)).out;
  const input = new PassThrough();
  const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as unknown as typeof process.stdin);
  const loading = run(ConfigureLoad, 'replace', '-');
  setTimeout(() => input.write(shown), 50);
  setTimeout(() => input.end('primitive b Dummy\n'), 100);
  expect(await loading).toMatchObject({ code: 0 });
  stdin.mockRestore();
  expect(configured()).toBe('primitive a Dummy\nprimitive b Dummy\n');
});

test('without stickiness a move keeps its constraint and prints how to remove it', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  expect((await run(ResourceMove, 'a')).out).toContain('holdfast resource clear a');
  expect(configured()).toContain('location cli-ban-a-on-n1 a role=Started -inf: n1');
});

test('parameters are set, shown and deleted', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  await run(ResourceParam, ...words('a set state /run/a'));
  expect((await run(ResourceParam, ...words('a show state'))).out).toBe('/run/a\n');
  await run(ResourceParam, ...words('a delete state'));
  expect((await run(ResourceParam, ...words('a show state'))).code).toBe(105);
});

test('cluster maintenance sets the maintenance-mode option', async () => {
  await run(Maintenance, 'on');
  expect(configured()).toContain('maintenance-mode=true');
  await run(Maintenance, 'off');
  expect(configured()).toContain('maintenance-mode=false');
  expect((await run(Maintenance, 'on')).code).toBe(0);
});

test('promoting a cloned primitive sets the target role of its clone', async () => {
  await run(
    Configure,
    'primitive s ocf:pacemaker:Stateful op monitor interval=5s\nclone c s meta promotable=true',
  );
  await run(ResourcePromote, 's');
  expect(configured()).toContain('clone c s \\\n\tmeta promotable=true target-role=Promoted');
});

test('the node defaults to the local one, and an unknown node is rejected', async () => {
  expect((await run(NodeStandby)).out).toBe('n1: standby\n');
  expect((await run(NodeStandby, 'n9')).code).toBe(105);
});

test('node fence sends a fencing request to the cluster', async () => {
  await run(NodeFence, 'n2', '--off');
  expect(server.requests).toMatchObject([{ path: '/v1/fence', body: { node: 'n2', action: 'off' } }]);
});

test("status --json prints the node's status report", async () => {
  await run(Configure, ...words('primitive a Dummy'));
  expect(JSON.parse((await run(Status, '--json')).out)).toMatchObject({
    answeredBy: 'n1',
    resources: [{ id: 'a' }],
  });
});

test('the fast path of status prints the same output as the full command', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  for (const flags of [[], ['--json']]) {
    const written: string[] = [];
    const stdout = vi
      .spyOn(process.stdout, 'write')
      .mockImplementation((text) => written.push(String(text)) > 0);
    const done = await quickStatus(['status', ...flags, '--socket', server.socket]);
    stdout.mockRestore();
    expect(done).toBe(true);
    expect(written.join('')).toBe((await run(Status, ...flags)).out);
  }
  expect(await quickStatus(['status', '--watch'])).toBe(false);
});

test.each(['--all', '--json', '--simple', '--exit-code', '--simple --json'])(
  'the fast path of status %s reports an error as the command does',
  async (flags) => {
    const argv = [...words(flags), '--socket', `${server.socket}.missing`];
    const errors: string[] = [];
    const stderr = vi
      .spyOn(process.stderr, 'write')
      .mockImplementation((text) => errors.push(String(text)) > 0);
    const quick = await runCommand({ run: (args) => quickStatus(['status', ...args]) }, argv);
    stderr.mockRestore();
    expect(quick.code).not.toBe(0);
    expect({ ...quick, err: errors.join('') }).toEqual(await runCommand(Status, argv));
  },
);

test('a location constraint on an unknown node is reported at commit and by verify', async () => {
  await run(Configure, ...words('primitive a Dummy'));
  const { err } = await run(Configure, ...words('location l a 100: n7'));
  expect(err).toContain('warning: l: unknown node n7');
  expect((await run(Configure, ...words('location m a 100: n1'))).err).not.toContain('unknown node');
  expect((await run(Verify)).out).toContain('warning: l: unknown node n7');
});

test("reports a missing daemon with Pacemaker's exit code", async () => {
  const { err, code } = await runAt('/nonexistent/socket', Status, []);
  expect([code, err.includes('Hint: start holdfastd')]).toEqual([102, true]);
});

test('a misspelt flag gets a suggestion or a list of the valid flags', async () => {
  expect((await run(Status, '--wathc')).err).toContain('error: unknown flag --wathc; did you mean --watch?');
  const { err, code } = await run(NodeFence, 'n1', '--xyzzy');
  expect(err).toMatch(/unknown flag --xyzzy; available flags: .*--timeout/);
  expect(code).toBe(64);
});

test('a node address may omit the port, as in the local configuration', () => {
  expect(['10.0.0.2', 'fd00::2', 'm2.example.com:7000', '[fd00::2]:7000'].map(linkAddress)).toEqual([
    '10.0.0.2:7420',
    '[fd00::2]:7420',
    'm2.example.com:7000',
    '[fd00::2]:7000',
  ]);
});

test('a node address without a listener is still set, with a warning', async () => {
  const elsewhere = createServer().listen(0, '127.0.0.1');
  await once(elsewhere, 'listening');
  const address = `127.0.0.1:${(elsewhere.address() as AddressInfo).port}`;
  expect(await run(NodeAddress, 'n2', address)).toMatchObject({ code: 0, err: '' });
  elsewhere.close();
  await once(elsewhere, 'close');
  const { code, err } = await run(NodeAddress, 'n2', address);
  expect([code, err]).toEqual([0, expect.stringContaining('nothing is listening there yet')]);
  expect(server.requests.at(-1)?.body).toMatchObject({ addresses: [address] });
});

test('cluster recover is rejected on a possibly removed node while other nodes accept connections', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  server.reach = [
    { name: 'n1', addresses: [], connected: [] },
    { name: 'n2', addresses: [`127.0.0.1:${(other.address() as AddressInfo).port}`], connected: [false] },
  ];
  const words = ['--survivor', 'n1', '--reason', 'test', '--yes'];
  const refused = await run(ClusterRecover, ...words);
  expect(refused.err).toContain('n2 still accepts connections; this node may have been replaced or removed');
  server.reach = server.reach.map((each) => ({ ...each, connected: each.addresses.map(() => true) }));
  expect((await run(ClusterRecover, ...words)).err).toContain('this node is still connected to n2');
  expect(server.requests.map(({ path }) => path)).not.toContain('/v1/recover');
  other.close();
  await once(other, 'close');
  await run(ClusterRecover, ...words);
  expect(server.requests.map(({ path }) => path)).toContain('/v1/recover');
});

test('waiting for a status continues while the daemon is still starting', async () => {
  const late = new FakeControlServer();
  const options = { timeoutMs: 60_000, operation: 'the start', problem: () => 'it has not started' };
  const client = new ControlClient({ socketPath: late.socket, origin: 'test' });
  await expect(waitForStatus(client, () => true, options)).rejects.toMatchObject({ code: 'NOT_CONNECTED' });
  const away: string[] = [];
  const onUnreachable = ({ code }: HoldfastError): void => {
    away.push(code);
    void late.listen();
  };
  expect((await waitForStatus(client, () => true, { ...options, onUnreachable })).leader).toBe('n1');
  expect(away).toEqual(['NOT_CONNECTED']);
  await late.close();
});

test('ticket list shows all tickets', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-tickets-')), 'cib.xml');
  const tickets = '<tickets><ticket_state id="berlin" granted="true" last-granted="1"/></tickets>';
  const parts = '<crm_config/><nodes/><resources/><constraints/>';
  writeFileSync(file, `<cib><configuration>${parts}</configuration><status>${tickets}</status></cib>`);
  expect((await runCommand(Ticket, ['list', '--file', file])).out).toMatch(/^berlin\s+granted/);
  expect((await runCommand(Ticket, ['grant', '--file', file])).err).toContain('missing ticket name');
});
