import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { ConfigurationFacts, validateConfiguration, withdrawnAvailability } from '../../src/index.ts';

const META = 'meta guarantee=availability';
const VIP = `primitive vip ocf:holdfast:vip params ip=10.0.0.5 ${META}`;
const BOTH = `${VIP}\nprimitive db Dummy`;
const CLONE = `primitive a Dummy\nclone c a ${META}`;

const problems = (text: string, level: 'errors' | 'warnings' = 'errors') =>
  validateConfiguration(readConfiguration(text))
    [level].map(({ problem }) => problem)
    .join('\n');
const factsOf = (text: string) => new ConfigurationFacts(readConfiguration(text));

test.each([
  ...[
    ['ocf:heartbeat:Filesystem', 'storage'],
    ['ocf:heartbeat:LVM-activate', 'storage'],
    ['ocf:linbit:drbd', 'storage'],
    ['ocf:holdfast:data-directory', 'storage'],
    ['systemd:srv-www.mount', 'storage'],
    ['ocf:holdfast:postgres', 'database'],
    ['systemd:postgresql@15-main', 'database'],
    ['systemd:redis-server.service', 'database'],
    ['lsb:mysql', 'database'],
    ['service:mongod', 'database'],
    ['ocf:heartbeat:VirtualDomain', 'virtual machine'],
    ['stonith:fence_ipmilan', 'fence device'],
  ].map(([agent, cause]) => [`primitive a ${agent} ${META}`, cause]),
  [`rsc_template t ocf:heartbeat:ZFS\nprimitive a @t ${META}`, 'storage'],
  [`primitive a Dummy\nprimitive fs Filesystem\ngroup g a fs ${META}`, 'fs is a filesystem'],
  [`bundle a docker image=web ${META}`, 'bundle'],
  [`${CLONE} promotable=true`, 'promotable'],
  [`${CLONE} globally-unique=true`, 'counted'],
  [`${CLONE} clone-max=1`, 'counted'],
  [`${CLONE} notify=true`, 'notify=true'],
  [`${CLONE}\nrsc_defaults notify=true`, 'notify=true'],
  [`${CLONE} meta rule date gt 2090-01-01 promotable=true`, 'promotable'],
  [`primitive a Dummy ${META} op monitor interval=5s on-fail=fence`, 'on-fail=fence'],
  [`primitive a Dummy ${META}\nprimitive b Dummy\ngroup g a b`, 'but b does not'],
  [`primitive a Dummy\nprimitive b Dummy meta guarantee=exclusivity\ngroup g a b ${META}`, 'but b does not'],
  ['primitive a Dummy\nrsc_defaults guarantee=availability', 'cannot be a default'],
  ['primitive a Dummy meta rule date gt 2020-01-01 guarantee=availability', 'rule or reference'],
  [
    'primitive b Dummy meta $id=m guarantee=availability\nprimitive a Dummy meta $id-ref=m',
    'rule or reference',
  ],
])('refuses %j, and keeps the resource exclusive if it is stored', (text = '', cause = '') => {
  expect(problems(text)).toContain(cause);
  expect(factsOf(text).prefersAvailability('a')).toBe(false);
});

test.each([
  ['colocation x inf: vip db', 'tied to db'],
  ['colocation x -inf: db vip', 'tied to db'],
  [`primitive c Dummy ${META}\ncolocation x -inf: c vip`, 'off the last node'],
  ['order x Mandatory: db vip', 'tied to db'],
  ['order x vip db', 'tied to db'],
  ['order x Serialize: vip db', 'tied to db'],
  ['primitive c Dummy\norder x Mandatory: ( c db ) vip', 'tied to c'],
  ['primitive c Dummy\ncolocation x inf: db c vip', 'tied to db'],
  ['tag t db\ncolocation x inf: vip t', 'tied to db'],
  ['group g db\ngroup h vip\ncolocation x inf: g h', 'tied to db'],
  ['rsc_template t Dummy\nprimitive c @t\norder x Mandatory: t vip', 'tied to c'],
  ['rsc_ticket x site: vip', 'ticket'],
  ['op_defaults on-fail=fence', 'cannot be a default'],
])('refuses %j beside a resource that prefers availability', (text, cause) => {
  expect(problems(`${BOTH}\n${text}`)).toContain(cause);
});

test.each([
  `${BOTH}\ncolocation x 100: vip db\norder y Optional: db vip\norder z 0: db vip`,
  `${BOTH}\nlocation x vip -inf: n1\nrsc_ticket y site: db`,
  `${VIP}\nprimitive a systemd:nginx\nclone c a ${META}\ncolocation x inf: vip c`,
  `rsc_template t ocf:heartbeat:mysql-proxy ${META}\nprimitive a @t\n${VIP}\ngroup g a vip`,
  `${VIP}\nrsc_defaults guarantee=exclusivity`,
])('accepts %j', (text) => {
  expect(problems(text)).toBe('');
  expect(factsOf(text).prefersAvailability('vip')).toBe(true);
});

test('warns about missing fencing only for exclusive resources, and names the ways out', () => {
  expect(problems(VIP, 'warnings')).not.toContain('fence');
  expect(problems(BOTH, 'warnings')).toMatch(
    /configured: db will not be recovered.*guarantee=availability.*fence device.*watchdogs.*witness or S3/,
  );
});

test.each([
  'property stonith-enabled=false',
  'property no-quorum-policy=ignore',
  'rsc_defaults requires=nothing',
])('%s causes a new warning that points to the attribute', (setting) => {
  const before = problems('primitive a Dummy', 'warnings').split('\n');
  const after = problems(`primitive a Dummy\n${setting}`, 'warnings').split('\n');
  expect(after.filter((each) => !before.includes(each)).join()).toContain('guarantee=availability');
});

test.each([
  ['primitive vip ocf:holdfast:vip params ip=10.0.0.6', 'vip'],
  ['primitive renamed ocf:heartbeat:IPaddr2 params ip=10.0.0.5', 'vip'],
  [VIP.replace('vip', 'renamed'), undefined],
  ['primitive other ocf:holdfast:vip params ip=10.0.0.6', undefined],
])('a change to %j withdraws the availability of %s', (after, id) => {
  expect(withdrawnAvailability(factsOf(VIP), factsOf(after))).toBe(id);
});

test('an address that leaves a set with guarantee=availability is recognized as an exclusive virtual IP', () => {
  const set = (addresses: string) =>
    `primitive set ocf:holdfast:addresses params nic=eth0 addresses="${addresses}" meta guarantee=availability`;
  const before = factsOf(set('192.0.2.1/24; 192.0.2.2/24'));
  const withVip = (ip: string) =>
    factsOf(`${set('192.0.2.1/24')}\nprimitive one ocf:holdfast:vip params ip=${ip}`);
  expect(withdrawnAvailability(before, withVip('192.0.2.2'))).toBe('set');
  expect(withdrawnAvailability(before, withVip('192.0.2.3'))).toBeUndefined();
});
