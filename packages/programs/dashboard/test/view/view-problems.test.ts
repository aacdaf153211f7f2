import type { FenceReport, Incident, StatusReport } from '@holdfast/client';
import { describe, expect, it } from 'vitest';
import { viewCluster } from '../../src/view/view-cluster.ts';
import { sampleStatus } from '../sample-status.ts';

const { resources, nodes, fencing } = sampleStatus();
const web = resources[0]!;
const stopped = { ...web, role: 'Stopped' as const, nodes: [] };
const incident = (changes: Partial<Incident>): Incident => ({
  id: 'iabc123',
  code: 'RESOURCE_DOWN',
  severity: 'critical',
  summary: 'summary',
  cause: null,
  help: null,
  nodes: [],
  resources: [],
  sinceMs: 1,
  ...changes,
});
const view = (changes: Partial<StatusReport>, nowMs = 10) => viewCluster(sampleStatus(changes), nowMs);
const attempt: FenceReport = {
  target: 'n2',
  targetIncarnation: 1,
  action: 'reboot',
  device: 'power',
  state: 'failed',
  requestedBy: 'n1',
  reason: 'lost',
  error: 'no login',
  atMs: 5,
};

describe('incidents and problems', () => {
  it('report a problem once, and hide no other', () => {
    const { problems } = view({
      resources: [stopped, { ...stopped, id: 'db', failed: true }],
      incidents: [incident({ resources: ['web'] })],
    });
    expect(problems.map(({ text, reportedBy }) => [text, reportedBy])).toEqual([
      ['web is not running', 'incident'],
      ['db has failed', undefined],
    ]);
  });

  it('keep the command apart from the advice and the precondition, however those are worded', () => {
    const remedy = {
      precondition: 'If holdfast says: holdfast is off',
      arguments: ['node', 'drain', '--clear'],
    };
    const condition = `Check n2. ${remedy.precondition}:`;
    const incidents = [
      incident({ help: `${condition} holdfast node drain --clear`, remedy }),
      incident({ help: 'Check n2.' }),
    ];
    expect(view({ incidents }).incidents.map((each) => [each.condition, each.help])).toEqual([
      [condition, 'holdfast node drain --clear'],
      ['Check n2.', undefined],
    ]);
  });

  it('show nothing as well without quorum', () => {
    const { resources, problems, fencing, members } = view({
      quorate: false,
      leader: null,
      votes: { total: 3, present: 1, needed: 2 },
      resources: [
        web,
        { ...stopped, id: 'db', lastSeen: [{ id: 'db', node: 'n2', role: 'Started', failed: false }] },
      ],
      incidents: [incident({ code: 'NO_QUORUM' })],
    });
    expect(resources).toMatchObject([
      { level: 'note', state: 'running here' },
      { level: 'note', state: 'unknown', lastSeen: ['n2'] },
    ]);
    expect([fencing.level, members[1]?.unknown, problems[0]?.reportedBy]).toEqual(['note', true, 'incident']);
  });
});

describe('the state of fencing', () => {
  const lost = {
    nodes: [nodes[0]!, { ...nodes[1]!, state: 'unclean' as const }],
    fencing: { ...fencing, history: [attempt] },
  };

  it.each<[string, Partial<StatusReport>, string]>([
    [
      'a failed device',
      { resources: [{ ...stopped, id: 'power', agent: 'stonith:fence_x', failed: true }] },
      'warning',
    ],
    [
      'an unreachable device',
      { fencing: { ...fencing, unreached: [{ member: 'n1', device: 'power', problem: 'timeout' }] } },
      'warning',
    ],
    ['a failed attempt on an online node', { fencing: lost.fencing }, 'warning'],
    ['a failed attempt on a lost node', lost, 'critical'],
    [
      'its incident',
      { ...lost, incidents: [incident({ code: 'FENCING_FAILED', nodes: ['n2'] })] },
      'critical',
    ],
  ])('reports %s once', (_, changes, expected) => {
    const { level, text, failures } = view(changes).fencing;
    expect([level, failures.length]).toEqual([expected, 1]);
    expect(text).not.toContain('Configured');
  });

  it('names a disabled device, and the command that enables it', () => {
    const resources = [{ ...stopped, id: 'power', agent: 'stonith:fence_x', disabled: true }];
    const { text } = view({ resources, fencing: { ...fencing, configured: false } }).fencing;
    expect(text).toMatch(/^Disabled: .*holdfast resource start power/);
  });

  it('is well again after a success, or an hour after a failure on an online node', () => {
    const history = [attempt, { ...attempt, state: 'done' as const, atMs: 6 }];
    expect(view({ fencing: { ...fencing, history } }).fencing.level).toBe('well');
    expect(view({ fencing: lost.fencing }, 3_700_000).fencing.level).toBe('well');
  });
});
