// @module-tag system

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HoldfastError } from '@holdfast/model';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { withFlags } from '../../../../compat/crmsh-pcs/src/crm/crm-arguments.ts';
import { shadowFile } from '../../../../compat/crmsh-pcs/src/crm/shadow-cibs.ts';
import { translateCrm } from '../../../../compat/crmsh-pcs/src/crm/translate-crm.ts';
import { translateTool } from '../../../../compat/crmsh-pcs/src/crm/translate-tool.ts';
import { translatePcs } from '../../../../compat/crmsh-pcs/src/pcs/translate-pcs.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { FakeControlServer } from '../fake-control-server.ts';
import { runById } from '../run-by-id.ts';
import { type Outcome, runAt } from '../run-command.ts';

const KEY = '1:1:0:11111111-2222-3333-4444-555555555555';
const CIB = `<?xml version="1.0"?>
<cib validate-with="pacemaker-3.9" epoch="4" num_updates="7" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="o">
      <nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="p1"/><node id="2" uname="p2"/></nodes>
    <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
      <meta_attributes id="m"><nvpair id="m-t" name="target-role" value="Started"/></meta_attributes>
      <operations><op id="web-monitor" name="monitor" interval="10s"/></operations></primitive></resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="p1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
        <lrm_rsc_op id="web_last_0" operation="start" call-id="41" rc-code="0" op-status="0" interval="0"
          transition-key="${KEY}" transition-magic="0:0;${KEY}" last-rc-change="100"/>
      </lrm_resource></lrm_resources></lrm>
    </node_state>
    <node_state id="2" uname="p2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>`;

const directory = mkdtempSync(join(tmpdir(), 'holdfast-everyday-'));
const file = join(directory, 'cib.xml');
beforeEach(() => writeFileSync(file, CIB));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function runLine(line: string, ...to: readonly string[]): Promise<Outcome> {
  const words = (line.match(/"[^"]*"|\S+/g) ?? []).map((each) => each.replaceAll('"', ''));
  try {
    if (words[0] === 'pcs') return await runPcs(words.slice(1), to);
    const command = words[0] === 'crm' ? translateCrm(words.slice(1)) : translateTool(words);
    return await runById(command.id, command.id === 'help' ? command.argv : withFlags(command, to));
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    return { out: '', err: error.message, code: error.exitCode };
  }
}

/** Runs a pcs command. Holdfast commands run from source, because tests have no bundle. */
async function runPcs(words: readonly string[], to: readonly string[]): Promise<Outcome> {
  const meaning = translatePcs(words);
  return 'id' in meaning && !meaning.view && !meaning.counts && !meaning.call
    ? runById(meaning.id, [...meaning.argv, ...to])
    : runById('pcs', [...words, ...to]);
}

/** Each case is a common operator command and a fragment of its expected output. */
test.each([
  ['crm status', 'web'],
  ['crm st', 'web'],
  ['crm resource move web p2', 'web: move requested'],
  ['crm resource move web p2 PT5M force', 'web: move requested'],
  ['crm resource ban web p1 PT5M', 'web is banned from p1'],
  ['crm resource unmove web', 'nothing to change'],
  ['crm resource failcount web show p1', 'scope=status  name=fail-count-web value=0'],
  ['crm resource trace web', 'done'],
  ['crm resource untrace web', ''],
  ['crm resource constraints web', ''],
  ['crm resource scores', 'web allocation score on p1'],
  ['crm resource operations web p1', 'web_start_0 (node=p1, call=41, rc=0'],
  ['crm node standby p2', 'p2: standby'],
  ['crm node standby p2 reboot', 'p2: standby until it restarts'],
  ['crm node online p2', 'nothing to change'],
  ['crm node attribute p2 set site east', 'done'],
  ['crm node utilization p2 set cpu 8', 'done'],
  ['crm node status-attr p2 set x 1', 'done'],
  ['crm node show', 'p1(1): member\np2(2): member\n'],
  ['crm node show p2', 'p2(2): member\n'],
  ['crm node show p2.example.com', 'p2(2): member\n'],
  ['crm resource list', 'Full List of Resources:\n  * web\t(ocf:heartbeat:Dummy):\t Started\n'],
  ['crm cluster status', 'web'],
  ['crm corosync status', 'web'],
  ['crm configure ptest', 'web'],
  ['crm configure ptest nograph scores', 'allocation score'],
  [`crm configure save ${join(directory, 'saved.crm')}`, ''],
  ['crm configure schema', 'pacemaker-3.9'],
  ['crm configure refresh', ''],
  ['crm configure validate-all web', 'the configuration is valid'],
  ['crm configure get-property stonith-enabled', 'false'],
  ['crm configure filter "sed s/10s/20s/"', 'web'],
  ['crm configure erase', 'committed: '],
  ['crm configure set web.target-role Stopped', 'committed: web'],
  ['crm res list', 'web'],
  ['crm conf show', 'primitive web Dummy'],
  ['crm options show', 'manage-children'],
  ['crm resource stop web', 'stop requested'],
  ['crm resource start web', 'nothing to change'],
  ['crm resource status web', 'resource web is running on: p1'],
  ['crm resource maintenance web on', 'maintenance mode on'],
  ['crm resource maintenance web false', ''],
  ['crm resource unmanage web', 'done'],
  ['crm resource manage web', ''],
  ['crm resource ban web', 'web is banned from p1'],
  ['crm resource clear web', 'nothing to change'],
  ['crm resource meta web show target-role', 'Started'],
  ['crm resource utilization web set cpu 2', 'done'],
  ['crm node maintenance p2', 'p2: maintenance mode on'],
  ['crm node ready p2', ''],
  ['crm configure show xml web', '<cib'],
  ['crm configure show type:primitive', 'primitive web'],
  ['crm configure property stop-all-resources=false', 'done'],
  ['crm configure verify', 'the configuration is valid'],
  ['crm configure rename web web9 --force', 'renamed web to web9'],
  ['crm verify', 'the configuration is valid'],
  ['crm maintenance on', 'on'],
  ['crm maintenance off', ''],
  ['crm resource param web set state /run/web', 'done'],
  ['crm_resource --why -r web', 'web'],
  ['crm help resource', 'resource'],
  ['pcs status', 'Full List of Resources:\n  * web\t(ocf:heartbeat:Dummy):\t Started p1\n'],
  ['pcs status --full', '  * Node p1 (1): online'],
  ['pcs cluster status', 'Cluster Status:\n Cluster Summary:\n'],
  ['pcs resource status', 'web'],
  ['pcs resource status web', '  * web\t(ocf:heartbeat:Dummy):\t Started p1\n'],
  ['pcs resource config web', 'Resource: web (class=ocf'],
  ['pcs resource config', 'Resource: web (class=ocf'],
  [
    'pcs resource config --output-format=cmd',
    '-- web ocf:heartbeat:Dummy \\\n  op \\\n    monitor interval=10s id=web-monitor',
  ],
  ['pcs resource failcount show', 'No failcounts\n'],
  ['pcs resource failcount show web node=p1', "No failcounts for resource 'web' on node 'p1'\n"],
  ['pcs property config batch-limit', 'Cluster Properties:\n batch-limit: 0\n'],
  ['pcs property --all', ' maintenance-mode: false\n'],
  ['pcs resource status --hide-inactive', '  * web\t(ocf:heartbeat:Dummy):\t Started p1\n'],
  ['pcs property config', 'stonith-enabled: false'],
  ['pcs property', 'stonith-enabled: false'],
  ['pcs property set no-quorum-policy=stop stonith-enabled=', 'done'],
  ['pcs property unset stonith-enabled', 'done'],
  ['pcs stonith status', 'NO stonith devices configured'],
  ['pcs constraint', 'Location Constraints:'],
  ['pcs quorum status', 'p1'],
  ['pcs cluster cib', '<cib'],
  ['pcs cluster cib scope=resources', '<resources>'],
  ['pcs status xml', '<pacemaker-result'],
  ['pcs resource standards', 'systemd'],
  ['pcs config', 'Resource: web (class=ocf'],
  ['pcs status nodes', ' Online: p1 p2'],
  ['pcs resource create db ocf:heartbeat:Dummy fake=1 op monitor interval=30s --group shop', 'done'],
  ['pcs resource create db Dummy clone interleave=true --disabled', 'done'],
  ['pcs stonith create f fence_ipmilan ip=10.0.0.9 pcmk_host_list=p1', 'done'],
  ['pcs resource update web fake=2 op monitor interval=5s meta migration-threshold=3', 'done'],
  ['pcs resource disable web', 'stop requested'],
  ['pcs resource enable web', 'start requested'],
  ['pcs resource unmanage web', 'done'],
  ['pcs resource unmanage web --monitor', 'done'],
  ['pcs resource ban web p1 lifetime=PT5M', 'web is banned from p1'],
  ['pcs resource op add web start timeout=30s', 'done'],
  ['pcs resource defaults update resource-stickiness=10', 'done'],
  ['pcs resource group add shop web', 'done'],
  ['pcs resource delete web', 'deleted web'],
  ['pcs constraint location web prefers p1=50 p2', 'done'],
  ['pcs constraint location web avoids p2', 'done'],
  ['pcs constraint location web rule score=5 #uname eq p1', 'done'],
  ['pcs node attribute p2 site=east', 'done'],
  ['pcs node utilization p2 cpu=8', 'done'],
  ['pcs node standby p2', 'p2: standby'],
  ['pcs node unstandby p2', 'nothing to change'],
  ['pcs tag create t web', 'done'],
])('%s', async (line, printed) => {
  const outcome = await runLine(line, '--file', file);
  expect(outcome).toMatchObject({ code: 0, err: '' });
  expect(outcome.out).toContain(printed);
});

test('crm cib manages shadow CIBs', async () => {
  process.env['CIB_shadow_dir'] = join(directory, 'shadows');
  try {
    const made = await runLine('crm cib new sandbox', '--file', file);
    expect(made).toMatchObject({ code: 0, out: expect.stringContaining('shadow.sandbox') });
    expect((await runLine('crm cib new sandbox', '--file', file)).code).not.toBe(0);
    expect(await runLine('crm cib list', '--file', file)).toMatchObject({ code: 0, out: 'sandbox\n' });
    const shadow = shadowFile('sandbox');
    expect(statSync(shadow).mode & 0o777).toBe(0o600);
    await runLine('crm configure primitive db Dummy', '--file', shadow);
    expect((await runLine('crm cib diff sandbox', '--file', file)).out).toBe('+ primitive db Dummy\n');
    expect(await runLine('crm cib delete sandbox', '--file', file)).toMatchObject({ code: 0 });
    expect((await runLine('crm cib list', '--file', file)).out).toBe('');
    expect((await runLine('crm cib diff ../x', '--file', file)).code).toBe(64);
  } finally {
    delete process.env['CIB_shadow_dir'];
  }
});

test('pcs stonith level adds, lists and removes the fencing levels of each node', async () => {
  await runLine('pcs stonith create f fence_ipmilan ip=10.0.0.9', '--file', file);
  await runLine('pcs stonith create g fence_ipmilan ip=10.0.0.8', '--file', file);
  for (const line of ['add 1 p1 f', 'add 2 p1 g', 'add 1 p2 f,g'])
    expect(await runLine(`pcs stonith level ${line}`, '--file', file)).toMatchObject({ code: 0, err: '' });
  const shown = async (): Promise<string> => (await runLine('pcs stonith level', '--file', file)).out;
  expect(await shown()).toBe('Target: p1\n  Level 1 - f\n  Level 2 - g\nTarget: p2\n  Level 1 - f,g\n');
  expect((await runLine('pcs stonith level add 1 p1 web', '--file', file)).err).toContain(
    'fence device web does not exist',
  );
  expect((await runLine('pcs stonith level add 1 p1 g', '--file', file)).code).not.toBe(0);
  await runLine('pcs stonith level remove 2 target p1', '--file', file);
  expect(await shown()).toBe('Target: p1\n  Level 1 - f\nTarget: p2\n  Level 1 - f,g\n');
  expect(await runLine('pcs stonith level clear', '--file', file)).toMatchObject({ code: 0 });
  expect(await shown()).toBe('');
});

test('pcs cluster cib-push diff-against preserves concurrent changes', async () => {
  const [original, changed] = [join(directory, 'original.xml'), join(directory, 'changed.xml')];
  for (const path of [original, changed]) writeFileSync(path, CIB);
  await runLine('pcs resource create db ocf:heartbeat:Dummy', '--file', changed);
  await runLine('pcs property set stonith-enabled=', '--file', changed);
  await runLine('pcs resource create other ocf:heartbeat:Dummy', '--file', file);
  const pushed = await runLine(`pcs cluster cib-push ${changed} diff-against=${original}`, '--file', file);
  expect(pushed).toMatchObject({ code: 0, err: '' });
  const text = readFileSync(file, 'utf8');
  for (const id of ['web', 'db', 'other']) expect(text).toContain(`<primitive id="${id}"`);
  expect(text).not.toContain('stonith-enabled');
  const missing = await runLine(
    `pcs cluster cib-push ${changed} diff-against=${directory}/none.xml`,
    '--file',
    file,
  );
  expect(missing.err).toContain('none.xml');
});

/** These cases check the arguments that limit the scope of a command. */
test.each([
  ['cluster cib new.xml', 'shell', ['configure', 'save xml new.xml']],
  ['resource cleanup web node=p1', 'resource:cleanup', ['web', 'p1']],
  ['resource cleanup node=p1', 'resource:cleanup', ['', 'p1']],
  ['resource refresh web', 'resource:refresh', ['web']],
  ['resource failcount show web node=p1', 'resource:failcount', ['web', 'show', 'p1']],
  ['resource failcount reset web', 'resource:cleanup', ['web']],
])('pcs %s', (line, id, argv) => {
  expect(translatePcs(line.split(' '))).toMatchObject({ id, argv });
});

test.each([
  ['pcs cluster stop p2 --all', 'NODE...|--all'],
  ['pcs cluster cib-push new.xml scope=constraints', 'with the whole configuration'],
  ['pcs cluster cib part.xml scope=resources', 'configure show type:KIND'],
  ['pcs resource restart web p1', 'all instances'],
  ['pcs resource debug-start web', 'running an agent requires a live cluster node'],
  ['pcs resource status nobody', 'no such resource'],
  ['pcs resource cleanup web operation=start', 'omit "operation=start"'],
  ['pcs resource move web p2 --promoted', 'move-with-constraint'],
])('%s is rejected because it would affect more than requested', async (line, reason) => {
  const { code, err } = await runLine(line, '--file', file);
  expect(code).toBe(64);
  expect(err).toContain(reason);
});

test.each(['move', 'ban'])('crm resource %s rejects an unknown node even with force', async (command) => {
  const { code, err } = await runLine(`crm resource ${command} web p9 PT5M force`, '--file', file);
  expect(code).not.toBe(0);
  expect(err).toContain('node p9 not found');
  expect(readFileSync(file, 'utf8')).not.toContain('p9');
});

test('pcs stonith config shows only fence devices', async () => {
  expect(await runLine('pcs stonith config', '--file', file)).toMatchObject({ code: 0, out: '', err: '' });
  await runLine('pcs stonith create f fence_ipmilan ip=10.0.0.9', '--file', file);
  const { out } = await runLine('pcs stonith config', '--file', file);
  expect(out).toContain('Resource: f (class=stonith type=fence_ipmilan)');
  expect(out).not.toContain('web');
});

test('the error for a duplicate password parameter does not print the values', async () => {
  const { err } = await runLine(
    'pcs stonith create f fence_ipmilan password=Q1w2 password=E3r4',
    '--file',
    file,
  );
  expect(err).toContain('"password" has two values');
  expect(err).not.toMatch(/Q1w2|E3r4/);
});

test('several or all nodes are put in standby or online in one change', async () => {
  const count = (value: string): number =>
    readFileSync(file, 'utf8').split(`name="standby" value="${value}"`).length - 1;
  const epoch = (): string | undefined => / epoch="(\d+)"/.exec(readFileSync(file, 'utf8'))?.[1];
  expect(await runLine('crm node standby p1 p2', '--file', file)).toMatchObject({
    code: 0,
    out: 'p1 p2: standby\n',
  });
  expect([count('on'), epoch()]).toEqual([2, '5']);
  await runLine('crm node online --all', '--file', file);
  expect([count('off'), epoch()]).toEqual([2, '6']);
  expect((await runLine('crm node standby p1 nowhere', '--file', file)).err).toContain(
    'node nowhere not found',
  );
  expect((await runLine('crm node standby --all p1', '--file', file)).err).toContain(
    '--all and node names cannot be used together',
  );
  await runLine('crm node standby p1 p2 reboot', '--file', file);
  expect([count('on'), count('off')]).toEqual([2, 2]);
});

test('pcs resource ban --promoted applies only to the promoted role', async () => {
  await runLine('pcs resource promotable web all --force', '--file', file);
  expect(await runLine('pcs resource ban all p1 --promoted', '--file', file)).toMatchObject({
    code: 0,
    err: '',
  });
  expect(readFileSync(file, 'utf8')).toMatch(/<rsc_location [^>]*role="Promoted"/);
});

test('pcs resource disable --simulate changes nothing, and --safe stops only the named resources', async () => {
  const isStopped = (): boolean => readFileSync(file, 'utf8').includes('"Stopped"');
  const simulated = await runLine('pcs resource disable web --simulate', '--file', file);
  expect(simulated).toMatchObject({ code: 0, out: expect.stringMatching(/nothing was applied[\s\S]*web/) });
  expect(isStopped()).toBe(false);
  await runLine('pcs resource create db Dummy', '--file', file);
  await runLine('pcs constraint colocation add db with web', '--file', file);
  const refused = await runLine('pcs resource safe-disable web', '--file', file);
  expect(refused).toMatchObject({
    code: 64,
    err: expect.stringContaining('other resources would be affected'),
  });
  expect(isStopped()).toBe(false);
  expect(await runLine('pcs resource disable db --safe', '--file', file)).toMatchObject({ code: 0 });
  expect(isStopped()).toBe(true);
});

/** Each case is an unsupported command and a fragment of the suggested replacement. */
test.each([
  ['crm cib use sandbox', 'crm -c NAME'],
  ['crm configure template list', 'holdfast configure load FILE'],
  ['crm configure graph', 'holdfast simulate --svg FILE'],
  ['crm configure rsctest web', 'holdfast resource why ID'],
  ['crm script list', 'holdfast configure load FILE'],
  ['crm script show health', 'holdfast configure load FILE'],
  ['crm corosync show', '/etc/holdfast/holdfast.json'],
  ['crm corosync get totem.version', '/etc/holdfast/holdfast.json'],
  ['pcs host auth n1', 'holdfast cluster init'],
])('%s suggests a replacement', async (line, replacement) => {
  const { code, err } = await runLine(line, '--file', file);
  expect(code).toBe(64);
  expect(err).toContain(replacement);
});

test.each([
  ['save x.crm', 'holdfast configure show --out FILE'],
  ['set web.target-role Stopped', 'holdfast crm configure set'],
])('holdfast configure %s suggests the equivalent command', async (words, replacement) => {
  const { code, err } = await runById('configure', [...words.split(' '), '--file', file]);
  expect(code).toBe(64);
  expect(err).toContain(replacement);
});

/** These commands query a daemon for agents, history or resource state. */
test.each([
  ['crm resource cleanup v', 'cleared the failures of v on all nodes'],
  ['pcs resource cleanup node=n1', 'cleared the failures of all resources on n1'],
  ['crm resource restart v', 'v is running'],
  ['crm history info', ''],
  ['crm history peinputs', ''],
  ['crm history events', ''],
  ['crm ra classes', 'ocf / acme'],
  ['crm ra list ocf acme', 'vip'],
  ['crm ra providers vip', 'acme'],
  ['crm ra info ocf:acme:vip', 'ip* (string)'],
  ['crm configure default-timeouts v', 'nothing to commit'],
])('%s', async (line, printed) => {
  const server = new FakeControlServer();
  await server.listen();
  try {
    await runAt(server.socket, Configure, ['primitive', 'v', 'ocf:acme:vip', 'params', 'ip=10.0.0.1']);
    const outcome = await runLine(line, '--socket', server.socket);
    expect(outcome).toMatchObject({ code: 0, err: '' });
    expect(outcome.out).toContain(printed);
  } finally {
    await server.close();
  }
});

test('crm site ticket grants, shows and revokes tickets, and requires force as Pacemaker does', async () => {
  const ticket = (words: string) => runLine(`crm ${words}`, '--file', file);
  expect(await ticket('site ticket grant siteA')).toMatchObject({ code: 1 });
  expect(await ticket('site ticket show siteA')).toMatchObject({ code: 105 });
  expect(await ticket('-F site ticket grant siteA')).toMatchObject({ code: 0, out: '' });
  expect((await ticket('site ticket show siteA')).out).toBe('ticket siteA is granted\n');
  expect((await ticket('site ticket time siteA')).out).toMatch(/^ticket siteA last time granted on \w{3} /);
  expect(await ticket('-F site ticket revoke siteA')).toMatchObject({ code: 0 });
  expect((await ticket('site ticket show siteA')).out).toBe('ticket siteA is revoked\n');
});

test('Pacemaker tool invocations translate to Holdfast commands in every option spelling', () => {
  const translate = (line: string) => translateTool(line.split(' '));
  expect(translate('crm_node --remove=p2 --force')).toEqual({ id: 'cluster:remove', argv: ['p2'] });
  expect(translate('crm_resource --restart -r web')).toEqual({ id: 'resource:restart', argv: ['web'] });
  expect(translate('crm_resource --why --resource=web')).toEqual({ id: 'resource:why', argv: ['web'] });
});
