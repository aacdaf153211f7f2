import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { ImportKeepalived } from '../../src/commands/import/keepalived.ts';
import { ImportPacemaker } from '../../src/commands/import/pacemaker.ts';
import { runCommand } from '../run-command.ts';

const CIB = `<cib validate-with="pacemaker-3.9"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>
<primitive id="power" class="stonith" type="fence_ipmilan"><instance_attributes id="p">
<nvpair id="p-p" name="password" value="hunter2"/></instance_attributes></primitive></resources><constraints/></configuration></cib>`;
const COROSYNC = `totem {\n  version: 2\n}\nnodelist {\n  node {\n    name: n1\n    ring0_addr: localhost\n  }\n}\n`;
const VIP = 'vrrp_instance V {\n interface eth0\n virtual_ipaddress {\n 10.0.0.1/24\n }\n}\n';

let directory: string;
const file = (name: string, text: string | Buffer): string => {
  const path = join(directory, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text);
  return path;
};

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-import-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

describe('import pacemaker', () => {
  test('--out writes the statements, the import report and one file per node, readable only by the owner', async () => {
    const out = join(directory, 'moved');
    const corosync = file('corosync.conf', COROSYNC);
    const result = await runCommand(ImportPacemaker, [
      file('cib.xml', CIB),
      '--corosync',
      corosync,
      '--out',
      out,
    ]);
    expect(readdirSync(out).sort()).toEqual(['attributes.sh', 'cluster.crm', 'list.txt', 'n1']);
    expect(readFileSync(join(out, 'cluster.crm'), 'utf8')).toContain('hunter2');
    expect(statSync(join(out, 'cluster.crm')).mode & 0o777).toBe(0o600);
    expect(result.out + readFileSync(join(out, 'list.txt'), 'utf8')).not.toContain('hunter2');
    // localhost is not resolved, because a loopback address is useless to other nodes.
    expect(JSON.parse(readFileSync(join(out, 'n1/holdfast.json'), 'utf8')).links).toEqual(['localhost']);
    expect(result.out).toMatch(/cannot resolve localhost/);
    const again = await runCommand(ImportPacemaker, [join(directory, 'cib.xml'), '--out', out]);
    expect(again.code).toBe(1);
    expect(again.err).toMatch(/already exists and may have been edited/);
  });

  test('--out prints disabled fencing and a ring that has no addresses', async () => {
    const option = '<nvpair id="o1" name="stonith-enabled" value="false"/>';
    const options = `<crm_config><cluster_property_set id="o">${option}</cluster_property_set></crm_config>`;
    const ring = 'interface {\n ringnumber: 1\n bindnetaddr: 198.51.100.0\n}';
    const { out } = await runCommand(ImportPacemaker, [
      file('cib.xml', CIB.replace('<crm_config/>', options)),
      '--corosync',
      file('corosync.conf', COROSYNC.replace('version: 2', ring)),
      '--out',
      join(directory, 'moved'),
    ]);
    expect(out).toMatch(/^changed .*stonith-enabled=false/m);
    expect(out).toMatch(/^changed .*addresses of n1: .*198\.51\.100\.0/m);
  });

  test('without --out the statements go to stdout and the import report to stderr', async () => {
    const { out, err } = await runCommand(ImportPacemaker, [file('cib.xml', CIB)]);
    expect(out).toMatch(/^primitive power.*maintenance-mode=true\n/s);
    expect(err).toMatch(/^changed +\S+cib.xml:1 +resource-stickiness/);
  });

  test('writes no file for a node whose name would escape the output directory', async () => {
    const corosync = file('corosync.conf', COROSYNC.replace('name: n1', 'name: ../../evil'));
    const out = join(directory, 'a/b');
    const result = await runCommand(ImportPacemaker, [
      file('cib.xml', CIB),
      '--corosync',
      corosync,
      '--out',
      out,
    ]);
    expect(readdirSync(directory).sort()).toEqual(['a', 'cib.xml', 'corosync.conf']);
    expect(result.out).toMatch(/dropped .*evil: invalid node name/);
  });
});

describe('import keepalived', () => {
  test('reads one file per node, with its includes', async () => {
    file('n1/conf.d/a.conf', VIP);
    const n1 = file('n1/keepalived.conf', 'include conf.d/*.conf\n');
    const { out, err } = await runCommand(ImportKeepalived, [`n1=${n1}`, `n2=${file('n2.conf', VIP)}`]);
    expect(out).toContain('location V-on-n2 V 100: n2');
    expect(err).toMatch(/kept +\S+conf.d\/a.conf:4 +10.0.0.1\/24/);
  });

  test('comments may have any encoding, but a value may not', async () => {
    // GBK, Shift JIS with a second byte that is a backslash, and Latin-1.
    const comments = VIP.replace('eth0', 'eth0 # \xd6\xf7\x95\x5c').replace('/24', '/24 ! f\xfcr');
    file('a.conf', Buffer.from(comments, 'latin1'));
    const main = file('n1.conf', Buffer.from('# \xe9\ninclude a.conf\n', 'latin1'));
    const plain = await runCommand(ImportKeepalived, [`n1=${file('plain.conf', VIP)}`]);
    expect(await runCommand(ImportKeepalived, [`n1=${main}`])).toMatchObject({ code: 0, out: plain.out });
    const value = file('b.conf', Buffer.from(VIP.replace('eth0', 'eth0\n notify /f\xfcr'), 'latin1'));
    expect((await runCommand(ImportKeepalived, [`n1=${value}`])).err).toContain('not valid UTF-8');
  });

  test('reads a script from a copy next to the file, and passes on the guarantee', async () => {
    file('check.sh', 'pidof nginx || systemctl stop keepalived\n');
    const script = 'vrrp_script c {\n script /nowhere/check.sh\n}\n';
    const main = file('n1.conf', script + VIP.replace('eth0', 'eth0\n track_script {\n c\n }'));
    const { out } = await runCommand(ImportKeepalived, [`n1=${main}`, '--guarantee', 'availability']);
    expect(out).toMatch(/stops_keepalived=true.*guarantee=availability/s);
  });

  test.each([
    [[], 'expected NODE=FILE for each host'],
    [['keepalived.conf'], 'NODE=FILE'],
    [['n1=/nowhere'], 'cannot read /nowhere'],
  ])('%j reports what is missing', async (argv, problem) => {
    const { err, code } = await runCommand(ImportKeepalived, argv);
    expect(err).toContain(problem);
    expect(code).toBeGreaterThan(0);
  });
});
