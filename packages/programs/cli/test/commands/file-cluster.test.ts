import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { cibFileOf, takeLeadingFile } from '../../src/command/cib-selection.ts';
import { ClusterStop } from '../../src/commands/cluster/stop.ts';
import { Configure } from '../../src/commands/configure/index.ts';
import { ConfigureShow } from '../../src/commands/configure/show.ts';
import { Crm } from '../../src/commands/crm.ts';
import { NodeStandby } from '../../src/commands/node/standby.ts';
import { Pcs } from '../../src/commands/pcs.ts';
import { ResourceCleanup } from '../../src/commands/resource/cleanup.ts';
import { ResourceList } from '../../src/commands/resource/list.ts';
import { ResourceLocate } from '../../src/commands/resource/locate.ts';
import { ResourceParam } from '../../src/commands/resource/param.ts';
import { ResourceRestart } from '../../src/commands/resource/restart.ts';
import { ResourceStart } from '../../src/commands/resource/start.ts';
import { ResourceWhy } from '../../src/commands/resource/why.ts';
import { Status } from '../../src/commands/status.ts';
import { type Outcome, type Runnable, runCommand } from '../run-command.ts';

const KEY = '1:1:0:11111111-2222-3333-4444-555555555555';
/** A CIB with a web server on n1 whose last monitor failed. */
const CIB = `<?xml version="1.0"?>
<cib validate-with="pacemaker-3.9" epoch="4" num_updates="7" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources><primitive id="web" class="ocf" provider="heartbeat" type="Dummy">
      <operations><op id="web-monitor" name="monitor" interval="10s"/></operations></primitive></resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="heartbeat" type="Dummy">
        <lrm_rsc_op id="web_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="${KEY}" transition-magic="0:0;${KEY}" last-rc-change="100"/>
        <lrm_rsc_op id="web_last_failure_0" operation="monitor" call-id="3" rc-code="7" op-status="0" interval="10000" transition-key="${KEY}" transition-magic="0:7;${KEY}" last-rc-change="200"/>
      </lrm_resource></lrm_resources></lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>`;

describe('commands on a CIB file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-file-'));
  const file = join(directory, 'cib.xml');
  const text = (): string => readFileSync(file, 'utf8');
  const run = (command: Runnable, ...argv: string[]): Promise<Outcome> =>
    runCommand(command, [...argv, '--file', file]);

  beforeEach(() => writeFileSync(file, CIB));
  afterEach(() => {
    delete process.env.CIB_file;
    process.exitCode = 0;
  });
  afterEach(() => rmSync(file, { force: true }));

  it('accept crmsh syntax and write the same attributes as crmsh', async () => {
    const crm = async (line: string): Promise<string> => {
      const { out, err } = await run(Crm, ...line.split(' '));
      return out + err;
    };
    await crm('node standby n2');
    expect(text()).toContain('name="standby" value="on"');
    await crm('node standby n2 reboot');
    expect(text().match(/name="standby" value="on"/g)).toHaveLength(1);
    await crm('node ready n1');
    expect(text()).toContain('name="maintenance" value="off"');
    expect(await crm('node attribute nowhere set x 1')).toContain('node nowhere not found');
    expect(await crm('resource param web x y')).toContain(
      'invalid value "x": expected one of set, show, delete; usage: resource param ID set|show|delete NAME [VALUE]',
    );
    await crm('resource trace web monitor 10 /var/log/x');
    expect(text()).toContain('name="trace_dir" value="/var/log/x"');
    expect(await crm('resource trace web monitor 20')).toContain(
      'monitor operation with interval 20 for web not found',
    );
    expect(await crm('resource untrace web start')).toContain('start operation for web not found');
  });

  it('put all nodes in standby and back with one pcs command', async () => {
    expect(await run(Pcs, 'node', 'standby', '--all')).toMatchObject({ code: 0 });
    expect(text().match(/name="standby" value="on"/g)).toHaveLength(2);
    expect(await run(Pcs, 'node', 'unstandby', 'n1', '--all')).toMatchObject({ code: 64 });
    expect(await run(Pcs, 'node', 'unstandby', '--all')).toMatchObject({ code: 0 });
    expect(text()).not.toContain('standby');
  });

  it('change the file immediately, preserve its schema and status section, and make it private', async () => {
    chmodSync(file, 0o640);
    expect(await run(Configure, 'primitive', 'db', 'ocf:heartbeat:Dummy')).toMatchObject({ code: 0 });
    expect(await run(NodeStandby, 'n2')).toMatchObject({ code: 0 });
    expect(text()).toMatch(/<cib [^>]*validate-with="pacemaker-3.9"[^>]*epoch="6" num_updates="0"/);
    expect(text()).toContain('<primitive id="db"');
    expect(text()).toContain('id="web_last_failure_0"');
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('report the state stored in the file', async () => {
    const { out } = await run(Status, '--all');
    expect(out).toContain('Node n2: online');
    expect(out).toContain('web monitor on n1 returned 7 (not running)');
    expect((await run(ResourceList)).out).toContain('FAILED Started n1');
    expect((await run(ResourceLocate, 'web')).out).toBe('resource web is running on: n1\n');
    expect((await run(ResourceWhy, 'web')).out).toContain('web');
  });

  it('do not wait, and reject operations that need a running cluster', async () => {
    expect(await run(ResourceStart, 'web')).toEqual({ out: 'web: start requested\n', err: '', code: 0 });
    const before = text();
    for (const refused of [
      await run(ResourceRestart, 'web'),
      await run(ResourceCleanup),
      await run(ClusterStop),
    ]) {
      expect(refused.code).toBe(64);
      expect(refused.err).toContain('requires a running cluster');
    }
    expect(text()).toBe(before);
  });

  it('work through crm, with the file in CIB_file', async () => {
    process.env.CIB_file = file;
    expect(await runCommand(Crm, ['resource', 'param', 'web', 'set', 'fake', '1 2'])).toMatchObject({
      code: 0,
    });
    expect((await runCommand(Crm, ['configure', 'show', 'web'])).out).toContain('params fake="1 2"');
  });

  it('accept values that start with a hyphen, wherever the flags are', async () => {
    const set = (...argv: string[]) => run(ResourceParam, 'web', 'set', 'options', ...argv);
    expect(await set('-c work_mem=8MB', '--timeout', '5')).toMatchObject({ code: 0, err: '' });
    expect((await run(ResourceParam, 'web', 'show', 'options')).out).toBe('-c work_mem=8MB\n');
    expect((await set('--dry-rum', 'x')).err).toContain('did you mean --dry-run?');
  });

  it('also work on a file in crm syntax', async () => {
    writeFileSync(file, '# the shop\nprimitive web Dummy\n');
    await run(Configure, 'group', 'g', 'web');
    expect(text()).toBe('# the shop\nprimitive web Dummy\ngroup g web\n');
    expect((await run(ConfigureShow, 'g')).out).toBe('group g web\n');
  });

  it('report a malformed or missing file', async () => {
    writeFileSync(file, '<cib><configuration>');
    expect((await run(ConfigureShow)).err).toContain(file);
    rmSync(file);
    expect((await run(ConfigureShow)).err).toContain(`cannot read ${file}`);
  });

  it('accept --file before the command name', () => {
    process.env.CIB_shadow = 'sandbox';
    expect(cibFileOf({})).toMatch(/\/shadow\.sandbox$/);
    expect(takeLeadingFile(['--file', file, 'status'])).toEqual(['status']);
    expect(cibFileOf({})).toBe(file);
    expect(process.env.CIB_file).toBe(file);
    expect(takeLeadingFile([`--file=${file}`, 'status'])).toEqual(['status']);
    expect(takeLeadingFile(['status', '--json'])).toEqual(['status', '--json']);
  });
});
