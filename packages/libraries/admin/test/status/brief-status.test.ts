import type { StatusReport } from '@holdfast/client';
import { lossOf } from '@holdfast/health';
import { reasonsByNode, statusWarning, warningFields } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { formatBrief } from '../../src/status/format-brief.ts';
import { checkExit, oneLineStatus } from '../../src/status/one-line-status.ts';
import { paint } from '../../src/status/terminal-colours.ts';
import { readCondition } from '../../src/status/wait-condition.ts';
import { wrapText } from '../../src/status/wrap-text.ts';
import { node, resource, status } from '../status-fixtures.ts';

const NOW_MS = new Date(2026, 4, 3, 14, 10, 0).getTime();
const format = { paint: paint(false), nowMs: NOW_MS, width: 60 };

const brief = (changes: Partial<StatusReport>): string => formatBrief(status(changes), format).join('\n');

describe('the brief status', () => {
  test('prints past and future timestamps in local time', () => {
    const at = (afterMs: number) => new Date(NOW_MS + afterMs).toISOString();
    const output = brief(
      warningFields([
        statusWarning('EARLY_WARNING', `n1 waits since ${at(-5000)}, until ${at(34_000)}.`, {
          timesMs: [NOW_MS - 5000, NOW_MS + 34_000],
        }),
      ]),
    );
    expect(output.replace(/\s+/g, ' ')).toContain('since 14:09:55 (5 s), until 14:10:34 (in 34 s).');
  });

  test('is one sentence for a healthy cluster of any size', () => {
    const many = Array.from({ length: 2000 }, (_none, index) => resource(`service-${index}`));
    const text = brief({ resources: many });
    expect(text).toMatchInlineSnapshot(`
      "All 2000 resources are running.

      3 of 3 nodes online: n1, n2, n3; leader: n1
      Details: holdfast status --all"
    `);
  });

  test('marks only the resources that prefer availability', () => {
    const resources = [
      resource('ip', { guarantee: 'availability' }),
      resource('db', { guarantee: 'exclusivity' }),
    ];
    expect(brief({ resources })).toContain('ip (availability), db on n1');
  });

  test('keeps a number and its unit on one line', () => {
    expect(wrapText('web is not running since 17:08:25 (71 s)', 38)).toEqual([
      'web is not running since 17:08:25',
      '(71 s)',
    ]);
  });

  test('names each problem with its start time, its cause and a suggested command', () => {
    const sinceMs = NOW_MS - 130_000;
    const reason =
      'n1: fail count has reached migration-threshold; n2: banned by loc-7; ' +
      'fix the cause, then run: holdfast resource cleanup db';
    const text = brief({
      nodes: [node('n1'), node('n2'), node('n3', { state: 'unclean', sinceMs })],
      resources: [
        resource('ip'),
        resource('db', {
          role: 'Stopped',
          nodes: [],
          reason,
          reasonParts: {
            byNode: [
              { nodes: ['n1'], why: 'fail count has reached migration-threshold' },
              { nodes: ['n2'], why: 'banned by loc-7' },
            ],
          },
          sinceMs,
        }),
        ...['r1', 'r2', 'r3', 'r4', 'r5', 'r6'].map((id) =>
          resource(id, {
            role: 'Stopped',
            nodes: [],
            blocked: true,
            reason: 'it may still be running on a lost node that has not been fenced',
            sinceMs,
          }),
        ),
      ],
      failures: [
        {
          resource: 'db',
          node: 'n1',
          operation: 'monitor',
          rcCode: 7,
          exitReason: null,
          failCount: 3,
          atMs: sinceMs,
        },
        {
          resource: 'ip',
          node: 'n2',
          operation: 'start',
          rcCode: 1,
          exitReason: 'no such device',
          failCount: 1,
          atMs: sinceMs,
        },
      ],
      ...warningFields([
        statusWarning('NODE_LOST', 'n3 is lost and has not been fenced: its resources stay blocked.', {
          nodes: ['n3'],
        }),
        statusWarning(
          'TWO_VOTERS',
          'The cluster has only two voters: if one is lost, the other must fence it to continue. Add a witness.',
        ),
      ]),
    });
    expect(text).toMatchInlineSnapshot(`
      "The state of 6 of 8 resources is unknown: r1, r2, r3 and 3
      more. 1 of 8 resources is not running: db.

      ! n3 is lost and not fenced since 14:07:50 (2 min)
          resources may still be running there, and stay blocked
          until fencing is confirmed
          > holdfast node confirm n3 --help
      ! db is not running since 14:07:50 (2 min)
          monitor failed on n1: not running (fail count 3); n2:
          banned by loc-7
          > holdfast resource cleanup db
      ! r1, r2, r3 and 3 more are blocked since 14:07:50 (2 min)
          it may still be running on a lost node that has not been
          fenced
          > holdfast resource why r1
      ! ip failed on n2 at 14:07:50 (2 min)
          no such device (start failed on n2)
          > holdfast resource cleanup ip
      - The cluster has only two voters: if one is lost, the other
        must fence it to continue. Add a witness.

      2 of 3 nodes online: n1, n2; leader: n1
      Details: holdfast status --all"
    `);
  });

  test('starts with the loss of quorum on a node without quorum', () => {
    const nodes = [node('n1'), node('n2', { state: 'unknown' }), node('n3', { state: 'unknown' })];
    const elsewhere = resource('db', { role: 'Unknown', nodes: [] });
    const text = brief({
      nodes,
      quorate: false,
      leader: null,
      ageMs: 65_000,
      votes: { total: 3, present: 1, needed: 2 },
      resources: [resource('ip'), elsewhere],
    });
    expect(text).toMatchInlineSnapshot(`
      "NO QUORUM: n1 cannot start resources; 1 resource is still
      running on it.

      ! 1 of 3 votes present, 2 needed: no contact with n2, n3.
        Start the missing nodes, or repair the links to them.

      1 of 3 nodes online: n1
      last update from a leader 65 s ago
      Details: holdfast status --all"
    `);
  });

  test('suggests a command on its own line when one of two voters is left', () => {
    const confirm = 'node confirm n2 --powered-off --reason TEXT'.split(' ');
    const since = new Date(NOW_MS - 8000).toISOString();
    const text = brief({
      nodes: [node('n1', { state: 'pending' }), node('n2', { state: 'unknown' })],
      quorate: false,
      leader: null,
      ageMs: 8000,
      votes: { total: 2, present: 1, needed: 2 },
      resources: [resource('ip'), resource('power-n2', { agent: 'stonith:fence_ipmilan' })],
      ...warningFields([
        statusWarning(
          'NO_QUORUM',
          `1 of 2 votes, no quorum since ${since}: this node keeps its resources running but starts no others ` +
            'until n2 rejoins or is fenced.',
          { timesMs: [NOW_MS - 8000] },
        ),
        statusWarning('FENCING_UNCONFIRMED', 'n2 has not been fenced.', {
          remedy: { precondition: 'If you have verified that n2 is powered off', arguments: confirm },
        }),
      ]),
    });
    expect(text).toMatchInlineSnapshot(`
      "NO QUORUM: n1 cannot start resources; 1 resource is still
      running on it.

      ! 1 of 2 votes, no quorum since 14:09:52 (8 s): this node
        keeps its resources running but starts no others until n2
        rejoins or is fenced.
      ! n1 is not ready yet
      ! n2 has not been fenced. If you have verified that n2 is
        powered off:
          > holdfast node confirm n2 --powered-off --reason TEXT

      0 of 2 nodes online
      last update from a leader 8 s ago
      Details: holdfast status --all"
    `);
  });

  test('treats a lost witness as only a warning, because it runs no resources', () => {
    const nodes = [node('n1'), node('n2'), node('w', { state: 'unclean', witness: true })];
    const text = '2 of 3 votes, without w. No redundancy: one more node failure loses quorum.';
    const warnings = warningFields([statusWarning('QUORUM_AT_RISK', text)]);
    expect(brief({ nodes, ...warnings })).toContain(
      '! w is lost (witness, runs no resources)\n! 2 of 3 votes, without w',
    );
    expect(checkExit(status({ nodes, ...warnings }))).toBe(1);
  });

  test('on a node that left does not list that node among the unreachable ones', () => {
    const nodes = [node('n1', { state: 'pending' }), node('n2', { state: 'unknown' })];
    const votes = { total: 2, present: 1, needed: 2 };
    const text = brief({ nodes, quorate: false, leader: null, votes, resources: [] });
    expect(text).toContain('no contact with n2.');
    expect(text).toContain('no resources are\nrunning on it');
    expect(text).toMatch(/^0 of 2 nodes online$/m);
  });

  test('fits in 60 columns however long the reasons are', () => {
    const reason = Array.from(
      { length: 30 },
      (_none, index) => `node-${index}: banned by location-${index}`,
    ).join('; ');
    const resources = Array.from({ length: 60 }, (_none, index) =>
      resource(`service-number-${index}`, index % 2 === 0 ? {} : { role: 'Stopped', nodes: [], reason }),
    );
    const lines = formatBrief(status({ resources }), format);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(60);
    expect(lines.length).toBeLessThan(40);
  });
});

describe('the one-line status for monitoring', () => {
  test.each([
    ['OK: All 2 resources are running.', 0, {}],
    [
      'OK: All 2 resources are running.',
      0,
      warningFields([statusWarning('UPGRADE_INCOMPLETE', 'Upgrade n1.')]),
    ],
    ['WARNING: n3 is offline.', 1, { nodes: [node('n1'), node('n3', { state: 'offline' as const })] }],
    ['CRITICAL: web is not running.', 2, { resources: [resource('web', { role: 'Stopped', nodes: [] })] }],
    [
      'CRITICAL: NO QUORUM: n1 cannot start resources; 2 resources are still running on it.',
      2,
      { quorate: false, leader: null, votes: { total: 3, present: 1, needed: 2 } },
    ],
  ])('%s', (line, code, changes) => {
    expect(oneLineStatus(status(changes))).toBe(line);
    expect(checkExit(status(changes))).toBe(code);
  });
});

describe('a degraded cluster is not reported as healthy', () => {
  const check = (changes: Partial<StatusReport>) => {
    const report = status(changes);
    return [oneLineStatus(report), checkExit(report), readCondition('well').isMet(report)];
  };

  test('a database without a primary', () => {
    const db = resource('db', { role: 'Unpromoted', nodes: ['n1', 'n2'], lacksPromoted: true });
    const cause = 'its agent has set no promotion score on any node';
    const warnings = warningFields([
      statusWarning('NO_PROMOTION_SCORE', `No instance of db is promoted: ${cause}.`, {
        resources: ['db'],
        cause,
      }),
    ]);
    expect(check({ resources: [db], ...warnings })).toEqual([
      'CRITICAL: db has no promoted instance.',
      2,
      false,
    ]);
    expect(brief({ resources: [db], ...warnings })).toContain(
      'its agent has set no promotion score on any node',
    );
  });

  test('a globally-unique clone with a missing instance', () => {
    const reason = 'n1: the node cannot run any more instances; n2: the node cannot run any more instances';
    const missing = [
      {
        resource: 'web:2',
        reason,
        reasonParts: { byNode: [{ nodes: ['n1', 'n2'], why: 'the node cannot run any more instances' }] },
      },
    ];
    const web = resource('web', { nodes: ['n1', 'n2'], missing, sinceMs: NOW_MS - 130_000 });
    expect(check({ resources: [web] })).toEqual(['CRITICAL: web:2 is not running.', 2, false]);
    const text = brief({ resources: [resource('ip'), web] });
    expect(text).toContain('1 of 2 resources has a problem: web.');
    expect(text).toContain('web:2 is not running since 14:07:50 (2 min)');
    expect(text).toContain('n1, n2: the node cannot run any more instances\n    > holdfast resource why web');
  });

  test('the level of a warning decides the exit code, whatever its text and code are', () => {
    const exit = (level: 'critical' | 'warning' | 'note') =>
      checkExit(status(warningFields([{ ...statusWarning('NO_FENCING', 'Reworded.'), level }])));
    expect([exit('note'), exit('warning'), exit('critical')]).toEqual([0, 1, 2]);
  });

  test.each<[string, Partial<StatusReport>]>([
    ['1 of 3 votes, 2 needed.', { quorate: false, leader: null, votes: { total: 3, present: 1, needed: 2 } }],
    ['3 of 3 votes are here, and no leader could be elected.', { quorate: false, leader: null }],
    ['n3 is lost and not proven to be off.', { nodes: [node('n1'), node('n3', { state: 'unclean' })] }],
    ['web is not started: n3 may run it.', { resources: [resource('web', { nodes: [], blocked: true })] }],
    ['No copy of db is promoted.', { resources: [resource('db', { lacksPromoted: true })] }],
  ])('an outage is critical without any warning: %s', (_, changes) => {
    expect(checkExit(status(changes))).toBe(2);
  });

  test('a service that is waiting to start', () => {
    const web = resource('web', {
      role: 'Stopped',
      nodes: [],
      reason: 'waits for the probe of web on n2',
      reasonParts: { waiting: true },
    });
    expect(check({ resources: [web] })).toEqual(['WARNING: web is not running.', 1, false]);
  });

  test('a node that has not received a report from the leader yet', () => {
    expect(oneLineStatus(status({ resources: [], ageMs: null, leader: 'n1' }))).toContain(
      'n1 has just become the leader',
    );
    const early = { resources: [], ageMs: null, leader: 'n2' };
    expect(check(early)).toEqual(['UNKNOWN: n1 has not received a status from the leader yet.', 3, false]);
    expect(readCondition('idle').isMet(status(early))).toBe(false);
  });

  test('a stale status on a node that has lost contact with the leader', () => {
    const forecast = ['n1', 'n2', 'n3'].map((member) => ({ member, quorum: true, proof: true, stops: [] }));
    const old = { resources: [resource('web')], forecast, leader: 'n2', ageMs: 40_000 };
    const line = 'UNKNOWN: This status is out of date: n1 has received no recent update from the leader.';
    expect(check(old)).toEqual([line, 3, false]);
    expect(check({ ...old, ageMs: 6_000 })).toEqual([expect.stringMatching(/^OK: /), 0, true]);
  });

  test('an option that stops all resources is reported as one problem, with the command that reverts it', () => {
    const stopped = {
      role: 'Stopped' as const,
      nodes: [],
      reason: 'n1: the resource is not assigned to any node',
    };
    const resources = [resource('power', { ...stopped, agent: 'stonith:x' }), resource('web', stopped)];
    const remedy = { purpose: 'To let them start', arguments: ['configure', 'property', 'x=false'] };
    const warned = warningFields([statusWarning('ALL_RESOURCES_STOPPED', 'All are stopped.', { remedy })]);
    const forecast = ['n1', 'n2', 'n3'].map((member) => ({ member, quorum: true, proof: true, stops: [] }));
    const text = brief({ resources, ...warned, forecast });
    expect(text).toContain('1 of 1 resource is not running: web.\n');
    expect(text.match(/^!/gm)).toHaveLength(1);
    expect(text).toContain('> holdfast configure property x=false');
    expect(check({ resources, ...warned })[1]).toBe(2);
  });

  test('the forecast does not claim full redundancy when a service already has a problem', () => {
    const forecast = ['n1', 'n2', 'n3'].map((member) => ({ member, quorum: true, proof: true, stops: [] }));
    expect(brief({ forecast }).replaceAll('\n', ' ')).toContain(
      'All 2 resources are running. The cluster can survive the failure of any 1 of 3 nodes.',
    );
    const db = resource('db', { role: 'Unpromoted', nodes: ['n2', 'n3'], lacksPromoted: true });
    const text = brief({ forecast, resources: [resource('ip'), db] }).replaceAll('\n', ' ');
    expect(text).toContain(
      '1 of 2 resources has a problem: db. The other resources would survive the failure of any 1 of 3 nodes.',
    );
  });

  test('the forecast names the loss of the only promotable instance, with its cause', () => {
    const stops = [
      {
        resource: 'db',
        unpromoted: true,
        reason: 'its agent does not currently allow any other instance to be promoted',
      } as const,
      { resource: 'ip', reason: 'n2, n3: banned by ip-with-db' },
    ];
    const forecast = [{ member: 'n1', quorum: true, proof: true, stops }];
    const others = ['n2', 'n3'].map((member) => ({ member, quorum: true, proof: true, stops: [] }));
    expect(brief({ forecast: [...forecast, ...others] }).replaceAll('\n', ' ')).toContain(
      'A failure of n1 would stop ip and leave db without a promoted instance: ' +
        'its agent does not currently allow any other instance to be promoted.',
    );
  });

  test('the forecast tells writes that wait from a missing primary', () => {
    const stops = [{ resource: 'db', unpromoted: true, blocksWrites: true, reason: 'no replica' } as const];
    const forecast = [
      { member: 'n1', quorum: true, proof: true, stops: [] },
      { member: 'n2', quorum: true, proof: true, stops },
    ];
    expect(brief({ forecast }).replaceAll('\n', ' ')).toContain(
      'A failure of n2 would make the writes to db wait: no replica.',
    );
  });

  test('the forecast for several services gives the reason of the one that the others depend on', () => {
    const stops = [
      { resource: 'db', reason: 'n2: banned by loc-7' },
      { resource: 'ip', reason: 'n2: banned by ip-with-db' },
    ];
    const loss = { member: 'n1', quorum: true, proof: true };
    expect(lossOf({ ...loss, stops })).toBe(
      'A failure of n1 would stop db, ip: db cannot run on any other node (n2: banned by loc-7).',
    );
    const alike = stops.map(({ resource }) => ({ resource, reason: 'n2: the node is in standby' }));
    expect(lossOf({ ...loss, stops: alike })).toBe(
      'A failure of n1 would stop db, ip (n2: the node is in standby).',
    );
  });

  test('a starting instance is reported with its own node', () => {
    const instances = ['n1', 'n2'].map((on) => ({ id: 'web', node: on, failed: false }));
    const [first, second] = instances.map(
      (each, at) => ({ ...each, role: at === 0 ? 'Starting' : 'Stopping' }) as const,
    );
    const web = resource('web', { role: 'Starting', nodes: ['n1', 'n2'], copies: [first!, second!] });
    expect(check({ resources: [web] })).toEqual(['WARNING: web is starting on n1.', 1, false]);
    const both = [web, { ...web, id: 'db' }];
    expect(check({ resources: both })).toEqual(['WARNING: web, db are starting on n1.', 1, false]);
  });

  test('the one-line status drops the lead-in of a suggested command', () => {
    const remedy = { purpose: 'To turn it off', arguments: ['maintenance', 'off'] };
    const warned = warningFields([statusWarning('CLUSTER_MAINTENANCE', 'It is in maintenance.', { remedy })]);
    expect(check(warned)[0]).toBe('WARNING: It is in maintenance.');
  });

  test('resources with the same problem are reported in one line', () => {
    const idle = (id: string) => resource(id, { role: 'Stopped', nodes: [], reason: `banned by ${id}-home` });
    const resources = ['a', 'b', 'c', 'd', 'e'].map(idle);
    expect(check({ resources })[0]).toBe('CRITICAL: a, b, c and 2 more are not running.');
  });

  test('a fence device that some nodes cannot reach', () => {
    const unreached = ['n2', 'n3'].map((member) => ({ member, device: 'power', problem: 'timed out' }));
    const fencing = { configured: true, unsafe: false, pending: [], history: [], unreached };
    expect(brief({ fencing }).replace(/\n +/g, ' ')).toContain(
      '- n2, n3 cannot reach fence device power timed out',
    );
    expect(check({ fencing })[1]).toBe(0);
  });

  test('a node that may miss a poison pill is a warning', () => {
    const unreached = [{ member: 'n2', device: 'disk', problem: 'sbd is not running' }];
    const fencing = { configured: true, unsafe: false, pending: [], history: [], unreached };
    const resources = [resource('ip'), resource('disk', { agent: 'stonith:fence_sbd' })];
    expect(check({ fencing, resources })[1]).toBe(1);
  });

  test('a stopped fence device is not an outage, and is a warning only if it has failed', () => {
    const power = resource('power', { agent: 'stonith:fence_x', role: 'Stopped', nodes: [] });
    const ip = resource('ip');
    expect(check({ resources: [ip, power] })[1]).toBe(0);
    expect(check({ resources: [ip, { ...power, failed: true }] })).toEqual([
      'WARNING: power has failed.',
      1,
      true,
    ]);
  });

  test('a service that is waiting for a lost node to be fenced shows that reason', () => {
    const nodes = [node('n1'), node('n2'), node('n3', { state: 'unclean' })];
    const web = resource('web', { role: 'Stopped', nodes: [] });
    expect(brief({ nodes, resources: [web] })).toContain('waiting for n3 to be fenced');
  });

  test('the lack of redundancy is reported only once', () => {
    const warning = '2 of 3 votes, without n3. No redundancy: one more node failure loses quorum.';
    const warnings = warningFields([statusWarning('QUORUM_AT_RISK', warning)]);
    const votes = { total: 3, present: 2, needed: 2 };
    const forecast = ['n1', 'n2'].map((member) => ({ member, quorum: false, proof: true, stops: [] }));
    const text = brief({ votes, ...warnings, forecast }).replace(/\s+/g, ' ');
    expect(text.match(/No redundancy: one more node failure loses quorum/g)).toHaveLength(1);
    expect(text).not.toContain('without n3');
    expect(brief({ votes, ...warnings }).replace(/\s+/g, ' ')).toContain(warning);
  });

  test('services that are not monitored', () => {
    const web = resource('web', { managed: false, maintenance: true });
    const one = brief({ resources: [resource('ip'), web], nodes: [node('n1', { maintenance: true })] });
    expect(one).toContain(
      'All 2 resources are running, as far as is known: 1 of them\nis in maintenance mode and not monitored.',
    );
    expect(one).toContain('holdfast node maintenance n1 off');
    expect(brief({ resources: [web] })).toContain(
      'The only resource is running, as far as is known: it is in\nmaintenance mode',
    );
  });

  test('a stopped unmanaged service, with the reason given once for all nodes', () => {
    const why = 'the resource is unmanaged, so the cluster does not move it';
    const reason = ['n1', 'n2', 'n3'].map((name) => `${name}: ${why}`).join('; ');
    const byNode = reasonsByNode(['n1', 'n2', 'n3'].map((name) => ({ node: name, whyNot: why })));
    const web = resource('web', {
      managed: false,
      role: 'Stopped',
      nodes: [],
      reason,
      reasonParts: { byNode },
    });
    const text = brief({ resources: [web] }).replace(/\n +/g, ' ');
    expect(text).toContain(`! web is not running n1, n2, n3: ${why} > holdfast resource manage web`);
    expect(text).not.toContain('- web');
  });

  test('a running service that would not be restarted', () => {
    expect(brief({ resources: [resource('web', { managed: false })] })).toContain('web is unmanaged');
    expect(brief({ resources: [resource('web', { managed: false, maintenance: true })] })).toContain(
      'web is in maintenance mode',
    );
  });
});
