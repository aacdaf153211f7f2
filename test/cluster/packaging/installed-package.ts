import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { buildPackage } from '../../harness/built-package.ts';
import {
  FIND_LEFTOVERS,
  type SystemdCluster,
  type SystemdContainer,
} from '../../harness/containers/systemd-cluster.ts';
import { type GuideStep, missingLines, readGuide, stepsOf, withToken } from '../../harness/guide-steps.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';
import { buildStandIns } from './stand-in-packages.ts';

const SERVICE = addressOf('public', 100);
const PAGE = 'first-cluster.md';
/** The configuration from the document, with the fence device and the virtual IP of this test. */
const CONFIGURATION = (/```\n(primitive power[^`]*)```/.exec(readGuide(PAGE))?.[1] ?? '')
  .replace(
    /fence_ipmilan params (\S+) .*/g,
    'fence_rack meta provides=power params $1 socket=/mnt/shared/power.sock',
  )
  .replace('192.0.2.10 ', `${SERVICE} nic=eth2 `);

/** Prints the programs in /usr/sbin that are Holdfast's. */
const OWN_TOOLS = "find /usr/sbin -lname '*holdfast*' -printf '%f\\n' | sort";
const EXPORTER = '/usr/bin/ha_cluster_exporter';

/** Defines the tests of the installed package on the hosts of a cluster. Each test continues from the previous one. */
export function testInstalledPackage(cluster: SystemdCluster): void {
  const { machines, network, power, shared } = cluster;
  const [m1, , m3] = machines as [SystemdContainer, SystemdContainer, SystemdContainer];
  let joinLine = '';

  /** Runs a command of the tutorial on its host, and compares its output with the tutorial's. */
  async function runStep(step: GuideStep): Promise<string> {
    const line = withToken(step.command, joinLine)
      .replace('shop.crm', '/mnt/shared/shop.crm')
      .replace('apt purge', 'apt-get --yes purge');
    const output = await cluster.machine(step.node).type(line);
    expect(missingLines(step, output), output).toEqual([]);
    return output;
  }

  async function runSection(title: string): Promise<void> {
    for (const step of stepsOf(readGuide(PAGE, title))) await runStep(step);
  }

  beforeAll(async () => {
    await cluster.open({ watchdogs: true });
    const { rpm } = buildPackage();
    if (rpm) copyFileSync(rpm, join(shared, 'holdfast.rpm'));
    buildStandIns(shared, rpm !== undefined);
    writeFileSync(join(shared, 'shop.crm'), CONFIGURATION);
  });

  afterAll(() => cluster.close());

  afterEach(async (context) => {
    if (context.task.result?.state !== 'fail') return;
    for (const machine of machines.filter(({ poweredOn }) => poweredOn))
      console.error(
        machine.name,
        await machine
          .type('journalctl -u holdfastd -n 30 -o cat; holdfast status --json; true')
          .catch(String),
      );
  });

  test('three commands create a cluster', async () => {
    const [init, ...joins] = stepsOf(readGuide(PAGE, 'Create the cluster'));
    const check = stepsOf(readGuide(PAGE, 'Check the cluster'))[0]!;
    const made = await runStep(init!);
    joinLine = /^holdfast cluster join \S+$/m.exec(made)?.[0] ?? '';
    expect(made).toContain(`this node is m1, at ${addressOf('link0', 1)}`);
    // The joins run concurrently, as when they are pasted.
    await Promise.all(joins.map(runStep));
    const checked = await until('all members', 60_000, async () => {
      // `cluster check` exits with 1 if it finds a problem.
      const text = await m3.type(`${check.command}; true`);
      // The check must be repeated if a busy node responded too slowly for the clocks to be compared.
      const isSure = !text.includes('responded too slowly');
      if (isSure && text.includes('m1, m2 and m3: all online, with 3 votes')) return text;
      throw new Error(text);
    });
    expect(missingLines(check, checked), checked).toEqual([]);
    expect(checked).toMatch(/ok +versions/);
  });

  test('the fencing test resets a node, and a service survives the loss of its node', async () => {
    await runSection('Add fence devices and a virtual IP');
    await runSection('Test fencing');
    expect(power.executed.map(({ machine }) => machine)).toEqual(['m3']);
    const where = await m3.type('holdfast resource locate address');
    const holder = machines.find(({ name }) => where.includes(`: ${name}`))!;
    await cluster.powerOff(holder);
    // Until the loss is detected, the status shows the address as running on the lost node.
    const survivor = machines.find((each) => each !== holder)!;
    await until('the failover', 60_000, async () => {
      const now = await survivor.type('holdfast resource locate address');
      return machines.some((each) => each !== holder && now.includes(`: ${each.name}`));
    });
    await survivor.type('holdfast status --wait address=running --within 30');
    expect(await network.run('ping', '-c1', '-W2', SERVICE)).toContain('1 received');
    await until('its return', 60_000, async () =>
      (await m3.type('holdfast cluster check; true')).includes('all online'),
    );
  });

  test('an upgrade does not restart the daemon', async () => {
    const pid = await m1.type('systemctl show -P MainPID holdfastd');
    expect(await m1.type('dpkg -i /mnt/shared/holdfast.deb')).toContain('systemctl restart holdfastd');
    expect(await m1.type('systemctl show -P MainPID holdfastd')).toBe(pid);
    await m1.type('systemctl restart holdfastd');
    await m3.type('holdfast status --wait m1=online --within 30');
    expect(power.executed.filter(({ action }) => action === 'watchdog')).toEqual([]);
  });

  test('a systemd resource moves away without fencing while systemd stops the daemon', async () => {
    const unit = `printf '[Service]\\nExecStart=/bin/sleep 1000\\n' > /run/systemd/system/sleeper.service`;
    for (const machine of machines) await machine.type(`${unit}; systemctl daemon-reload`);
    await m3.type('holdfast configure primitive sleeper systemd:sleeper op monitor interval=10s');
    const fenced = power.executed.length;
    // The second command queues both stop jobs at once, as a shutdown of the host does.
    for (const command of ['restart holdfastd', 'stop holdfastd sleeper && systemctl start holdfastd']) {
      await m3.type('holdfast status --wait sleeper=running --within 30');
      const where = await m3.type('holdfast resource locate sleeper');
      const holder = machines.find(({ name }) => where.includes(`: ${name}`))!;
      await holder.type(`systemctl ${command}`);
      await machines
        .find((each) => each !== holder)!
        .type(`holdfast status --wait ${holder.name}=online --within 30`);
      expect(power.executed.slice(fenced), command).toEqual([]);
    }
    await m3.type('holdfast resource stop sleeper --yes && holdfast configure delete sleeper');
    for (const machine of machines) await machine.type('rm /run/systemd/system/sleeper.service');
  });

  test("the tools appear in /usr/sbin when Pacemaker's are removed, and yield to them again", async () => {
    const owners =
      'dpkg --search /usr/sbin/crm_mon /usr/sbin/corosync /usr/sbin/pcs /usr/sbin/crm 2> /dev/null';
    const originals = (await m3.type(`${owners} | cut -d : -f 1`)).split('\n').join(' ');
    if (originals.includes('pacemaker-cli-utils')) expect(await m3.type(OWN_TOOLS)).not.toContain('crm_mon');
    await m3.type(`apt-get --yes remove ${originals}`);
    expect((await m3.type(OWN_TOOLS)).split('\n')).toEqual(
      expect.arrayContaining(['cibadmin', 'corosync-cfgtool', 'crm', 'crm_mon', 'crm_simulate', 'pcs']),
    );
    expect(await m3.type('/usr/sbin/crm_simulate --live-check')).toContain('address');
    await m3.type('dpkg -i /mnt/shared/original.deb');
    expect(await m3.type('/usr/sbin/crm_mon')).toBe('original\n');
    await m3.type('dpkg --purge original');
    expect(await m3.type('/usr/sbin/crm_mon -1')).toContain('Stack: holdfast');
  });

  test('the tools in /usr/sbin are not mistaken for a running Pacemaker', async () => {
    await m3.type('holdfast maintenance on && holdfast maintenance off');
    const imported = await m3.type(
      'rm -rf /var/lib/pacemaker; holdfast import pacemaker --out /tmp/out; true',
    );
    expect(imported).toContain('cannot query Pacemaker');
  });

  test('the calls of Nagios and Zabbix checks work for root and for a member of haclient', async () => {
    await m3.type('useradd --groups haclient watcher && holdfast status --wait well --within 30');
    for (const prefix of ['', 'runuser -u watcher --']) {
      const crmMon = (args: string) => m3.type(`${prefix} /usr/sbin/crm_mon ${args}`);
      expect(await crmMon('-s')).toMatch(/^CLUSTER OK: 3 nodes online/);
      expect(await crmMon('-1 -r -f')).toMatch(
        /partition with quorum.*Last change: +\w.*Online: \[ m. m. m. \]/s,
      );
      expect(await crmMon('-1 -X -r -f')).toMatch(
        /<crm_mon.*<last_change time="\w.*id="address"[^>]*active="true"/s,
      );
    }
    await m3.type('userdel watcher');
  });

  test("Debian's Prometheus exporter works with its default settings", async (context) => {
    context.skip(!existsSync(join(cluster.disks.base, EXPORTER)), 'prometheus-hacluster-exporter is missing');
    await m3.type('systemctl start ha_cluster_exporter');
    const scrape =
      'import urllib.request as r; print(r.urlopen("http://127.0.0.1:9664/metrics").read().decode())';
    const metrics = await until('the metrics', 30_000, () => m3.exec('python3', '-I', '-c', scrape));
    await m3.type('systemctl stop ha_cluster_exporter');
    for (const line of [
      /^ha_cluster_scrape_success{collector="pacemaker"} 1$/m,
      /^ha_cluster_scrape_success{collector="corosync"} 1$/m,
      /^ha_cluster_corosync_quorate 1$/m,
      /^ha_cluster_corosync_member_votes{local="true",node="m3",.*} 1$/m,
      /^ha_cluster_pacemaker_nodes{node="m1",status="online",.*} 1$/m,
      /^ha_cluster_pacemaker_resources{.*resource="address",role="started",status="active"} 1$/m,
    ])
      expect(metrics).toMatch(line);
  });

  test("pcs -f knows the default operations of Holdfast's agents, as the cluster does", async () => {
    await m3.type('pcs -f /tmp/new.xml resource create a ocf:holdfast:vip ip=192.0.2.1');
    expect(await m3.type('cat /tmp/new.xml')).toContain('name="start"');
  });

  test("pcs stops and starts a node and the cluster, as Ansible's pacemaker_cluster calls it", async () => {
    await m3.type('pcs cluster stop m3 --wait=300');
    expect(await m3.type('pcs cluster stop m3 --wait=300; true')).toContain('not currently running');
    expect(await m1.type('/usr/bin/pcs cluster start --all --wait=1; true')).toContain('not online: m3');
    await m3.type('pcs cluster start m3 --wait=300');
    expect(await m3.type('pcs status nodes')).toMatch(/Online:.* m3/);
    await m3.type('pcs cluster stop --all --wait=300');
    for (const machine of machines)
      await until('its exit', 30_000, () => machine.type('! systemctl is-active holdfastd'));
    await Promise.all(machines.map((machine) => machine.type('/usr/bin/pcs cluster start --all --wait=100')));
    await m3.type('holdfast status --wait address=running --within 30');
  });

  test('removing the node and purging the package leaves no files', async () => {
    await runSection('Remove a node again');
    expect(await m3.type(FIND_LEFTOVERS)).toBe(readFileSync(join(shared, 'before'), 'utf8'));
    expect(await m1.type('holdfast status')).toMatch(/2 (?:of 2 )?nodes|m1.*m2/s);
  });

  test('a reinstalled host joins with the same join command, under an unused name', async () => {
    await m3.type('dpkg -i /mnt/shared/holdfast.deb');
    const wrong = `mkdir /etc/holdfast; echo '{ "name": "m3", "linkz": [] }' > /etc/holdfast/holdfast.json`;
    expect(await m3.type(`${wrong}; ${joinLine}; rm -r /etc/holdfast`)).toMatch(/is not responding: .*linkz/);
    const refused = await m3.type(`${joinLine} --node m1; true`);
    expect(refused).toMatch(/a node named m1 already exists.*--node NAME/s);
    expect(await m3.type(`${joinLine} --node m4`)).toMatch(
      /m4 joined cluster shop\nm4: .* is armed\nsee: holdfast status/,
    );
    await m1.type('holdfast status --wait m4=online --within 30');
  });

  test('a join command does not change the identity of a stopped node', async () => {
    await m3.type('systemctl stop holdfastd');
    expect(await m3.type(`${joinLine} --node m5; true`)).toContain('already belongs to cluster shop');
    expect(await m3.type('cat /etc/holdfast/holdfast.json')).toContain('"name": "m4"');
    await m1.type('holdfast status --wait m4=online --within 30');
  });

  test('the RPM also installs, joins and upgrades, and leaves no files after removal', async (context) => {
    context.skip(!existsSync(join(shared, 'holdfast.rpm')), 'rpmbuild is missing');
    // SUSE and Red Hat name the packages of these libraries differently.
    expect(
      await m3.type(
        "rpm --query --requires --package /mnt/shared/holdfast.rpm | grep -v '^rpmlib\\|^/bin/sh\\|^config'",
      ),
    ).toBe(
      'libatomic.so.1()(64bit)\nlibc.so.6(GLIBC_2.28)(64bit)\nlibgcc_s.so.1()(64bit)\nlibstdc++.so.6()(64bit)\n',
    );
    await m3.type('apt-get --yes purge holdfast');
    await m3.type('rpm --install --nodeps /mnt/shared/holdfast.rpm');
    expect(await m3.type(`${joinLine} --node m6`)).toContain('m6 joined cluster shop');
    await m1.type('holdfast status --wait m6=online --within 30');
    const pid = await m3.type('systemctl show -P MainPID holdfastd');
    await m3.type('rpm --upgrade --replacepkgs --nodeps /mnt/shared/holdfast.rpm');
    expect(await m3.type('systemctl show -P MainPID holdfastd')).toBe(pid);
    await m3.type('rpm --install --nodeps /mnt/shared/original.rpm');
    expect(await m3.type('/usr/sbin/crm_mon')).toBe('original\n');
    await m3.type('rpm --erase pacemaker-cli');
    expect(await m3.type('/usr/sbin/crm_mon -1 && /usr/bin/pcs --version')).toMatch(/holdfast.*0\.11/s);
    await m3.type('rpm --install --nodeps /mnt/shared/original.rpm');
    const outputs = await m3.type('rpm --erase holdfast');
    expect(await m3.type('/usr/sbin/crm_mon')).toBe('original\n');
    const [, line = ''] = /^ *(rm -r .*)$/m.exec(outputs) ?? [];
    await m3.type(line);
    expect(await m3.type(FIND_LEFTOVERS)).toBe(readFileSync(join(shared, 'before'), 'utf8'));
  });
}
