import { describe, expect, test } from 'vitest';
import { ConfigurationDraft, checkAgents, knownAgents, parseStatements } from '../../src/index.ts';

const ADDRESS = `<?xml version="1.0"?>
<resource-agent name="vip">
<parameters>
  <parameter name="ip" required="1"><shortdesc lang="en">IPv4 or IPv6 address</shortdesc><content type="string"/></parameter>
  <parameter name="nic"><shortdesc>Interface</shortdesc><content type="string"/></parameter>
  <parameter name="prefix"><shortdesc>Netmask</shortdesc><content type="integer" default="32"/></parameter>
  <parameter name="arp"><longdesc>Whether to announce it; "always" repeats it.</longdesc><content type="boolean"/></parameter>
  <parameter name="family" required="1"><content type="select" default="v4"><option value="v4"/><option value="v6"/></content></parameter>
</parameters>
<actions><action name="start" timeout="40s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions>
</resource-agent>`;
const FENCE = `<resource-agent name="fence_box"><parameters>
  <parameter name="action" required="1"><content type="string" default="reboot"/></parameter>
  <parameter name="ip" required="1" obsoletes="ipaddr"><content type="string"/></parameter>
  <parameter name="ipaddr" required="1" deprecated="1"><content type="string"/></parameter>
  <parameter name="plug" required="1" obsoletes="port"><content type="string"/></parameter>
  <parameter name="power_wait"><content type="second" default="0"/></parameter>
</parameters><actions><action name="off"/></actions></resource-agent>`;
const WRONG_TYPES = `<resource-agent name="liar"><parameters>
  <parameter name="port"><content type="boolean" default="5672"/></parameter>
  <parameter name="host"><content type="boolean"/></parameter>
</parameters><actions/></resource-agent>`;

const KNOWN = knownAgents([
  { agent: 'ocf:acme:vip', metadata: ADDRESS, reads: ['netmask', 'notify'] },
  { agent: 'stonith:fence_box', metadata: FENCE, reads: [] },
  { agent: 'ocf:acme:liar', metadata: WRONG_TYPES, reads: [] },
  {
    agent: 'ocf:heartbeat:portblock',
    metadata: FENCE.replace(/<parameter name="(ip|plug|power).*/g, ''),
    reads: [],
  },
  { agent: 'ocf:acme:mute', metadata: null, reads: [] },
]);

/** Returns the problems found in the statements, with errors prefixed by `!`. */
function problems(...statements: readonly string[]): string[] {
  const draft = new ConfigurationDraft();
  for (const each of parseStatements(statements.join('\n'))) draft.put(each);
  return checkAgents(draft.configuration(), KNOWN).map(({ level, problem }) =>
    level === 'error' ? `! ${problem}` : problem,
  );
}

const START = 'op start timeout=40s';

test('reports a misspelt parameter with a suggestion', () => {
  expect(problems(`primitive a ocf:acme:vip params address=10.0.0.1 ${START}`)).toEqual([
    '! a: address: no such parameter, did you mean ip?',
    '! a: parameter ip is required',
  ]);
  expect(problems(`primitive a ocf:acme:vip params ip=10.0.0.1 nci=eth0 colour=red ${START}`)).toEqual([
    '! a: nci: no such parameter, did you mean nic?',
    '! a: colour: no such parameter of ocf:acme:vip',
  ]);
  expect(problems(`primitive a ocf:acme:vip params ip=10.0.0.1 target-role=Stopped ${START}`)).toEqual([
    '! a: target-role: no such parameter; it is a meta attribute, so put it after the keyword meta',
  ]);
});

test('warns that portblock may leave the port blocked', () => {
  expect(problems('primitive a ocf:heartbeat:portblock params action=block')).toEqual([]);
  expect(problems('primitive a ocf:heartbeat:portblock params action=unblock')).toEqual([
    expect.stringMatching(/^a: Debian 12's portblock .* the port stays blocked/),
  ]);
});

test('checks values against the parameter type and the keywords in its description', () => {
  const values = 'prefix=abc arp=maybe family=v5';
  expect(problems(`primitive a ocf:acme:vip params ip=10.0.0.1 ${values} ${START}`)).toEqual([
    '! a: parameter prefix "abc" is not a number',
    '! a: parameter arp "maybe" is not a boolean (true or false)',
    '! a: parameter family "v5" is not one of v4, v6',
  ]);
  expect(
    problems(`primitive a ocf:acme:vip params ip=10.0.0.1 prefix=24 arp=always family=v6 ${START}`),
  ).toEqual([]);
});

test('only warns about parameters that an agent reads but does not declare, and about types in unreliable metadata', () => {
  expect(
    problems(`primitive a ocf:acme:vip params ip=10.0.0.1 netmask=24 ${START} op notify timeout=9`),
  ).toEqual(['a: netmask: the agent reads this parameter, but its metadata does not list it']);
  expect(problems('primitive l ocf:acme:liar params host=127.0.0.1-x')).toEqual([
    'l: parameter host "127.0.0.1-x" is not a boolean (true or false)',
  ]);
  expect(problems('primitive m ocf:acme:mute params any=thing', 'primitive o ocf:acme:other')).toEqual([]);
});

test('parameters may come from a template, a reference or the container', () => {
  expect(
    problems(
      `rsc_template t ocf:acme:vip params ip=10.0.0.1 ${START}`,
      'primitive a @t params nic=eth0',
      'primitive b @t params nik=eth0',
      `primitive c ocf:acme:vip params $id-ref=t-instance_attributes ${START}`,
    ),
  ).toEqual(['! b: nik: no such parameter, did you mean nic?']);
  expect(problems(`primitive a ocf:acme:vip ${START}`, 'clone c a params ip=10.0.0.1')).toEqual([]);
});

test('checks operations for missing actions, advised timeouts and support for promotion', () => {
  expect(
    problems('primitive a ocf:acme:vip params ip=1 op montor interval=10s op start timeout=30s'),
  ).toEqual([
    'a: the agent recommends longer timeouts: start 40s (currently 30s)',
    '! a: ocf:acme:vip does not support the operation montor, did you mean monitor?',
  ]);
  expect(problems(`primitive a ocf:acme:vip params ip=1 ${START} op migrate_to timeout=9`)).toEqual([
    'a: ocf:acme:vip does not support the operation migrate_to',
  ]);
  expect(problems(`primitive a ocf:acme:vip params ip=1 ${START}`, 'ms m a')).toEqual([
    '! m: ocf:acme:vip cannot be promoted',
  ]);
  expect(problems('op_defaults timeout=2min', 'primitive a ocf:acme:vip params ip=1')).toEqual([]);
});

test('fence devices accept pcmk_ options and deprecated names, and need no target parameter', () => {
  expect(problems('primitive f stonith:fence_box params ipaddr=1 pcmk_host_list="a b" power-wait=5')).toEqual(
    [],
  );
  expect(problems('primitive f stonith:fence_box params ip=1 pcmk_host_lst=a')).toEqual([
    '! f: pcmk_host_lst: no such parameter, did you mean pcmk_host_list?',
  ]);
  expect(problems('primitive f stonith:fence_box params pcmk_host_check=none')).toEqual([
    '! f: parameter ip is required',
  ]);
});

describe('a server pool', () => {
  const names = [
    'ip',
    'port',
    'servers',
    'protocol',
    'backend',
    'method',
    'check',
    'check_ask',
    'check_status',
    'fall',
    'sticky',
  ];
  const known = knownAgents([
    {
      agent: 'ocf:holdfast:pool',
      metadata: `<resource-agent name="pool"><parameters>${names
        .map((name) => `<parameter name="${name}"><content type="string"/></parameter>`)
        .join('')}</parameters><actions/></resource-agent>`,
      reads: [],
    },
  ]);
  const problem = (params: string) => {
    const draft = new ConfigurationDraft();
    for (const each of parseStatements(`primitive p ocf:holdfast:pool params ip=10.0.0.1 port=80 ${params}`))
      draft.put(each);
    return checkAgents(draft.configuration(), known).map((each) => `${each.level} ${each.problem}`)[0];
  };

  test.each([
    ['servers="10.0.0.2:99999"', 'has an invalid port'],
    ['servers="web1.example.org"', 'has no valid IP address'],
    ['servers="10.0.0.2 a=10.0.0.2:80*3"', '10.0.0.2:80 is listed twice'],
    ['method=least-connections', 'use haproxy or ipvs'],
    ['check_status=2xx', 'is not a list of HTTP status codes (such as 200-299 401)'],
    ['check_status=299-200', 'is not a list of HTTP status codes (such as 200-299 401)'],
    ['check=command', 'check_ask'],
    ['check=dns', 'check_ask'],
    ['protocol=udp', 'requires the parameter check'],
    ['fall=1.5', 'not an integer'],
    ['sticky=0.5h', 'is treated as 0; use an integer with a unit, such as 500ms or 30min'],
  ])('with %s is rejected before it can disrupt the running pool', (params, text) => {
    expect(problem(params)).toMatch(/^error p: /);
    expect(problem(params)).toContain(text);
  });

  test('accepts a sticky time of zero', () => {
    expect(['0', '0s', '30min'].map((each) => problem(`sticky=${each}`))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  test('accepts a comma-separated server list in any notation', () => {
    expect(problem('servers="10.0.0.2:80, web=10.0.0.3:80*2,10.0.0.2:81" check_status="200-299, 401"')).toBe(
      undefined,
    );
  });
});

test.each([
  ['10.0.0.300', ['a: parameter ip: "10.0.0.300" is not an IP address']],
  ['fd00::1', []],
])('validates the address %s for a Holdfast agent', (ip, expected) => {
  const metadata =
    '<resource-agent name="vip"><parameters><parameter name="ip"><content type="string"/></parameter></parameters><actions/></resource-agent>';
  const draft = new ConfigurationDraft();
  for (const each of parseStatements(`primitive a ocf:holdfast:vip params ip=${ip}`)) draft.put(each);
  const found = checkAgents(
    draft.configuration(),
    knownAgents([{ agent: 'ocf:holdfast:vip', metadata, reads: [] }]),
  );
  expect(found.map(({ problem }) => problem)).toEqual(expected);
});

test.each([
  ['10.0.0.1/24 dev eth0 label eth0:1 brd +; FD00::1 noprefixroute preferred_lft forever;', undefined],
  ['fe80::1 dev eth0; fe80::1 dev eth1', undefined],
  ['fe80::1', 'a link-local address needs "dev"'],
  ['10.0.0.1 10.0.0.2', 'unknown option "10.0.0.2"'],
  ['10.0.0.1; 10.0.0.300', '"10.0.0.300": does not start with an IP address'],
  ['10.0.0.1/33', '33 is too long'],
  ['10.0.0.1 dev', 'dev needs a value'],
  ['fd00::1 label a', 'label: applies only to IPv4'],
  ['fd00::1/64; FD00:0::1', 'fd00::1 is listed twice'],
])('validates the list "%s" of one node', (list, expected) => {
  const metadata =
    '<resource-agent name="addresses"><parameters><parameter name="addresses"><content type="string"/></parameter></parameters><actions/></resource-agent>';
  const params = `params rule #uname eq n1 addresses="${list}" params addresses=10.0.0.9`;
  const draft = new ConfigurationDraft();
  for (const each of parseStatements(`primitive a ocf:holdfast:addresses ${params}`)) draft.put(each);
  const found = checkAgents(
    draft.configuration(),
    knownAgents([{ agent: 'ocf:holdfast:addresses', metadata, reads: [] }]),
  );
  expect(found).toMatchObject(
    expected ? [{ level: 'error', problem: expect.stringContaining(expected) }] : [],
  );
});

test('warns about a pool member that names the clone instead of the pool', () => {
  const agent = (type: string, names: readonly string[]) => ({
    agent: `ocf:holdfast:${type}`,
    metadata: `<resource-agent name="${type}"><parameters>${names
      .map((name) => `<parameter name="${name}"><content type="string"/></parameter>`)
      .join('')}</parameters><actions/></resource-agent>`,
    reads: [],
  });
  const known = knownAgents([agent('pool', ['ip', 'port']), agent('pool-member', ['pool'])]);
  const found = (pool: string) => {
    const draft = new ConfigurationDraft();
    const text = `primitive balancer ocf:holdfast:pool params ip=10.0.0.1 port=80\nclone balancers balancer
      primitive place ocf:holdfast:pool-member params pool=${pool}`;
    for (const each of parseStatements(text)) draft.put(each);
    return checkAgents(draft.configuration(), known).map(({ level, problem }) => `${level} ${problem}`);
  };
  expect(found('balancer')).toEqual([]);
  expect(found('balancers')).toEqual([
    'warning place: parameter pool: there is no ocf:holdfast:pool named balancers (existing pools: balancer)',
  ]);
});
