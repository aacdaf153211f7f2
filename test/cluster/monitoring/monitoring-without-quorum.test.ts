// @module-tag soak

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { until } from '../../harness/timing.ts';

const CONFIGURATION = `
primitive web ocf:holdfast:service params command="exec sleep 1000" environment=MODE=hidden-value
location on-n1 web inf: n1
role reader read xpath:"/cib" deny xpath:"//nvpair[@name='environment']"
acl_target games reader
property enable-acl=true stonith-enabled=false
`;

describe.runIf(CAN_RUN_AS_UNIT)('the survivor of two nodes', () => {
  const n1 = new UnitDaemon({ name: 'n1' });
  let n2 = new UnitDaemon({ name: 'n2' });
  const tool = (user: string, ...args: string[]) => n2.holdfast(['tool', ...args], { user });

  beforeAll(async () => {
    await n1.initCluster();
    await until('the socket of n2', 20_000, () => n2.isListening());
    const input = n1.holdfast(['cluster', 'token']).stdout;
    expect(n2.holdfast(['cluster', 'join'], { input })).toMatchObject({ code: 0 });
    expect(n1.holdfast(['configure', 'load', 'update', '-'], { input: CONFIGURATION }).code).toBe(0);
    await until('web on n1', 60_000, () => /web.*Started n1/.test(tool('root', 'crm_mon', '-1').stdout));
    await until('two voters', 60_000, () => n2.holdfast(['status', '--json']).stdout.includes('"total": 2'));
    await until('the report of web', 20_000, () => /web.*n1/.test(n2.holdfast(['status']).stdout));
  });
  afterAll(async () => {
    n1.process.kill('SIGCONT');
    n1.holdfast(['resource', 'stop', 'web']);
    await Promise.all([n1.destroy(), n2.destroy()]);
  });

  test('shows the last change on every node while the cluster is healthy', () => {
    for (const daemon of [n1, n2])
      expect(daemon.holdfast(['tool', 'crm_mon', '-1']).stdout).toMatch(/Last change: +\w.* by root via /);
    expect(tool('root', 'corosync-cfgtool', '-s').stdout).toMatch(/\tconnected/);
  });

  // A stopped process keeps its sockets open and sends nothing, like a host that has lost power.
  test('shows the dead node to root and to a read-only user', async () => {
    n1.process.kill('SIGSTOP');
    await until('the loss of quorum', 30_000, () =>
      /"quorate": false/.test(n2.holdfast(['status', '--json']).stdout),
    );
    await until('the link', 30_000, () => /disconnected/.test(tool('root', 'corosync-cfgtool', '-s').stdout));
    for (const user of ['root', 'games']) {
      for (const command of [
        ['tool', 'crm_mon', '-1'],
        ['pcs', 'status'],
        ['crm', 'status'],
      ]) {
        const { code, stdout, stderr } = n2.holdfast(command, { user });
        expect({ user, command, code, stderr }).toEqual({ user, command, code: 0, stderr: '' });
        expect(stdout).toContain('Current DC: NONE');
        expect(stdout).toMatch(/Online: \[ n2 \]\n.*OFFLINE: \[ n1 \]/);
      }
      const { stdout } = tool(user, 'crm_mon', '--as-xml');
      expect(stdout).toMatch(/<node name="n1"[^>]* online="false"[^>]* unclean="true"/);
      // Nothing has shown that the resource has stopped.
      expect(stdout).toMatch(/<resource id="web"[^>]* active="true"/);
      expect(tool(user, 'crm_resource', '--locate', '-r', 'web').stdout).toContain('running on: n1');
      expect(tool(user, 'corosync-cfgtool', '-n').stdout).not.toContain('reachable');
      const cib = tool(user, 'cibadmin', '--query', '--local').stdout;
      expect(cib).toMatch(/uname="n1" in_ccm="false"/);
      expect(cib.includes('hidden-value')).toBe(user === 'root');
    }
    expect(n2.holdfast(['cluster', 'check']).stdout).toMatch(
      /problem.*links.*n1 is unreachable on all links/i,
    );
  });

  test('still refuses a change', () => {
    expect(tool('root', 'crm_attribute', '--name', 'cluster-delay', '--update', '9s').code).toBe(102);
  });

  test('shows the dead node after it has restarted alone', async () => {
    await n2.signal('SIGKILL');
    const { links } = JSON.parse(n2.run(['cat', `${n2.folder}/holdfast.json`]).stdout);
    n2 = new UnitDaemon({ name: 'n2', folder: n2.folder, listen: links[0] });
    await until('crm_mon', 60_000, () => tool('games', 'crm_mon', '-1').code === 0);
    expect(tool('games', 'crm_mon', '-1').stdout).toMatch(/OFFLINE: \[ n1/);
  });
});
