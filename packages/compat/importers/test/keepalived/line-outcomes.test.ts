import { printConfiguration } from '@holdfast/formats';
import { importKeepalived } from '@holdfast/importers';
import { expect, test } from 'vitest';
import { canonicalIp } from '../../src/keepalived/virtual-address.ts';

/** Imports one file per host. ` | ` separates lines, and the line that ends with `!` is the one under test. */
function imported(...texts: string[]): { outcome: string | undefined; text: string } {
  const { configuration, notes } = importKeepalived(
    texts.map((text, at) => ({
      name: `n${at + 1}`,
      main: { name: `n${at + 1}`, text: text.replaceAll(' | ', '\n') },
    })),
  );
  const marked = (texts[0] ?? '').split(' | ').findIndex((line) => line.endsWith('!')) + 1;
  const note = notes.findLast(({ file, line }) => file === 'n1' && line === marked);
  return { outcome: note?.outcome, text: printConfiguration(configuration).replace(/ \\\n\s*/g, ' ') };
}

const instance = (lines: string, name = 'V', ip = '10.0.0.1') =>
  `vrrp_instance ${name} { | interface eth0 | virtual_ipaddress { | ${ip} | } | ${lines} | }`;
const tracked = (lines: string) => `vrrp_script c { | ${lines} | } | ${instance('track_script { | c | }')}`;

test.each([
  ['virtual_ipaddress', '10.0.0.2/24 dev eth1 label eth1:1', 'kept', '10.0.0.2/24 dev eth1 label eth1:1"'],
  ['virtual_ipaddress', '10.0.0.2/24 label web', 'changed', '10.0.0.2/24 dev eth0"'],
  ['virtual_ipaddress', '10.0.0.2/24 home', 'changed', '10.0.0.2/24 dev eth0"'],
  ['virtual_ipaddress', '10.0.0.2/24 10.0.0.3/24', 'changed', '10.0.0.2/24 dev eth0"'],
  ['virtual_ipaddress', '10.0.0.2/33', 'dropped', 'primitive V ocf'],
  ['virtual_ipaddress', 'fd00::1', 'dropped', 'primitive V ocf'],
  ['virtual_ipaddress_excluded', '10.0.0.1', 'dropped', 'primitive V ocf'],
  ['virtual_routes', 'default via 10.0.0.9 metric 5', 'kept', '"0.0.0.0/0 via 10.0.0.9 metric 5"'],
  [
    'virtual_routes',
    'src 10.0.0.1 10.1.0.0/16 gw 10.0.0.9',
    'kept',
    '"10.1.0.0/16 src 10.0.0.1 via 10.0.0.9"',
  ],
  ['virtual_routes', 'inet6 default dev eth0', 'changed', '"::/0 dev eth0"'],
  ['virtual_routes', '10.1.0.0/16 via 10.0.0.9 advmss 1200', 'changed', 'advmss 1200"'],
  ['virtual_routes', '10.1.0.0/16 via 10.0.0.9 protocol bird', 'changed', 'via 10.0.0.9"'],
  ['virtual_routes', '10.1.0.0/16 via 10.0.0.9 quickly', 'dropped', 'primitive V ocf'],
  ['virtual_routes', '10.1.0.0/16 via', 'dropped', 'primitive V ocf'],
  ['virtual_routes', '10.1.0.0/16 via 10.0.0.999', 'dropped', 'primitive V ocf'],
  ['virtual_routes', '10.1.0.1/16 dev eth0', 'dropped', 'primitive V ocf'],
  ['virtual_routes', '10.1.0.0/16 dev "eth0; default"', 'dropped', 'primitive V ocf'],
  ['virtual_rules', 'from 10.0.0.1 lookup 7', 'changed', '"from 10.0.0.1 table 7 preference 16384"'],
  ['virtual_rules', '10.0.0.1 table 7', 'dropped', 'primitive V ocf'],
  ['track_interface', 'eth1 weight', 'changed', 'interface eth1"'],
  ['track_script', 'undefined', 'dropped', 'track="interface eth0"'],
])('in %s, "%s" is %s', (list, line, outcome, fragment) => {
  const result = imported(instance(`${list} { | ${line} ! | }`));
  expect(result).toEqual({ outcome, text: expect.stringContaining(fragment) });
});

test.each([
  ['changed', instance('priority 120 high !')],
  ['changed', instance('priority 300 !')],
  ['changed', instance('nopreempt off !')],
  ['changed', instance('notify /bin/a root root more !')],
  ['changed', instance("notify '/bin/a !")],
  ['dropped', instance('notify "/bin/a \'b" !')],
  ['dropped', instance('notify /bin/a | notify /bin/b !')],
  ['dropped', instance('priority 120 ! | priority 130')],
  ['dropped', instance('virtual_routes 10.1.0.0/16 dev eth0 !')],
  ['dropped', `include conf.d/*.conf ! | ${instance('')}`],
  ['changed', tracked('script /bin/a unquoted !')],
  ['changed', tracked('script /bin/a | interval 2s !')],
  ['changed', tracked('script /bin/a | init_fail !')],
  ['dropped', tracked('script /bin/a | retries 3 !')],
  ['dropped', `static_routes { ! | default via 10.0.0.9 | } | ${instance('')}`],
])('the marked line is %s: %s', (outcome, text) => {
  expect(imported(text).outcome).toBe(outcome);
});

test('a script with a weight is not run for a member of a sync group, as in keepalived', () => {
  const { outcome, text } = imported(
    `vrrp_sync_group G { | group { | V | } | } | ${tracked('script /bin/a | weight 5').replace('| c |', '| c ! |')}`,
  );
  expect(outcome).toBe('dropped');
  expect(text).not.toContain('/bin/a');
});

test('equal priorities are reported, because VRRP breaks the tie by address', () => {
  expect(imported(instance('priority 90 !'), instance('priority 90')).outcome).toBe('changed');
});

test('nopreempt becomes stickiness only if no other node could preempt', () => {
  const first = instance('priority 150 | nopreempt ! | track_interface { | eth1 weight -60 | }');
  expect(imported(first, instance('nopreempt'))).toEqual({
    outcome: 'kept',
    text: expect.stringContaining('resource-stickiness=INFINITY'),
  });
  expect(imported(first, instance(''))).toEqual({
    outcome: 'changed',
    text: expect.stringMatching(/resource-stickiness=0.*#uname eq n1 nopreempt=true/s),
  });
});

test('each node runs the misc_path of its own file', () => {
  const pool = (path: string) =>
    `virtual_server 10.0.0.1 80 { | real_server 10.0.0.2 80 { | MISC_CHECK { | misc_path ${path} | } | } | }`;
  expect(imported(pool('/bin/a'), pool('/bin/b')).text).toMatch(
    /params rule #uname eq n2 check_ask=.* -- \/bin\/b" params ip=.* -- \/bin\/a"/,
  );
});

test('spellings of an IPv6 address compare equal', () => {
  const written = ['FD00:0:0:0:0:0:0:01', '::1', 'fd00::', '1:0:0:2:0:0:0:3', '1:0:2:3:4:5:6:7'];
  expect(written.map(canonicalIp)).toEqual(['fd00::1', '::1', 'fd00::', '1:0:0:2::3', '1:0:2:3:4:5:6:7']);
});

test.each([
  ['advert_int 1', /about 3s: use holdfast cluster init --detection-timeout 3s$/],
  ['advert_int 0.1', /--detection-timeout 300ms$/],
  ['advert_int 0.5 | down_timer_adverts 5', /--detection-timeout 2500ms$/],
  ['down_timer_adverts 2', /--detection-timeout 2s$/],
  ['advert_int 0.01', /about 30ms: .* --detection-timeout 300ms, the nearest supported value$/],
  ['advert_int 30', /about 90s: .* --detection-timeout 1min, the nearest supported value$/],
  ['advert_int soon', /--detection-timeout to set when a node counts as lost$/],
])('the note on "%s" names the corresponding detection timeout', (lines, reason) => {
  const text = instance(lines).replaceAll(' | ', '\n');
  const { notes } = importKeepalived([{ name: 'n1', main: { name: 'n1', text } }]);
  const note = notes.find(({ subject }) => /^(advert_int|down_timer_adverts)/.test(subject));
  expect(note).toMatchObject({ outcome: 'dropped', reason: expect.stringMatching(reason) });
});
