import { ConfigurationDraft, parseStatements } from '@holdfast/formats';
import { expect, test } from 'vitest';
import {
  type FenceAction,
  fenceDevices,
  type ListedParameter,
  levelsFor,
  traitsByMetadata,
  traitsByName,
} from '../src/index.ts';

const members = ['n1', 'n2', 'n3'];
const ALL = 'pcmk_host_list="n1 n2 n3"';
/** The parameters of agents whose metadata has been read. Only `fence_listing_bmc` has a `list` action. */
const METADATA: Record<string, ListedParameter[]> = {
  fence_bmc: [{ name: 'port' }, { name: 'plug' }, { name: 'port_as_ip' }],
  fence_listing_bmc: [{ name: 'port' }, { name: 'port_as_ip' }],
  fence_bare: [],
  fence_dummy: [],
  fence_own: [{ name: 'port' }, { name: 'vm', obsoletes: 'guest' }, { name: 'domain', replacedWith: 'vm' }],
};

function read(text: string) {
  const draft = new ConfigurationDraft();
  draft.update(parseStatements(text));
  const configuration = draft.configuration();
  const actionsOf = (agent: string) =>
    agent.includes('listing') ? [{ name: 'list', automatic: false, onTarget: false }] : [];
  const traitsOf = (agent: string) =>
    METADATA[agent] ? traitsByMetadata(agent, actionsOf(agent), METADATA[agent]) : traitsByName(agent);
  return {
    devices: fenceDevices(configuration, { members, traitsOf }),
    levels: configuration.fencingTopology,
  };
}

function targetsOf(text: string, action: FenceAction = 'reboot'): string {
  const query = { ...read(text), attributes: new Map(), action };
  return members.filter((target) => levelsFor({ ...query, target }).length > 0).join(' ');
}

test.each([
  ['x', 'port=n2', 'n2'],
  ['x', 'plug=N2', 'n2'],
  ['x', 'nodename=n2', 'n2'],
  ['x', 'port=n2 pcmk_host_check=none', 'n2'],
  ['x', 'port=n2 pcmk_host_check=status', 'n2'],
  ['x', `port=n2 ${ALL}`, 'n2'],
  ['x', 'port=2 pcmk_host_map="n1:1;n2:2"', 'n2'],
  ['x', 'port=n1 pcmk_host_map="n2:n1"', 'n2'],
  ['x', 'port=vm2 pcmk_host_list=n2', 'n2'],
  ['x', 'plug=vm2 pcmk_host_list="n2 n2.example.com"', 'n2'],
  ['x', 'port=vm2 pcmk_host_list=n2 pcmk_host_check=dynamic-list', 'n2'],
  ['x', 'port=secret:file:/port pcmk_host_map=n2:2', 'n2'],
  ['x', 'pcmk_host_argument=none pcmk_host_list=n2', 'n2'],
  ['x', 'port=vm2', ''],
  ['x', 'port=n2 plug=n3', ''],
  ['x', 'port=n2,n3 pcmk_host_list=n3', ''],
  ['x', 'port=n2 pcmk_host_list=n3', ''],
  ['x', 'port=2 pcmk_host_map=n3:3', ''],
  ['x', `port=vm2 ${ALL}`, ''],
  ['x', `uuid=1234 ${ALL}`, ''],
  ['x', `port=secret:file:/port ${ALL}`, ''],
  ['x', `pcmk_host_argument=none ${ALL}`, ''],
  ['x', 'port=dynamic', 'n1 n2 n3'],
  ['x', 'pcmk_host_map="n1:n1;n2:n2;n3:n2"', 'n1 n2'],
  ['x', 'pcmk_host_map="n1:n2;n2:n1"', 'n1 n2'],
  ['x', `pcmk_reboot_action=status ${ALL}`, ''],
  ['x', `pcmk_off_action=on ${ALL}`, ''],
  ['x', `pcmk_off_action=reboot ${ALL}`, 'n1 n2 n3'],
  ['listing_bmc', `ip=a ${ALL}`, ''],
  ['pve', `nodename=hypervisor ${ALL}`, 'n1 n2 n3'],
  ['mpath', 'key=2 pcmk_host_map="n1:1;n2:2"', 'n2'],
  ['ipmilan', 'ip=a port=623 pcmk_host_map=n2:1', 'n2'],
  ['ipmilan', 'ip=a', ''],
  ['ipmilan', 'ip=a pcmk_host_check=status', ''],
  ['ipmilan', `ip=a ${ALL}`, ''],
  ['ipmilan', 'port_as_ip=1 pcmk_host_map="n1:a;n2:b"', 'n1 n2'],
  ['ipmilan', 'pcmk_host_argument=ip pcmk_host_map="n1:a;n2:b"', 'n1 n2'],
  ['ipmilan', 'pcmk_host_argument=ip ipaddr=b pcmk_host_map="n1:a;n2:b"', 'n2'],
  ['bmc', `ip=a ${ALL}`, ''],
  ['bare', ALL, ''],
  ['dummy', ALL, 'n1 n2 n3'],
  ['heuristics_ping', ALL, ''],
  ['own', 'ip=a', ''],
  ['own', `pcmk_host_argument=vm port=443 ${ALL}`, 'n1 n2 n3'],
  ['own', `pcmk_host_argument=vm vm=n2 ${ALL}`, 'n2'],
  ['own', `pcmk_host_argument=vm guest=n2 ${ALL}`, 'n2'],
  ['own', `pcmk_host_argument=vm domain=n2 ${ALL}`, 'n2'],
])('fence_%s with %s fences "%s", also through a template', (agent, parameters, expected) => {
  const definition = `stonith:fence_${agent} meta provides=power params ${parameters}`;
  expect(targetsOf(`primitive d ${definition}`)).toBe(expected);
  expect(targetsOf(`rsc_template t ${definition}\nprimitive d @t`)).toBe(expected);
});

test.each([
  ['port=n2', 'pattern:n.* d', 'n2'],
  ['port=vm2 pcmk_host_list=n2', 'n2: d n3: d', 'n2'],
  ['port=vm2 pcmk_host_check=none', 'n2: d', 'n2'],
  ['port=vm2 pcmk_host_check=none', 'n2: d n3: d', ''],
  ['port=vm2 pcmk_host_check=none', 'pattern:n.* d', ''],
])('a device with %s in the topology %s fences "%s"', (parameters, topology, expected) => {
  expect(
    targetsOf(
      `primitive d stonith:fence_x meta provides=power params ${parameters}\nfencing_topology ${topology}`,
    ),
  ).toBe(expected);
});

test('a device does not unfence its own node in place of another', () => {
  expect(targetsOf(`primitive d stonith:fence_scsi params nodename=n2 ${ALL}`, 'on')).toBe('n2');
});

test('the target is not passed in a synonym that would override the configured plug', () => {
  const { devices } = read(
    'primitive d stonith:fence_x meta provides=power params plug=vm2 pcmk_host_list=n2',
  );
  expect(devices[0]?.targetArgument).toBe('plug');
});
