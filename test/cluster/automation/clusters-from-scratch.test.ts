// @module-tag soak

import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { ScriptedHosts } from './scripted-hosts.ts';

const missing = [
  '/usr/sbin/apache2',
  '/usr/bin/wget',
  '/usr/sbin/fence_ipmilan',
  '/usr/lib/ocf/resource.d/linbit/drbd',
  '/usr/lib/ocf/resource.d/pacemaker/controld',
].find((each) => !existsSync(each));
const reason = missing ? `${missing} is missing` : namespacesSkipReason();
if (reason) console.warn(`Clusters from Scratch: skipped, ${reason}`);

/** The tutorial's network and web server. The address of its fence device is local, and nothing answers there. */
const PREPARE = `ip address add 192.168.122.10$(hostname | tr -dc 0-9)/24 dev eth2; ip address add 10.0.0.1/32 dev lo
echo '127.0.0.1 localhost' > /etc/hosts
mkdir -p /etc/httpd/conf; cd /etc/httpd/conf
for m in mpm_event authz_core status; do echo "LoadModule $m"_module /usr/lib/apache2/modules/mod_$m.so; done > httpd.conf
printf '%s\\n' 'ServerName localhost' 'Listen 80' 'User www-data' 'Group www-data' 'PidFile /run/httpd.pid' 'ErrorLog /run/httpd.log' \\
  '<Location /server-status>' 'SetHandler server-status' '</Location>' >> httpd.conf`;

/** Each test types the cluster commands of one chapter, and continues where the previous one ended. */
describe.skipIf(reason)('the commands of "Clusters from Scratch"', () => {
  let hosts: ScriptedHosts;
  const waitFor = (condition: string) => hosts.type(`holdfast status --wait ${condition} --timeout 90s`);
  const refusal = (command: string) => hosts.type(`if ${command}; then exit 1; fi`);
  beforeAll(async () => {
    hosts = new ScriptedHosts();
    await hosts.start(2, PREPARE);
  });
  afterAll(() => hosts?.close());

  test.each([
    ['pcs status corosync', 'holdfast node list'],
    ['pcs status help', 'holdfast help'],
    ['pcs cluster corosync', 'pcs cluster config'],
    ['pcs cluster stop pcmk-2', 'run "pcs cluster stop" on pcmk-2'],
  ])('%s is refused with its replacement', async (command, replacement) => {
    expect(await refusal(command)).toContain(replacement);
  });

  test('fencing', async () => {
    const output = await hosts.type(`pcs property set fencing-enabled=false
      pcs cluster verify --full
      pcs stonith list
      pcs stonith describe fence_ipmilan
      pcs cluster cib fencing_cfg
      pcs -f fencing_cfg stonith create ipmi-fencing fence_ipmilan pcmk_host_list="pcmk-1 pcmk-2" \\
        ipaddr=10.0.0.1 login=testuser passwd=acd123 op monitor interval=60s
      pcs -f fencing_cfg stonith
      pcs -f fencing_cfg property set fencing-enabled=true
      pcs -f fencing_cfg property
      pcs cluster cib-push fencing_cfg --config`);
    expect(output).toMatch(/ipmi-fencing\s+\(stonith:fence_ipmilan\):\s+Stopped.*fencing-enabled: true/s);
    // One BMC controls one host, so the tutorial's device cannot confirm that either node is off.
    expect(await refusal('pcs stonith fence pcmk-2')).toContain('configure or repair a fence device');
    expect(await hosts.type('holdfast status')).toContain('pcmk_host_list');
  });

  test('fencing with a device that controls both hosts', async () => {
    await hosts.type(`pcs stonith create rack fence_rack socket=${hosts.powerSocket} \\
        pcmk_host_map="pcmk-1.example.com:pcmk-1;pcmk-2.example.com:pcmk-2" meta provides=power
      pcs stonith delete ipmi-fencing`);
    await hosts.type('pcs cluster stop pcmk-2', 'pcmk-2');
    await hosts.type('pcs stonith fence pcmk-2');
    expect(hosts.power.executed[0]).toMatchObject({ machine: 'pcmk-2' });
    await waitFor('pcmk-2=online');
    await hosts.type('pcs cluster start', 'pcmk-2');
  });

  test('the address and the web server', async () => {
    await hosts.type(`pcs resource create ClusterIP ocf:heartbeat:IPaddr2 ip=192.168.122.120 cidr_netmask=24 op monitor interval=30s
      pcs resource standards
      pcs resource providers
      pcs resource agents ocf:heartbeat
      pcs resource defaults
      pcs resource defaults update resource-stickiness=100
      pcs resource create WebSite ocf:heartbeat:apache configfile=/etc/httpd/conf/httpd.conf \\
        statusurl="http://localhost/server-status" op monitor interval=1min
      pcs resource op defaults
      pcs resource op defaults update timeout=240s
      pcs constraint colocation add WebSite with ClusterIP INFINITY
      pcs constraint order ClusterIP then WebSite
      pcs constraint location WebSite prefers pcmk-2=50
      pcs constraint
      crm_simulate -sL
      pcs node standby pcmk-2`);
    await waitFor('WebSite@pcmk-1');
    await hosts.type('pcs node unstandby pcmk-2; pcs resource move WebSite pcmk-2');
    expect(await hosts.type('pcs status')).toMatch(/WebSite.*Started pcmk-2/);
    await hosts.type('pcs cluster stop pcmk-2', 'pcmk-2');
    await waitFor('WebSite@pcmk-1');
    expect(await hosts.type('wget --no-proxy -qO- http://192.168.122.120/server-status')).toContain('Apache');
  });

  test('DRBD and GFS2, on a copy of the CIB because these hosts have no kernel of their own', async () => {
    const output = await hosts.type(`cibadmin --query > live.xml; export CIB_file=live.xml
      pcs cluster cib drbd_cfg
      pcs -f drbd_cfg resource create WebData ocf:linbit:drbd drbd_resource=wwwdata op monitor interval=60s
      pcs -f drbd_cfg resource promotable WebData promoted-max=1 promoted-node-max=1 \\
        clone-max=2 clone-node-max=1 notify=true
      pcs resource status
      pcs cluster cib-push drbd_cfg --config
      pcs cluster cib fs_cfg
      pcs -f fs_cfg resource create WebFS Filesystem device="/dev/drbd1" directory="/var/www/html" fstype="xfs"
      pcs -f fs_cfg constraint colocation add WebFS with Promoted WebData-clone
      pcs -f fs_cfg constraint order promote WebData-clone then start WebFS
      pcs -f fs_cfg constraint colocation add WebSite with WebFS
      pcs -f fs_cfg constraint order WebFS then WebSite
      pcs cluster cib-push fs_cfg --config
      pcs cluster cib dlm_cfg
      pcs -f dlm_cfg resource create dlm ocf:pacemaker:controld op monitor interval=60s
      pcs -f dlm_cfg resource clone dlm clone-max=2 clone-node-max=1
      pcs cluster cib-push dlm_cfg --config
      pcs resource disable WebFS
      pcs resource
      pcs resource update WebFS fstype=gfs2
      pcs resource config WebFS
      pcs constraint colocation add WebFS with dlm-clone
      pcs constraint order dlm-clone then WebFS
      pcs property set no-quorum-policy=freeze
      pcs cluster cib active_cfg
      pcs -f active_cfg resource clone WebFS
      pcs -f active_cfg constraint
      pcs -f active_cfg resource update WebData-clone promoted-max=2
      pcs cluster cib-push active_cfg --config
      pcs resource enable WebFS
      pcs resource config`);
    expect(output).toMatch(
      /use ocf:holdfast:dlm instead.*fstype=gfs2.*start dlm-clone then start WebFS-clone.*promoted-max=2/s,
    );
  });
});
