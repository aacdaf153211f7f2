import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { formatImportNotes } from '@holdfast/importers';
import { describe, expect, test } from 'vitest';
import { DUMMY, imported, noteOf } from './imported-pacemaker.ts';

const NODES = `nodelist {
  node {
    ring0_addr: 10.0.0.1
    ring1_addr: 10.0.1.1
    name: n1
    nodeid: 1
  }
  node {
    ring0_addr: node-two
    ring1_addr: 10.0.1.2
    nodeid: 2
  }
}`;

describe('a modern cluster', () => {
  test('each node gets its links, silence tolerance and watchdog', () => {
    const result = imported(DUMMY, {
      corosync: `totem {\n version: 2\n transport: knet\n token: 5000\n}\n${NODES}\nquorum {\n two_node: 1\n}`,
      sbd: 'SBD_WATCHDOG_DEV="/dev/watchdog1" # the one on the board\nSBD_DEVICE=""\nSBD_WATCHDOG_TIMEOUT=10',
      hosts: { 'node-two': '10.0.0.2' },
    });
    const timing = { silenceToleranceMs: 11_000, watchdog: '/dev/watchdog1' };
    expect(result.machines).toEqual([
      { name: 'n1', links: ['10.0.0.1', '10.0.1.1'], ...timing },
      { name: 'n2', links: ['10.0.0.2', '10.0.1.2'], ...timing },
    ]);
    expect(noteOf(result, 'quorum.two_node')).toMatch(/^changed: .*fencing confirmation for the other/);
    expect(result.notes.find(({ subject }) => subject.startsWith('quorum.two_node'))?.line).toBe(20);
  });

  // Except for the capped sum, these are the `runtime.config.totem` values of Corosync 3.1.7.
  test.each([
    [2, '', 'changed', { silenceToleranceMs: 3000 + 3600 }],
    [3, '', 'changed', { silenceToleranceMs: 3650 + 4380 }],
    [2, 'token: 0\nconsensus: 0', 'changed', { silenceToleranceMs: 3000 + 3600 }],
    [4, 'token: 1000', 'kept', { silenceToleranceMs: 2300 + 2760 }],
    [3, 'token: 5000\nconsensus: 2000', 'kept', { silenceToleranceMs: 5650 + 2000 }],
    [2, 'token: 300000', 'changed', { silenceToleranceMs: 600_000 }],
    [
      3,
      'token: 333\ntoken_coefficient: 0',
      'kept',
      { silenceToleranceMs: 333 + 399, detectionTimeoutMs: 333, heartbeatIntervalMs: 66 },
    ],
  ])('%i nodes with %j tolerate token plus consensus', (count, totem, outcome, settings) => {
    const nodes = Array.from(
      { length: count },
      (_, at) => `node {\nring0_addr: 10.0.0.${at + 1}\nname: n${at + 1}\n}`,
    );
    const result = imported(DUMMY, { corosync: `totem {\n${totem}\n}\nnodelist {\n${nodes.join('\n')}\n}` });
    expect(result.machines[0]).toEqual({ name: 'n1', links: ['10.0.0.1'], ...settings });
    expect(noteOf(result, 'totem.token')).toMatch(
      new RegExp(`^${outcome}: .*silenceToleranceMs is ${settings.silenceToleranceMs}`),
    );
  });

  test('the imported configuration is always in maintenance mode', () => {
    for (const options of ['', '<nvpair id="m" name="maintenance-mode" value="false"/>'])
      expect(printConfiguration(imported(DUMMY, { options }).configuration)).toContain(
        'maintenance-mode=true',
      );
  });

  test('the printed configuration round-trips through loading', () => {
    const { configuration } = imported(
      `<group id="g">${DUMMY}<primitive id="db" class="systemd" type="postgresql"/></group>`,
      { constraints: '<rsc_location id="l" rsc="g" node="n1" score="100"/>' },
    );
    const text = printConfiguration(configuration);
    expect(printConfiguration(readConfiguration(text))).toBe(text);
    expect(text).toContain('location l g 100: n1');
  });

  test('passwords appear in the configuration but not in the import report', () => {
    const device = `<primitive id="power" class="stonith" type="fence_ipmilan"><instance_attributes id="a">
<nvpair id="b" name="password" value="hunter2"/></instance_attributes></primitive>`;
    const result = imported(device, {
      options: '<nvpair id="x" name="my_password" value="hunter2"/>',
      corosync: `totem {\n key: hunter2\n}\n${NODES}`,
    });
    expect(printConfiguration(result.configuration)).toContain('hunter2');
    expect(formatImportNotes(result.notes).join('\n')).not.toContain('hunter2');
  });
});

describe('legacy and unusual files', () => {
  test('multicast without a nodelist derives the addresses from the node ids', () => {
    const corosync = `totem {
  version: 2
  clear_node_high_bit: yes
  interface {
    ringnumber: 0
    bindnetaddr: 192.168.7.0
    mcastaddr: 226.94.1.1
  }
}
service {
  name: pacemaker
  ver: 0
}`;
    const nodes = '<node id="1084753665" uname="old1" type="normal"/><node id="7" uname="old2"/>';
    const result = imported(DUMMY, { corosync, nodes, schema: 'pacemaker-1.2' });
    expect(result.machines).toMatchObject([{ name: 'old1', links: ['192.168.7.1'] }, { name: 'old2' }]);
    expect(result.machines[1]?.links).toBeUndefined();
    expect(noteOf(result, 'addresses of old2')).toMatch(/--address IP/);
    expect(noteOf(result, 'service.name')).toMatch(/^dropped/);
  });

  test('reads member sections inside interfaces, as Corosync 1 used for udpu', () => {
    const ring = (at: number): string => `interface {
 ringnumber: ${at}
 member {
  memberaddr: 10.0.${at}.1
 }
 member {
  memberaddr: 10.0.${at}.2
 }
}`;
    const corosync = `totem {\n${ring(1)}\n${ring(0)}\n}`;
    const nodes = '<node id="167772161" uname="a"/><node id="167772162" uname="b"/>';
    expect(imported(DUMMY, { corosync, nodes }).machines).toMatchObject([
      { name: 'a', links: ['10.0.0.1', '10.0.1.1'] },
      { name: 'b', links: ['10.0.0.2', '10.0.1.2'] },
    ]);
  });

  test('an unresolvable host name is kept for the administrator to replace', () => {
    const result = imported(DUMMY, { corosync: NODES });
    expect(result.machines[1]?.links).toEqual(['node-two', '10.0.1.2']);
    expect(noteOf(result, 'addresses of n2')).toMatch(/cannot resolve node-two/);
  });

  test('converts legacy options to defaults and drops the unused ones', () => {
    const result = imported(DUMMY, {
      schema: 'pacemaker-1.2',
      options: `<nvpair id="a" name="default-resource-stickiness" value="100"/>
<nvpair id="b" name="no-quorum-policy" value="ignore"/><nvpair id="c" name="dc-version" value="1.1"/>`,
    });
    expect(printConfiguration(result.configuration)).toMatch(/rsc_defaults .*resource-stickiness=100/s);
    expect(printConfiguration(result.configuration)).not.toContain('dc-version');
    expect(noteOf(result, 'default-resource-stickiness')).toBe(
      'changed: converted to resource-stickiness in rsc_defaults',
    );
    expect(noteOf(result, 'no-quorum-policy')).toMatch(/^changed/);
  });

  test('gives two monitors with the same interval different intervals, so that their results can be distinguished', () => {
    const result = imported(`<primitive id="db" class="ocf" provider="heartbeat" type="pgsql"><operations>
<op id="a" name="monitor" interval="10s" role="Master"/><op id="b" name="monitor" interval="10s" role="Slave"/>
</operations></primitive>`);
    expect(printConfiguration(result.configuration)).toMatch(/interval=10s.*interval=11s/s);
    expect(noteOf(result, 'primitive db')).toMatch(/^changed: the interval of a duplicate monitor/);
  });

  test('drops a constraint on a missing resource and imports the rest', () => {
    const result = imported(DUMMY, {
      schema: 'pacemaker-1.2',
      constraints: `<rsc_colocation id="old" rsc="gone" with-rsc="web" score="INFINITY"/>
<rsc_order id="all"><resource_set id="s"><resource_ref id="web"/><resource_ref id="lost"/></resource_set></rsc_order>
<rsc_location id="here" rsc="web" node="n1" score="10"/>`,
    });
    expect(result.configuration.constraints.map(({ id }) => id)).toEqual(['here']);
    expect(noteOf(result, 'rsc_colocation old')).toMatch(/^dropped: refers to unknown resource gone/);
    expect(noteOf(result, 'rsc_order all')).toMatch(/^dropped: refers to unknown resource lost/);
  });

  test.each([
    ['totem {\n version: 2\n', 'missing "}" for the totem section', 1],
    ['totem {\n}\n}\n', 'no section is open', 3],
    ['<cib>\n</cib>\n', 'not a corosync.conf', 1],
  ])('rejects a corosync.conf with unbalanced braces and reports the line', (corosync, problem, line) => {
    expect(() => imported(DUMMY, { corosync })).toThrow(
      expect.objectContaining({ position: { source: 'corosync.conf', line, column: 1 } }),
    );
    expect(() => imported(DUMMY, { corosync })).toThrow(problem);
  });

  test('rejects a corosync.conf whose sections are nested very deeply', () => {
    const corosync = 'totem {\n'.repeat(100_000) + '}\n'.repeat(100_000);
    expect(() => imported(DUMMY, { corosync })).toThrow(/nested more than 32 deep.*line 33/);
  });
});

describe('features without a Holdfast equivalent', () => {
  test('drops remote nodes, guest nodes and bundles', () => {
    const result = imported(
      `<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
<primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain"><meta_attributes id="m">
<nvpair id="r" name="remote-node" value="guest1"/><nvpair id="s" name="migration-threshold" value="3"/>
</meta_attributes></primitive>
<bundle id="box"><podman image="i"/><network control-port="3121"/>${DUMMY}</bundle>`,
      {
        nodes: '<node id="1" uname="n1"/><node id="far" uname="far" type="remote"/>',
        constraints: `<rsc_location id="on-guest" rsc="vm" node="guest1" score="1"/>
<rsc_order id="after" first="far" then="vm"/>`,
      },
    );
    const text = printConfiguration(result.configuration);
    expect(text).not.toMatch(/remote|box|web|after/);
    expect(text).toContain('migration-threshold=3');
    expect(noteOf(result, 'primitive far')).toMatch(/^dropped: .*--no-vote/);
    expect(noteOf(result, 'primitive vm')).toMatch(/^changed: guest1 is no longer a guest node/);
    expect(noteOf(result, 'bundle box')).toMatch(/^dropped/);
    expect(noteOf(result, 'rsc_order after')).toBe('dropped: everything that it refers to was dropped');
    expect(noteOf(result, 'rsc_location on-guest')).toMatch(/^changed: has no effect until guest1/);
  });

  test('keeps ticket constraints, so that no two sites run the same resource', () => {
    const result = imported(DUMMY, {
      constraints: '<rsc_ticket id="t" rsc="web" ticket="A" loss-policy="stop"/>',
      booth: 'site="10.0.0.1"\nticket="A"\n  expire = 600\n',
    });
    expect(printConfiguration(result.configuration)).toContain('rsc_ticket t A:');
    expect(noteOf(result, 'rsc_ticket t')).toMatch(
      /when maintenance mode is turned off, web loses it.*ticket grant A/,
    );
  });

  test('keeps booth and its address, but not a grant that may be out of date', () => {
    const booth = `<group id="g-booth">
      <primitive id="booth-ip" class="ocf" provider="heartbeat" type="IPaddr2"/>
      <primitive id="boothd" class="ocf" provider="pacemaker" type="booth-site"/></group>`;
    const result = imported(`${DUMMY}${booth}`, {
      constraints: '<rsc_ticket id="t" rsc="web" ticket="A" loss-policy="fence"/>',
      status: '<tickets><ticket_state id="A" granted="true" standby="true" owner="7" term="2"/></tickets>',
      booth: 'site="10.0.0.1"\nticket="A"\nticket="B"\n  mode = "Manual"\n',
    });
    expect(printConfiguration(result.configuration)).toContain('group g-booth booth-ip boothd');
    expect(noteOf(result, 'primitive boothd')).toMatch(/restart it through Holdfast/);
    expect(noteOf(result, 'rsc_ticket t')).toMatch(/its node is fenced. booth grants it again/);
    expect(noteOf(result, 'ticket_state')).toMatch(/^dropped.*it is granted.*holdfast ticket standby A/);
    expect(noteOf(result, 'ticket = ')).toMatch(/^kept/);
    expect(noteOf(result, 'mode = ')).toMatch(/^dropped.*holdfast ticket grant/);
  });
});
