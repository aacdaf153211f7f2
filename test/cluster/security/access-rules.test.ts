// @module-tag system

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';

const CONFIGURATION = `
primitive web ocf:heartbeat:Dummy params fake=secret meta target-role=Stopped
primitive db ocf:holdfast:service params command="exec sleep 1000" meta target-role=Stopped
role reader read xpath:"/cib" deny xpath:"//nvpair[@name='fake']"
role web-switch write xpath:"//primitive[@id='web']/meta_attributes"
role admin write xpath:"/cib"
acl_target games reader
acl_target man reader web-switch
role db-only read ref:db read xpath:"//lrm_resource[@id='db']"
role no-web deny ref:web
acl_target lp admin
acl_target mail db-only
acl_target uucp reader no-web
property enable-acl=true
`;

/** The tests use real system users, all of which may connect to the control socket. */
describe.runIf(CAN_RUN_AS_UNIT)('access rules', () => {
  const daemon = new UnitDaemon();
  const as = (user: string, ...args: string[]) => daemon.holdfast(args, { user });

  beforeAll(async () => {
    await daemon.initCluster();
    const made = daemon.holdfast(['configure', 'load', 'update', '-'], { input: CONFIGURATION });
    expect(made).toMatchObject({ code: 0 });
  });
  afterAll(() => daemon.destroy());

  test('apply to the user that the kernel reports for the socket, whatever the client claims', () => {
    const curl = ['curl', '-s', '--unix-socket', daemon.socket, 'http://x/v1/configuration'];
    expect(daemon.run(curl, { user: 'games' }).stdout).toContain('"web"');
    expect(daemon.run(curl, { user: 'games' }).stdout).not.toContain('secret');
    expect(daemon.run(curl, { user: 'news' }).stdout).toContain('ACCESS_DENIED');
    expect(daemon.run(curl).stdout).toContain('secret');
  });

  test('are rejected if their XPath cannot be parsed', () => {
    const made = daemon.holdfast(['configure', 'role', 'broken', 'deny', 'xpath://nvpair[@name=']);
    expect(made.stderr + made.stdout).toContain('invalid XPath in ACL rule');
    expect(made.code).not.toBe(0);
  });

  test('restrict what a user can read', () => {
    expect(as('games', 'status')).toMatchObject({ code: 0 });
    expect(as('games', 'configure', 'show').stdout).toMatch(/primitive web(?!.*secret)/s);
    for (const args of [['status'], ['configure', 'show']]) expect(as('news', ...args).code).toBe(77);
    // The audit log shows every changed value, including those that the user may not read.
    expect(daemon.holdfast(['audit']).stdout).toContain('fake: secret');
    expect(as('games', 'audit')).toMatchObject({ code: 77, stdout: '' });
    // The history and the configuration versions also contain such values.
    expect(daemon.holdfast(['configure', 'versions']).stdout).toContain('fake: secret');
    for (const args of [
      ['history'],
      ['history', 'show', 'v1'],
      ['configure', 'versions'],
      ['configure', 'diff', '0'],
    ])
      expect({ args, ...as('games', ...args) }).toMatchObject({ args, code: 77, stdout: '' });
  });

  test("give a read-only user a filtered view in Pacemaker's tools", () => {
    const tool = (user: string, line: string) => as(user, 'tool', ...line.split(' '));
    for (const [args, expected] of [
      [['crm', 'status'], /Online: \[ n1 \].*web/s],
      [['pcs', 'status'], /Online: \[ n1 \].*web/s],
      [['pcs', 'resource', 'failcount', 'show'], /No failcounts/],
      [['tool', 'crm_mon', '--as-xml', '--inactive'], /<resource id="web"/],
      [['tool', 'cibadmin', '-Q'], /<primitive id="web".*<node_state/s],
      [['tool', 'crm_resource', '-r', 'db', '-g', 'command'], /exec sleep \*{6}/],
      [['tool', 'crm_attribute', '-G', '-n', 'enable-acl'], /value=true/],
    ] as const) {
      const { code, stdout, stderr } = as('games', ...args);
      expect({ args, code, stderr }).toEqual({ args, code: 0, stderr: '' });
      expect(stdout).toMatch(expected);
      expect(stdout).not.toMatch(/secret|digest=/);
    }
    expect(tool('games', 'crm_resource -r web -g fake').stdout).not.toContain('secret');
    expect(tool('games', 'crm_resource -r web --meta -p priority -v 1').code).toBe(4);
    const { stdout } = tool('uucp', 'crm_mon -1 --inactive --operations');
    expect(stdout).toContain('db');
    expect(stdout).not.toContain('web');
    // Without the node states, every resource would appear to be stopped.
    expect(tool('mail', 'crm_mon -1')).toMatchObject({ code: 4, stdout: '' });
    expect(tool('mail', 'crm_resource --locate -r db').code).toBe(4);
    expect(tool('mail', 'attrd_updater -n colour -U red').code).toBe(4);
    expect(tool('news', 'cibadmin -Q')).toMatchObject({ code: 77, stdout: '' });
  });

  test('restrict what a user can change', () => {
    const { stdout: before } = daemon.holdfast(['configure', 'show']);
    for (const user of ['games', 'news'])
      for (const args of [
        ['configure', 'property', 'no-quorum-policy=freeze'],
        ['resource', 'start', 'web'],
        ['node', 'standby', 'n1'],
        ['resource', 'cleanup'],
        ['cluster', 'token'],
        ['node', 'fence', 'n1'],
      ])
        expect({ user, args, code: as(user, ...args).code }).toEqual({ user, args, code: 77 });
    expect(daemon.holdfast(['configure', 'show']).stdout).toBe(before);
    expect(as('man', 'resource', 'start', 'db').code).toBe(77);
    expect(as('man', 'resource', 'start', 'web')).toMatchObject({ code: 0 });
    const after = daemon.holdfast(['configure', 'show', 'web']).stdout;
    expect(after).toMatch(/fake=/);
    expect(after).not.toMatch(/target-role=Stopped/);
    expect(as('lp', 'node', 'standby', 'n1')).toMatchObject({ code: 0 });
    expect(as('lp', 'cluster', 'token').code).toBe(0);
  });
});
