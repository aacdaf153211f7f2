import { ConfigurationFacts, resourceValues } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { DUMMY, imported, noteOf } from './imported-pacemaker.ts';

const pair = (name: string, value: string): string =>
  `<nvpair id="${name}" name="${name}" value="${value}"/>`;
const meta = (name: string, value: string): string =>
  `<meta_attributes id="set-${name}">${pair(name, value)}</meta_attributes>`;
const web = (inner: string): string =>
  `<primitive id="web" class="ocf" provider="pacemaker" type="Dummy">${inner}</primitive>`;
const device = (pairs: string, inner = ''): string =>
  `<primitive id="power" class="stonith" type="fence_ipmilan">
<instance_attributes id="p">${pairs}</instance_attributes>${inner}</primitive>`;
const HOSTS = pair('pcmk_host_list', 'n1 n2');
/** Ends the first property set and starts a second one. */
const NEXT_SET = '</cluster_property_set><cluster_property_set id="second" score="10">';
const RULE = '<rule id="r"><date_expression id="d" operation="gt" start="2020-01-01"/></rule>';

describe('cluster options', () => {
  test.each([
    ['stonith-enabled', 'false', /operator confirms/],
    ['stonith-enabled', 'No', /operator confirms/],
    ['fencing-enabled', '0', /operator confirms/],
    ['fencing-enabled', 'OFF', /operator confirms/],
    ['stonith-enabled', 'flase', /not a boolean/],
    ['stonith-enable', 'false', /not a known cluster option/],
    ['no-quorum-policy', 'Ignore', /has no effect: nothing starts without quorum/],
    ['no-quorum-policy', 'freeze', /not recovered/],
    ['no-quorum-policy', 'suicide', /armed watchdog/],
    ['fence-reaction', 'panic', /armed watchdog/],
    ['priority-fencing-delay', '15s', /two voters/],
    ['cluster-name', 'shop', /cluster init --name/],
  ])('%s=%s is reported as changed, in any property set', (name, value, reason) => {
    for (const options of [pair(name, value), `${NEXT_SET}${pair(name, value)}`]) {
      const note = noteOf(imported(DUMMY, { options }), `${name}=${value}`);
      expect(note).toMatch(/^changed/);
      expect(note).toMatch(reason);
    }
  });

  test.each([
    ['stonith-enabled', 'yes'],
    ['startup-fencing', 'true'],
    ['shutdown-lock', 'true'],
    ['no-quorum-policy', 'stop'],
    ['symmetric-cluster', 'false'],
  ])('%s=%s is kept', (name, value) => {
    expect(noteOf(imported(DUMMY, { options: pair(name, value) }), name)).toMatch(/^kept/);
  });

  test('the names of an old schema are judged as the upgrade leaves them', () => {
    const options = pair('stonith_enabled', 'false') + pair('remove-after-stop', 'true');
    const result = imported(DUMMY, { options, schema: 'pacemaker-1.2' });
    expect(noteOf(result, 'stonith_enabled')).toMatch(/^changed: .*operator confirms/);
    expect(noteOf(result, 'remove-after-stop')).toMatch(/^dropped/);
  });

  test('no-quorum-policy differs if it is not set, or if an anonymous clone would keep running', () => {
    expect(noteOf(imported(DUMMY), 'no-quorum-policy')).toMatch(/^changed: was not set/);
    const cloned = imported(`<clone id="c">${DUMMY}</clone>`, { options: pair('no-quorum-policy', 'stop') });
    expect(noteOf(cloned, 'no-quorum-policy')).toMatch(/^changed: .*anonymous clone/);
  });

  test('an option that depends on a rule is reported only if the rule is not evaluated', () => {
    const options = `${NEXT_SET}${RULE}${pair('stonith-timeout', '120s')}${pair('no-quorum-delay', '5s')}`;
    expect(noteOf(imported(DUMMY, { options }), 'stonith-timeout')).toMatch(/^kept/);
    expect(noteOf(imported(DUMMY, { options }), 'no-quorum-delay')).toMatch(/^changed: .*date rule/);
  });

  test('the daemon reads the imported options as they were meant', () => {
    const off = (id: string): string => `<nvpair id="${id}" name="maintenance-mode" value="false"/>`;
    const first = pair('stonith-action', 'OFF') + pair('cluster-name', 'shop');
    const options = `${first}${NEXT_SET}${off('a')}${NEXT_SET.replace('second', 'third')}${off('b')}`;
    const facts = new ConfigurationFacts(imported(DUMMY, { options }).configuration);
    const names = ['maintenance-mode', 'fencing-action', 'cluster-name'];
    expect(names.map((name) => facts.option(name))).toEqual(['true', 'off', 'shop']);
  });
});

describe('fencing', () => {
  test.each([
    ['none is configured', DUMMY],
    ['the only one is disabled', device(HOSTS, meta('target-role', 'Stopped'))],
    ['the only one is dropped', '<primitive id="power" class="stonith" type="external/ipmi"/>'],
  ])('the lack of a fence device is reported if %s', (_, resources) => {
    expect(noteOf(imported(resources), 'fence device')).toMatch(/^changed: .*add a fence device/);
  });

  test.each(['', RULE])('a device with a host list is kept: %s', (rule) => {
    const result = imported(device(rule + HOSTS + pair('pcmk_reboot_timeout', '90s')));
    expect(noteOf(result, 'primitive power')).toBe('kept: unchanged');
    expect(noteOf(result, 'fence device')).toBe('none');
  });

  test.each([
    [pair('ip', '192.0.2.9'), /^changed: .*set pcmk_host_list/],
    [HOSTS + pair('action', 'off'), /^changed: action has no effect/],
    [HOSTS + pair('pcmk_list_retry', '5'), /^changed: pcmk_list_retry has no effect/],
    [HOSTS + pair('pcmk_delay_max', '15'), /^changed: in a tie/],
  ])('a device parameter that behaves differently is reported: %s', (pairs, note) => {
    expect(noteOf(imported(device(pairs)), 'primitive power')).toMatch(note);
  });

  test("sbd's settings are kept only if the watchdog will be armed", () => {
    const sbd = 'SBD_WATCHDOG_TIMEOUT=3\nSBD_WATCHDOG_TIMEOUT=10\nSBD_PACEMAKER=no\n. /etc/sbd.local\n';
    const outcomes = (options: string): string[] =>
      imported(DUMMY, { sbd, options }).notes.flatMap(({ file, outcome }) => (file === 'sbd' ? outcome : []));
    const armed = pair('stonith-watchdog-timeout', '20');
    expect(outcomes(armed)).toEqual(['dropped', 'kept', 'changed', 'dropped']);
    expect(outcomes('')).toEqual(['dropped', 'changed', 'changed', 'dropped']);
  });
});

describe('resources, constraints and alerts', () => {
  const stop = (attribute: string): string =>
    `<operations><op id="o" name="stop" interval="0" ${attribute}/></operations>`;

  test.each([
    [meta('migration-treshold', '3'), /^changed: migration-treshold is not a known meta attribute/],
    [meta('restart-type', 'restart'), /^changed: restart-type=restart has no effect/],
    [stop('on-fail="block"'), /^changed: on-fail=block lasts/],
    [stop('on-fail="fence"'), /^kept: unchanged$/],
  ])('a group member with %s has its own outcome', (inner, note) => {
    const result = imported(`<group id="g">${web(inner)}</group>`);
    expect(noteOf(result, 'primitive web')).toMatch(note);
    expect(noteOf(result, 'group g')).toBe('kept: unchanged');
  });

  test('an invalid object is not also reported as kept', () => {
    const result = imported(web(meta('priority', 'high')));
    expect(noteOf(result, 'primitive web')).toBe('none');
    expect(noteOf(result, 'web')).toMatch(/^changed: fix this/);
  });

  test('defaults are judged pair by pair', () => {
    const defaults = meta('resource-stickyness', '5') + meta('priority', '1');
    const more = `<rsc_defaults>${defaults}</rsc_defaults><op_defaults>${meta('on-fail', 'block')}</op_defaults>`;
    const result = imported(DUMMY, { more });
    expect(noteOf(result, 'resource-stickyness')).toMatch(/^changed: not a known/);
    expect(noteOf(result, 'priority=1')).toBe('kept: unchanged');
    expect(noteOf(result, 'on-fail')).toMatch(/^changed/);
  });

  test('a rule on the node id is reported, because the ids become names', () => {
    const constraints = `<rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY">
<expression id="e" attribute="#id" operation="eq" value="1"/></rule></rsc_location>`;
    expect(noteOf(imported(DUMMY, { constraints }), 'rsc_location l')).toMatch(/^changed: #id/);
  });

  test('an alert is reported, because fewer nodes send it', () => {
    const more = '<alerts><alert id="a" path="/usr/local/bin/notify"/></alerts>';
    expect(noteOf(imported(DUMMY, { more }), 'alert a')).toMatch(/^changed: .*every-member=true/);
  });

  test('a secret of cibsecret is kept, with a reminder of its files', () => {
    const secret = `<instance_attributes id="a">${pair('passwd', 'lrm://')}</instance_attributes>`;
    expect(noteOf(imported(web(secret)), 'primitive web')).toBe(
      "kept: unchanged; keep cibsecret's files for passwd on each node",
    );
  });
});

describe('Corosync', () => {
  const section = (name: string, ...lines: string[]): string => `${name} {\n${lines.join('\n')}\n}`;
  const ring = (number: string, ...lines: string[]): string => section('interface', number, ...lines);
  const node = (id: number, ...lines: string[]): string => section('node', `nodeid: ${id}`, ...lines);
  const member = (address: string): string => section('member', `memberaddr: ${address}`);
  const FIRST = ring('ringnumber: 0', 'bindnetaddr: 192.0.2.0');
  const ONE_RING = section('nodelist', node(1, 'ring0_addr: 192.0.2.1'), node(2, 'ring0_addr: 192.0.2.2'));
  const NUMBERED = '<node id="1" uname="n1"/><node id="2" uname="n2"/>';
  /** Nodes whose ids are the addresses 192.0.2.1 and 192.0.2.2. */
  const AUTOMATIC = '<node id="3221225985" uname="n1"/><node id="3221225986" uname="n2"/>';
  const FIRST_LINKS = [['192.0.2.1'], ['192.0.2.2']];

  test.each([
    ['ringnumber: 1', ONE_RING, NUMBERED],
    ['linknumber: 1', ONE_RING, NUMBERED],
    ['ringnumber: 1', '', AUTOMATIC],
  ])('a ring that only has "%s" and a network is reported for each node', (number, nodelist, nodes) => {
    const totem = section('totem', FIRST, ring(number, 'bindnetaddr: 198.51.100.0'));
    const result = imported(DUMMY, { corosync: `${totem}\n${nodelist}`, nodes });
    expect(result.machines.map(({ links }) => links)).toEqual(FIRST_LINKS);
    expect(noteOf(result, 'totem.interface.ringnumber: 0')).toMatch(/^kept/);
    expect(noteOf(result, `totem.interface.${number}`)).toMatch(/^changed/);
    for (const name of ['n1', 'n2'])
      expect(noteOf(result, `addresses of ${name}`)).toMatch(/^changed: .*ring 1 \(198\.51\.100\.0\)/);
  });

  test('a node that lacks an address keeps its later links out of the wrong position', () => {
    const corosync = section(
      'nodelist',
      node(1, 'ring0_addr: 192.0.2.1', 'ring1_addr: 198.51.100.1', 'ring2_addr: 203.0.113.1'),
      node(2, 'ring0_addr: 192.0.2.2', 'ring2_addr: 203.0.113.2'),
    );
    const result = imported(DUMMY, { corosync });
    expect(result.machines[1]?.links).toEqual(['192.0.2.2']);
    expect(noteOf(result, 'addresses of n1')).toMatch(/^kept/);
    expect(noteOf(result, 'addresses of n2')).toMatch(/^changed: .*ring 1, ring 2 \(203\.0\.113\.2\)/);
  });

  test('member lists of different lengths are not paired', () => {
    const first = ring('ringnumber: 0', member('192.0.2.1'), member('192.0.2.2'));
    const corosync = section('totem', first, ring('ringnumber: 1', member('198.51.100.2')));
    const result = imported(DUMMY, { corosync, nodes: AUTOMATIC });
    expect(result.machines.map(({ links }) => links)).toEqual(FIRST_LINKS);
    expect(noteOf(result, 'totem.interface.member.memberaddr: 192.0.2.2')).toMatch(/^kept/);
    expect(noteOf(result, 'totem.interface.member.memberaddr: 198.51.100.2')).toMatch(/^dropped/);
  });

  test('a node takes the spelling of the CIB, and a node that Corosync lacks is reported', () => {
    const corosync = section('nodelist', node(1, 'name: N1', 'ring0_addr: 192.0.2.1'));
    const result = imported(DUMMY, { corosync });
    expect(result.machines.map(({ name }) => name)).toEqual(['n1']);
    expect(noteOf(result, 'node n1')).toMatch(/^kept/);
    expect(noteOf(result, 'node n2')).toMatch(/^changed/);
  });

  test.each([
    ['two_node: 0', /^changed: one of two nodes continues/],
    ['', /^changed: was not set; one of two nodes continues/],
    ['two_node: maybe', /^dropped/],
  ])('two nodes with "%s" behave differently', (line, note) => {
    const corosync = `${ONE_RING}\n${section('quorum', line)}`;
    expect(noteOf(imported(DUMMY, { corosync }), 'quorum.two_node')).toMatch(note);
  });
});

describe('fencing levels', () => {
  const devices = ['fence_ipmilan', 'fence_apc', 'external/ipmi']
    .map((type, at) => `<primitive id="d${at}" class="stonith" type="${type}"/>`)
    .join('');
  const levels = (...rows: readonly (readonly [index: number, devices: string])[]) => {
    const elements = rows.map(
      ([index, ids]) => `<fencing-level id="l${index}" target="n1" index="${index}" devices="${ids}"/>`,
    );
    return imported(devices, { more: `<fencing-topology>\n${elements.join('\n')}</fencing-topology>` });
  };

  test('each get their own outcome when a device is dropped', () => {
    const result = levels([1, 'd0'], [2, 'd1,d2'], [3, 'd2']);
    expect(noteOf(result, 'fencing-level l1')).toBe('kept: unchanged');
    expect(noteOf(result, 'fencing-level l2')).toMatch(
      /^changed: .*d1 alone now counts as successful fencing/,
    );
    expect(noteOf(result, 'fencing-level l3')).toMatch(/^dropped/);
  });
});

describe('fence_scsi', () => {
  const scsi = (pairs: string) =>
    device(pairs).replace('fence_ipmilan', 'fence_scsi').replace('power', 'disk');
  const corosync = `totem {\ncluster_name: shop\n}\nnodelist {\n${['n2', 'n1', 'n3']
    .map((name, at) => `node {\nname: ${name}\nring0_addr: 10.0.0.${at + 1}\n}\n`)
    .join('')}}`;
  const mapOf = (pairs: string) =>
    resourceValues(imported(scsi(pairs), { corosync }).configuration, 'params')('disk', 'pcmk_host_map');

  test('keeps the keys of the nodes that it may fence', () => {
    expect(mapOf(HOSTS)).toBe('n2:fb540000;n1:fb540001');
    expect(mapOf(pair('pcmk_host_map', 'n3:3'))).toBe('n3:fb540002');
    expect(mapOf(pair('devices', '/dev/sdb'))).toBe('n2:fb540000;n1:fb540001;n3:fb540002');
  });

  test('is left alone if it names its keys', () => {
    expect(mapOf(HOSTS + pair('key', '1'))).toBeUndefined();
    expect(mapOf(pair('pcmk_host_argument', 'key') + pair('pcmk_host_map', 'n1:1'))).toBe('n1:1');
  });

  test('is reported if its keys cannot be derived', () => {
    expect(noteOf(imported(scsi(HOSTS)), 'primitive disk')).toMatch(/^changed: .*keys would change/);
  });

  test('is reported as the only device of a pair', () => {
    const keys = scsi(pair('pcmk_host_argument', 'key') + pair('pcmk_host_map', 'n1:1;n2:2'));
    expect(noteOf(imported(keys), 'primitive disk')).toMatch(/^changed: .*two nodes do not fail over/);
    expect(noteOf(imported(keys, { corosync }), 'primitive disk')).toMatch(/^kept/);
    const power = device(HOSTS).replaceAll('id="p', 'id="other-p');
    expect(noteOf(imported(keys + power), 'primitive disk')).toMatch(/^kept/);
  });
});

test("Pacemaker's environment file is reported without its values", () => {
  const environment =
    '# comment\nPCMK_debug=yes\nexport https_proxy="http://ann:opensesame@proxy"\nVALGRIND_OPTS=x';
  const result = imported(DUMMY, { environment });
  expect(noteOf(result, 'https_proxy')).toMatch(/^changed: .*agentEnvironment/);
  expect(noteOf(result, 'PCMK_debug')).toMatch(/^dropped/);
  expect(noteOf(result, 'VALGRIND_OPTS')).toMatch(/^dropped/);
  expect(JSON.stringify(result)).not.toContain('opensesame');
});
