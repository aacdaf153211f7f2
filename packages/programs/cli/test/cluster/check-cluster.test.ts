import type { MachineReport, StatusReport } from '@holdfast/client';
import { readConfiguration } from '@holdfast/formats';
import { statusWarning, warningFields } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { checkCluster } from '../../src/cluster/check-cluster.ts';
import { checkFenceTimeouts } from '../../src/cluster/check-timing.ts';
import type { Finding } from '../../src/cluster/finding.ts';

const LINK = { link: 0, up: true, lastHeardMs: 10 };
const DEVICE = {
  id: 'power',
  agent: 'stonith:x',
  role: 'Started',
  reason: null,
  nodes: ['a'],
  parents: [],
  managed: true,
};
const machine = (node: string, other: Partial<MachineReport> = {}): MachineReport => ({
  node,
  version: '1.0.0',
  wallMs: 0,
  missing: [],
  watchdog: null,
  firewall: null,
  clockAheadMs: 0,
  clockErrorMs: node === 'a' ? 0 : 2,
  ...other,
});

function statusOf(links: readonly (typeof LINK)[], fencing: object): StatusReport {
  return {
    cluster: { name: 'shop' },
    answeredBy: 'a',
    leader: 'a',
    ageMs: 0,
    failures: [],
    quorate: true,
    votes: { total: 2, present: 2, needed: 2 },
    nodes: [
      { name: 'a', state: 'online', links: [] },
      { name: 'b', state: 'online', links },
    ],
    resources: [DEVICE],
    fencing: { configured: true, unsafe: false, pending: [], history: [], ...fencing },
  } as unknown as StatusReport;
}

function found(
  machines: readonly MachineReport[],
  links = [LINK, LINK],
  fencing: object = {},
): readonly Finding[] {
  return checkCluster({ status: statusOf(links, fencing), machines: { machines, unheard: [] } });
}

const textsOf = (findings: readonly Finding[], subject: string): string[] =>
  findings.filter((each) => each.subject === subject).map(({ level, text }) => `${level}: ${text}`);

describe('cluster check', () => {
  test('finds no problems in a healthy cluster', () => {
    const history = ['a', 'b'].map((target) => ({ target, state: 'done', device: 'power', atMs: 0 }));
    const findings = found([machine('a'), machine('b')], undefined, { history });
    expect(findings.filter(({ level }) => level !== 'good')).toEqual([]);
    expect(textsOf(findings, 'fencing')).toContain('good: of b succeeded on 1970-01-01 00:00 UTC (power)');
  });

  test.each([
    [5000, 'holdfast cluster timing --tolerance 30s'],
    [30_000, undefined],
  ])('compares a tolerance of %i ms with the platform that pauses longest', (toleranceMs, action) => {
    const status = {
      ...statusOf([LINK], {}),
      timing: { toleranceMs, detectionMs: 1000, isOverridden: false },
    };
    const machines = [
      machine('a', { platform: { name: 'KVM', toleranceMs: 15_000 } }),
      machine('b', { platform: { name: 'Microsoft Azure', toleranceMs: 30_000 } }),
    ];
    const findings = checkCluster({ status, machines: { machines, unheard: [] } });
    expect(findings.filter(({ subject }) => subject === 'timing').map((each) => each.action)).toEqual([
      action,
    ]);
  });

  test.each([
    ['fence_xvm', 2000, ['pcmk_reboot_timeout 25s']],
    ['fence_xvm params pcmk_reboot_timeout=25s', 4000, []],
    ['fence_xvm', 45_000, ['pcmk_reboot_timeout 135s']],
    ['fence_xvm\nproperty fencing-action=off', 10_000, ['pcmk_off_timeout 30s']],
    ['fence_sbd', 10_000, []],
  ])('recommends a timeout for %s after a test of %i ms', (device, fencedAfterMs, settings) => {
    const trial = { node: 'b', device: 'power', fencedAfterMs, backAfterMs: 0 };
    const findings = checkFenceTimeouts(trial, readConfiguration(`primitive power stonith:${device}`));
    expect(findings.map(({ action }) => action)).toEqual(
      settings.map((each) => `holdfast resource param power set ${each}`),
    );
  });

  test.each([
    ['NO_FENCING', { configured: false }, ['problem FENCING_DISABLED']],
    [
      'UNSAFE_RECOVERY',
      { unsafe: true },
      ['advice UNSAFE_RECOVERY', 'advice FENCING_UNTESTED', 'advice FENCING_UNTESTED'],
    ],
  ] as const)('knows of the fence device when the status reports %s', (code, fencing, expected) => {
    const status = { ...statusOf([LINK], fencing), ...warningFields([statusWarning(code, 'A fact.')]) };
    const findings = checkCluster({ status, machines: { machines: [], unheard: [] } });
    const shown = findings.filter(({ subject }) => subject === 'fencing');
    expect(shown.map((each) => `${each.level} ${each.code}`)).toEqual(expected);
  });

  test('names the node on which Redis lacks a persistence setting', () => {
    const findings = found([
      machine('a'),
      machine('b', { redisRisks: [{ resource: 'r', kind: 'appendfsync' }] }),
    ]);
    expect(textsOf(findings, 'agents')).toContain('advice: r on b can lose writes that WAIT has confirmed');
  });

  test.each([
    [
      3,
      false,
      /^advice: .*until an operator confirms/,
      /^add watchdogs as a fallback \(holdfast cluster watchdog\), or/,
    ],
    [2, true, /^advice: .*until an operator confirms/, /^add a witness or an S3 tiebreaker, or/],
    [3, true, /^good: .*falls back to its watchdog/, /^$/],
  ])(
    'says whether a host that loses its BMC fails over (%i voters, watchdogs: %s)',
    (total, hasWatchdogTimeout, text, action) => {
      const resources = [{ ...DEVICE, agent: 'stonith:fence_ipmilan' }];
      const base = statusOf([LINK], {});
      const nodes = base.nodes.map((each) => ({
        ...each,
        ...(hasWatchdogTimeout && { watchdogMs: 10_000 }),
      }));
      const status = { ...base, nodes, resources, votes: { total } } as unknown as StatusReport;
      const machines = ['a', 'b'].map((name) =>
        machine(name, { watchdog: { device: '/dev/watchdog', present: true } }),
      );
      const findings = checkCluster({ status, machines: { machines, unheard: [] }, hasWatchdogTimeout });
      const finding = findings.find((each) => each.text.includes('BMC'));
      expect(`${finding?.level}: ${finding?.text}`).toMatch(text);
      expect(finding?.action ?? '').toMatch(action);
    },
  );

  test('does not count on a watchdog that is present but not armed', () => {
    const base = statusOf([LINK], {});
    const nodes = base.nodes.map((each) => ({ ...each, ...(each.name === 'a' && { watchdogMs: 10_000 }) }));
    const resources = [{ ...DEVICE, agent: 'stonith:fence_ipmilan' }];
    const status = { ...base, nodes, resources, votes: { total: 3 } } as unknown as StatusReport;
    const watchdog = { device: '/dev/watchdog', present: true };
    const machines = { machines: ['a', 'b'].map((name) => machine(name, { watchdog })), unheard: [] };
    const findings = checkCluster({ status, machines, hasWatchdogTimeout: true });
    expect(textsOf(findings, 'watchdog')).toEqual(['problem: is not armed on b']);
    expect(findings.find(({ text }) => text.includes('BMC'))?.code).toBe('FENCING_NEEDS_POWER');
  });

  test('reports a lossy link between any two nodes', () => {
    const findings = found([machine('a'), machine('b', { lossyLinks: [{ peer: 'a', link: 1 }] })]);
    expect(textsOf(findings, 'links').slice(1)).toEqual([
      'problem: b: heartbeats on link 1 to a are late or lost',
    ]);
  });

  test('names the nodes on which a unit is enabled', () => {
    const findings = found(
      ['a', 'b'].map((name) =>
        machine(name, { unitRisks: [{ agent: 'systemd:nginx', kind: 'enabled', unit: 'nginx' }] }),
      ),
    );
    expect(findings.map(({ action }) => action)).toContainEqual(
      expect.stringMatching(/^on a.* b, run: systemctl disable nginx$/),
    );
  });

  test('does not call a device on a silent node broken', () => {
    const resources = [{ ...DEVICE, role: 'Unknown', reason: 'no report from b' }];
    const status = { ...statusOf([LINK], {}), resources } as unknown as StatusReport;
    const [first] = textsOf(checkCluster({ status, machines: { machines: [], unheard: [] } }), 'fencing');
    expect(first).toBe('advice: the state of device power is unknown: no report from b');
  });

  test('points out a network that two voters share without a link on it', () => {
    const host = (name: string, last: number) =>
      machine(name, {
        addresses: [
          { cidr: `10.0.0.${last}/24`, isLink: true },
          { cidr: `192.0.2.${last}/24`, isLink: false },
          { cidr: `10.${last}.0.1/16`, isLink: false },
          { cidr: '172.17.0.1/16', isLink: false },
        ],
      });
    const { nodes, ...rest } = statusOf([LINK, LINK], {});
    const status = { ...rest, nodes: nodes.map((each) => ({ ...each, voter: true })) };
    const findings = checkCluster({
      status,
      machines: { machines: [host('a', 1), host('b', 2)], unheard: [] },
    });
    expect(textsOf(findings, 'links').filter((text) => text.startsWith('advice'))).toEqual([
      expect.stringContaining('both nodes are on 192.0.2.0/24, which is not a link'),
    ]);
  });

  test('advises configuring an alert when there is none', () => {
    const input = { status: statusOf([LINK], {}), machines: { machines: [machine('a')], unheard: [] } };
    const [finding] = checkCluster({ ...input, alerts: 0 }).filter(({ subject }) => subject === 'alerts');
    expect(finding?.level).toBe('advice');
    const [, statement = ''] = /'(.*)'/.exec(finding?.action ?? '') ?? [];
    expect(readConfiguration(statement).alerts).toHaveLength(1);
    expect(textsOf(checkCluster({ ...input, alerts: 1 }), 'alerts')).toEqual([]);
  });

  test('without quorum reports the missing votes and omits the agents, which were not checked', () => {
    const status = { ...statusOf([LINK], {}), quorate: false, votes: { total: 3, present: 1, needed: 2 } };
    const findings = checkCluster({ status, machines: { machines: [machine('a')], unheard: ['b'] } });
    expect(textsOf(findings, 'members')[0]).toMatch(/^problem: no quorum: 1 of 3 votes present/);
    expect(textsOf(findings, 'agents')).toEqual([]);
  });

  test.each([true, false])(
    'names each absent node once, with the code of the status (quorum: %s)',
    (quorate) => {
      const base = statusOf([LINK], {});
      const absent = (['unclean', 'fenced', 'unknown'] as const).map((state) => ({
        ...base.nodes[1]!,
        name: state,
        state,
      }));
      const status = { ...base, quorate, nodes: [...base.nodes, ...absent] };
      const findings = checkCluster({ status, machines: { machines: [machine('a')], unheard: [] } });
      const ofNodes = findings.filter(({ subject, code }) => subject === 'members' && code !== 'NO_QUORUM');
      expect(ofNodes.map(({ level, code, text }) => [level, code, text.split(' ')[0]])).toEqual([
        ['problem', 'NODE_LOST', 'unclean'],
        ['problem', 'NODE_DOWN', 'fenced'],
        ['problem', 'NODE_DOWN', 'unknown'],
      ]);
    },
  );

  test('prints the warnings about the infrastructure, unless a test of its own is fresher', () => {
    const codes = ['PATH_DOWN', 'CERTIFICATE_EXPIRING', 'CLOCK_SKEW', 'DATABASE_DEGRADED'] as const;
    const newer = { ...statusWarning('PATH_DOWN', 'Unknown here.'), code: 'OF_A_NEWER_LEADER' as never };
    const warnings = warningFields([...codes.map((code) => statusWarning(code, `${code}.`)), newer]);
    const status = { ...statusOf([LINK, LINK], {}), ...warnings };
    const findings = checkCluster({
      status,
      machines: { machines: [machine('a'), machine('b')], unheard: [] },
    });
    expect(
      findings.filter(({ level }) => level === 'problem').map(({ subject, code }) => [subject, code]),
    ).toEqual([
      ['links', 'PATH_DOWN'],
      ['tls', 'CERTIFICATE_EXPIRING'],
    ]);
  });

  test.each(['DISK_STALLED', 'COMMITS_STALLED', 'ONE_WAY_LINK', 'WITNESS_OBJECT_UNUSABLE'] as const)(
    'does not pass a cluster whose nodes are all online while the status has %s',
    (code) => {
      const status = {
        ...statusOf([LINK, LINK], {}),
        ...warningFields([statusWarning(code, 'It is broken.')]),
      };
      const findings = checkCluster({
        status,
        machines: { machines: [machine('a'), machine('b')], unheard: [] },
      });
      expect(findings.filter(({ level }) => level === 'problem')).toMatchObject([{ code }]);
    },
  );

  test('qualifies good results with the nodes that did not respond', () => {
    const machines = [machine('a'), machine('b')];
    const findings = checkCluster({ status: statusOf([LINK], {}), machines: { machines, unheard: ['c'] } });
    const facts = ['versions', 'clocks', 'agents'].flatMap((subject) => textsOf(findings, subject));
    expect(facts).toEqual([
      'good: 1.0.0 on all nodes (unknown for c)',
      'good: within a second of each other (unknown for c)',
      'good: all configured agents are installed (unknown for c)',
    ]);
  });

  test('suggests the command for the firewall of a node whose link is down', () => {
    const findings = found(
      [machine('a'), machine('b', { firewall: 'ufw' })],
      [LINK, { ...LINK, link: 1, up: false }],
    );
    const [link] = findings.filter(({ subject }) => subject === 'links');
    expect(link).toMatchObject({ level: 'problem', text: 'b is unreachable on link 1' });
    expect(link?.action).toContain('on b: ufw allow 7420');
  });

  test.each([
    ['init_t', true, /^problem: the daemon of b is confined to the domain init_t/],
    ['initrc_t', false, /^advice: the daemon of b .* once SELinux is enforcing$/],
    ['unconfined_service_t', true, /^good: the daemon is unconfined on b$/],
  ])('judges a daemon in the SELinux domain %s', (domain, isEnforcing, expected) => {
    const findings = found([machine('a'), machine('b', { selinux: { domain, isEnforcing } })]);
    expect(textsOf(findings, 'selinux')).toEqual([expect.stringMatching(expected)]);
  });

  test('names a node that receives no datagrams', () => {
    const findings = found([machine('a'), machine('b', { noDatagramsFrom: ['a'] })], [LINK, LINK]);
    expect(textsOf(findings, 'links').at(-1)).toMatch(/^advice: b receives no datagrams from a:/);
  });

  test('blames an outdated address for missing datagrams, and not the firewall', () => {
    const moved = machine('b', { noDatagramsFrom: ['a'], unrecordedAddresses: ['192.0.2.22:7420'] });
    const texts = textsOf(found([machine('a'), moved], [LINK, LINK]), 'links');
    expect(texts[0]).toMatch(/^problem: b is at 192.0.2.22:7420, but the cluster contacts it at/);
    expect(texts.join()).not.toContain('datagrams');
  });

  test('does not call the links good while a node is down', () => {
    const status = statusOf([LINK, LINK], {});
    const dead = { ...status.nodes[1]!, name: 'c', state: 'unclean' as const };
    const links = (up: boolean) => {
      const nodes = [...status.nodes, { ...dead, links: [{ ...LINK, up }] }];
      const machines = { machines: [machine('a')], unheard: [] };
      return textsOf(checkCluster({ status: { ...status, nodes }, machines }), 'links');
    };
    expect(links(false)).toEqual(['problem: c is unreachable on all links']);
    expect(links(true)).toEqual([]);
  });

  test('blames the local node, not its peers, when it reaches none of them on a link', () => {
    const status = statusOf([LINK, { ...LINK, link: 1, up: false }], {});
    const [, b] = status.nodes;
    const nodes = [...status.nodes, { ...b!, name: 'c' }];
    const machines = { machines: [machine('a')], unheard: [] };
    const links = (of: typeof nodes) =>
      textsOf(checkCluster({ status: { ...status, nodes: of }, machines }), 'links');
    expect(links(nodes)).toEqual(['problem: a cannot reach any other node on link 1']);
    const d = { ...b!, name: 'd', links: [LINK, { ...LINK, link: 1 }] };
    expect(links([...nodes, d])).toEqual([
      'problem: b is unreachable on link 1',
      'problem: c is unreachable on link 1',
    ]);
  });

  test('does not report an unreachable node as running an old version', () => {
    const machines = { machines: [machine('a')], unheard: ['b'] };
    const membersOf = (up: boolean) =>
      textsOf(checkCluster({ status: statusOf([{ ...LINK, up }], {}), machines }), 'members');
    expect(membersOf(true)).toContainEqual(
      expect.stringMatching(/^advice: b did not report its host details/),
    );
    expect(membersOf(false)).toEqual(['good: a and b: all online, with 2 votes']);
  });

  test('compares clocks only within the measurement error', () => {
    const ahead = (clockErrorMs: number) => [
      machine('a'),
      machine('b', { clockAheadMs: 1500, clockErrorMs }),
    ];
    expect(textsOf(found(ahead(10)), 'clocks')).toEqual(['problem: b is 1.5 s ahead of a']);
    expect(textsOf(found(ahead(900)), 'clocks')).toEqual([
      'advice: b responded too slowly to compare clocks',
    ]);
    expect(textsOf(found([machine('a'), machine('b')]), 'clocks')).toEqual([
      'good: within a second of each other',
    ]);
  });

  test('reports nodes with different failure detection timeouts', () => {
    const timed = (node: string, detectionTimeoutMs: number) =>
      machine(node, { timing: { heartbeatIntervalMs: 200, detectionTimeoutMs } });
    expect(textsOf(found([timed('a', 1000), timed('b', 1000), machine('old')]), 'timing')).toEqual([]);
    expect(textsOf(found([timed('a', 1000), timed('b', 5000)]), 'timing')).toEqual([
      'problem: detectionTimeoutMs differs between nodes: 1000 on a, 5000 on b',
    ]);
  });

  test('uses the most recent fencing result, which the leader lists first', () => {
    const history = [
      { target: 'b', state: 'failed', device: 'power', error: 'no answer', atMs: 60_000 },
      { target: 'b', state: 'done', device: 'power', atMs: 0 },
    ];
    expect(textsOf(found([machine('a'), machine('b')], undefined, { history }), 'fencing')).toContain(
      'problem: of b failed on 1970-01-01 00:01 UTC: no answer',
    );
  });

  test('names the nodes that cannot reach a fence device', () => {
    const unreached = [{ member: 'b', device: 'power', problem: 'timed out' }];
    expect(textsOf(found([machine('a'), machine('b')], undefined, { unreached }), 'fencing')).toContain(
      'advice: b cannot reach fence device power: timed out',
    );
  });

  test('reports nodes that no device can fence, and disabled fencing, without a fencing test', () => {
    const machines = { machines: [machine('a'), machine('b')], unheard: [] };
    const forecast = ['a', 'b'].map((member) => ({ member, quorum: true, proof: member === 'a', stops: [] }));
    const findings = checkCluster({ status: { ...statusOf([LINK], {}), forecast }, machines });
    expect(textsOf(findings, 'fencing')).toEqual([
      'advice: of a has no test on record',
      expect.stringMatching(/^problem: of b is not possible with any device/),
    ]);
    const alone = checkCluster({
      status: { ...statusOf([LINK], {}), forecast: forecast.slice(1) },
      machines,
    });
    expect(textsOf(alone, 'fencing')).toContain('advice: of b has no test on record');
    const off = found([machine('a'), machine('b')], undefined, { configured: false });
    expect(textsOf(off, 'fencing')).toEqual([expect.stringMatching(/^problem: disabled/)]);
  });

  test('counts armed watchdogs when no fence device is configured', () => {
    const machines = { machines: [machine('a'), machine('b')], unheard: [] };
    const status = { ...statusOf([LINK], { configured: false }), resources: [] };
    const levels = [true, false].map((canFence) => {
      const forecast = ['a', 'b'].map((member) => ({ member, quorum: true, proof: canFence, stops: [] }));
      const findings = checkCluster({ status: { ...status, forecast }, machines });
      return findings.find(({ subject }) => subject === 'fencing')?.level;
    });
    expect(levels).toEqual(['good', 'problem']);
  });

  test.each([
    [3, 10_000, 'good'],
    [3, undefined, 'problem'],
    [2, 10_000, 'problem'],
  ])('without a forecast, %i votes and a watchdog of %s ms are %s', (total, watchdogMs, level) => {
    const machines = { machines: [machine('a'), machine('b')], unheard: [] };
    const base = statusOf([LINK], { configured: false });
    const nodes = base.nodes.map((each) => ({
      ...each,
      watchdogMs: each.name === 'a' ? 10_000 : watchdogMs,
    }));
    const votes = { total, present: total, needed: 2 };
    const findings = checkCluster({
      status: { ...base, resources: [], nodes, votes } as StatusReport,
      machines,
    });
    expect(findings.find(({ subject }) => subject === 'fencing')?.level).toBe(level);
  });

  test('names the maintenance that has disarmed the watchdogs', () => {
    const machines = { machines: [machine('a'), machine('b')], unheard: [] };
    const base = { ...statusOf([LINK], { configured: false }), resources: [] };
    const ofCluster = warningFields([statusWarning('CLUSTER_MAINTENANCE', 'The cluster is in maintenance.')]);
    const ofNode = { nodes: base.nodes.map((each) => ({ ...each, maintenance: each.name === 'b' })) };
    for (const more of [ofCluster, ofNode]) {
      const findings = checkCluster({ status: { ...base, ...more }, machines, hasWatchdogTimeout: true });
      expect(findings.filter(({ subject }) => subject === 'fencing')).toMatchObject([
        { level: 'problem', action: 'end the maintenance, and check again' },
      ]);
    }
  });

  test('does not blame armed watchdogs for the quorum that an offline node has taken away', () => {
    const machines = { machines: [machine('a'), machine('b')], unheard: ['c'] };
    const forecast = ['a', 'b'].map((member) => ({ member, quorum: false, proof: false, stops: [] }));
    const problems = (watchdogMs: number | undefined) => {
      const nodes = [
        { name: 'a', state: 'online', links: [], watchdogMs: 10_000 },
        { name: 'b', state: 'online', links: [], watchdogMs },
        { name: 'c', state: 'offline', links: [] },
      ];
      const votes = { total: 3, present: 2, needed: 2 };
      const base = statusOf([LINK], { configured: false });
      const status = { ...base, resources: [], nodes, votes, forecast } as unknown as StatusReport;
      return checkCluster({ status, machines })
        .filter(({ level, subject }) => level === 'problem' || subject === 'fencing')
        .map(({ subject }) => subject);
    };
    expect([problems(10_000), problems(undefined)]).toEqual([['members'], ['members', 'fencing']]);
  });

  test('requires fencing only for exclusive resources, and lists the ways out', () => {
    const machines = { machines: [machine('a'), machine('b')], unheard: [] };
    const vip = { ...DEVICE, id: 'vip', agent: 'ocf:holdfast:vip', guarantee: 'availability' };
    const check = (resources: object[], fencing: object, warnings = warningFields([])) => {
      const status = {
        ...statusOf([LINK], { configured: false, ...fencing }),
        resources,
        ...warnings,
      } as StatusReport;
      return checkCluster({ status, machines }).filter(({ subject }) => /fencing|watchdog/.test(subject));
    };
    expect(check([vip], { unneeded: true }).map(({ level }) => level)).toEqual(['good']);
    const both = [vip, { ...vip, id: 'db', guarantee: 'exclusivity' }];
    const warning = statusWarning('NO_FENCING', 'db is not recovered.', { advice: 'Add a fence device.' });
    const ofFencing = (findings: readonly Finding[]) =>
      findings.filter(({ subject }) => subject === 'fencing');
    expect(ofFencing(check(both, {}, warningFields([warning])))).toEqual([
      {
        level: 'problem',
        subject: 'fencing',
        code: 'NO_FENCING',
        text: warning.fact,
        action: warning.advice,
      },
    ]);
    // Access rules can hide the warning.
    expect(ofFencing(check(both, {}))).toMatchObject([{ level: 'problem', code: 'FENCING_IMPOSSIBLE' }]);
  });

  test('a node that may miss a poison pill is a problem, unless it is a witness', () => {
    const unreached = [{ member: 'b', device: 'disk', problem: 'sbd is not running' }];
    const base = statusOf([LINK], { unreached });
    const watchdog = { device: '/dev/watchdog', present: true };
    const machines = { machines: [machine('a', { watchdog }), machine('b')], unheard: [] };
    const check = (agent: string, witness: boolean): Finding[] => {
      const resources = base.resources.map((each) => ({ ...each, id: 'disk', agent }));
      const nodes = base.nodes.map((each) => ({ ...each, witness: witness && each.name === 'b' }));
      return checkCluster({ status: { ...base, resources, nodes }, machines });
    };
    const text = 'b cannot reach fence device disk: sbd is not running';
    expect(textsOf(check('stonith:fence_sbd', false), 'fencing')).toContain(`problem: ${text}`);
    expect(textsOf(check('stonith:fence_sbd', true), 'fencing')).toContain(`advice: ${text}`);
    expect(textsOf(check('stonith:fence_apc', false), 'fencing')).toContain(`advice: ${text}`);
    expect(textsOf(check('stonith:fence_sbd', false), 'watchdog')).toEqual([
      'advice: configured on a, but the daemon cannot arm a device that sbd holds',
    ]);
  });

  test('distinguishes agents that are missing on all nodes from those missing on one', () => {
    const missing = ['ocf:x:y'];
    const one = found([machine('a'), machine('b', { missing })]);
    expect(textsOf(one, 'agents')).toEqual(['advice: ocf:x:y is not installed on b']);
    const all = found([machine('a', { missing }), machine('b', { missing })]);
    expect(textsOf(all, 'agents')).toEqual(['problem: ocf:x:y is not installed on a and b']);
  });
});

test('a disabled fence device is named with the command that enables it', () => {
  const base = statusOf([LINK, LINK], { configured: false });
  const resources = base.resources.map((each) => ({ ...each, role: 'Stopped' as const, disabled: true }));
  const findings = checkCluster({ status: { ...base, resources }, machines: { machines: [], unheard: [] } });
  expect(findings.find(({ text }) => text.startsWith('disabled (power)'))).toMatchObject({
    action: 'holdfast resource start power',
  });
});
