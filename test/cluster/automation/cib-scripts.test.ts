// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ScriptedHosts } from './scripted-hosts.ts';

const missing = ['/usr/bin/xmllint', '/usr/share/pacemaker/pacemaker-3.9.rng', '/usr/sbin/fence_dummy'].find(
  (each) => !existsSync(each),
);
const reason = missing ? `${missing} is missing` : namespacesSkipReason();
if (reason) console.warn(`Scripts that read and write the CIB: skipped, ${reason}`);

const EMPTIED = [
  '/cib/configuration/*[not(self::nodes or self::crm_config or self::constraints or self::resources)]',
  '//resources/* | //constraints/* | //nodes/node/*',
  '//crm_config//nvpair[not(@name="dc-version" or @name="last-lrm-refresh")]',
].join(' | ');

/** One call of each kind that the role ha_cluster makes. */
const BUILD = [
  'property set batch-limit=4',
  'node attribute pcmk-1.example.com rack=1',
  'node utilization pcmk-1 cpu=4',
  'resource defaults set create id=sticky score=5 meta resource-stickiness=7',
  'resource op defaults set create id=slow meta timeout=40s rule op monitor',
  ...['a', 'b', 'c'].map(
    (id) => `resource create ${id} ocf:heartbeat:Dummy fake=1 meta priority=1 op monitor interval=30`,
  ),
  'resource utilization a',
  'stonith create power fence_dummy pcmk_host_list=pcmk-1.example.com',
  'resource group add g b',
  'resource clone c copies meta interleave=true',
  'stonith level add 1 pcmk-1.example.com power',
  'constraint location add here a pcmk-1.example.com 20',
  "constraint location resource%g rule score=-5 'rack eq 2 or (rack eq 3 and defined x)'",
  'constraint colocation add a with g -10',
  'constraint order set g a sequential=true setoptions id=ordered',
  'constraint ticket add site copies loss-policy=stop',
  'acl role create reader read xpath /cib',
  'acl user create alice reader',
  'alert create id=log path=/bin/true',
  'alert recipient add log value=x id=first',
];

const ROLE = `cibadmin --query > old.xml; cp old.xml new.xml
CIB_file=new.xml cibadmin --force --delete-all --xpath '${EMPTIED}'
${BUILD.map((each) => `pcs -f new.xml -- ${each}`).join('\n')}
if crm_diff --no-version --original old.xml --new new.xml > diff.xml; then echo unchanged
else cat diff.xml; cibadmin --verbose --patch --xml-file diff.xml; echo pushed; fi`;

describe.skipIf(reason)('scripts that read and write the CIB', () => {
  let hosts: ScriptedHosts;
  beforeAll(async () => {
    hosts = new ScriptedHosts();
    await hosts.start(1);
  });
  afterAll(() => hosts?.close());

  test('the CIB steps of the Ansible role ha_cluster change the cluster once', async () => {
    expect(await hosts.type(ROLE)).toContain('\npushed\n');
    await hosts.type('holdfast status --wait a@pcmk-1.example.com');
    expect(await hosts.type(ROLE)).toContain('\nunchanged\n');
  });

  test('every tool prints a valid CIB, with the same schema and epoch', async () => {
    await hosts.type(`crm configure primitive d Dummy params rule '#uname' eq pcmk-1 fake=1
      crm_attribute -l reboot -n seen -v 1; crm_resource --wait; crm_resource --fail -r d -N pcmk-1`);
    const versions = new Set<string>();
    for (const command of [
      'cibadmin --query >',
      'cibadmin --query --local >',
      'pcs cluster cib >',
      'pcs cluster cib',
      'crm configure show xml >',
      'crm configure save xml',
      'crm_shadow --batch --create s; CIB_shadow=s pcs cluster cib >',
      'crm_simulate -L --save-input',
    ]) {
      const output = await hosts.type(`rm -f x; ${command} x
        xmllint --noout --relaxng "/usr/share/pacemaker/$(xmllint --xpath 'string(/cib/@validate-with)' x).rng" x
        xmllint --xpath 'concat(/cib/@validate-with, " ", /cib/@admin_epoch, " ", /cib/@epoch)' x`);
      versions.add(output.trim().split('\n').at(-1) ?? '');
    }
    expect([...versions]).toEqual([expect.stringMatching(/^pacemaker-3\.9 0 /)]);
  });

  test.each([
    'pcs status xml',
    'crm_mon --output-as=xml --include=all',
    'crm_resource --list --output-as=xml',
    'crm_simulate -L --output-as=xml',
    "holdfast tool stonith_admin --history '*' --output-as=xml",
  ])('%s is valid', async (command) => {
    await hosts.type(`${command} > x
      xmllint --noout --relaxng "/usr/share/pacemaker/api/api-result-$(xmllint --xpath 'string(/*/@api-version)' x).rng" x`);
  });

  test.each([
    'holdfast node list',
    'holdfast resource cleanup d',
    'holdfast node fence --dry-run',
    'holdfast history --node',
    'holdfast simulate --node-down',
    'pcs node maintenance',
    'crm node ready',
    'crm_mon -1 --node',
  ])('%s takes a full host name', async (command) => {
    expect(await hosts.type(`${command} pcmk-1.example.com`)).toMatch(/pcmk-1(?!\.ex)/);
  });
});
