import { describe, expect, it } from 'vitest';
import { viewCluster } from '../../src/view/view-cluster.ts';
import { viewPeriod } from '../../src/view/view-history.ts';
import { sampleStatus } from '../sample-status.ts';

describe('the cluster view of the dashboard', () => {
  it('lists the tickets, whose state is unknown without quorum', () => {
    const tickets = [{ id: 'main', granted: true, standby: true, managedBy: 'booth' as const, usedBy: [] }];
    expect(viewCluster(sampleStatus({ tickets })).tickets).toEqual([
      { id: 'main', state: 'granted, in standby, managed by booth', isLapsed: false },
    ]);
    expect(viewCluster(sampleStatus({ tickets, quorate: false })).tickets?.[0]?.state).toBe('unknown');
  });

  it('contains the summary sentence and the placement', () => {
    const { sentence, level, resources, members } = viewCluster(sampleStatus());
    expect([sentence, level]).toEqual(['The only resource is running.', 'well']);
    expect(resources[0]).toMatchObject({ state: 'running', copies: { n1: 'S' } });
    expect(members.map(({ name, runs, marks }) => [name, runs, marks])).toEqual([
      ['n1', 1, ['leader']],
      ['n2', 0, []],
    ]);
  });

  it('offers the action that fixes a problem', () => {
    const [web] = sampleStatus().resources;
    const failure = { resource: 'web', node: 'n1', operation: 'monitor', rcCode: 7, exitReason: null };
    const status = sampleStatus({
      resources: [{ ...web!, nodes: [], role: 'Stopped', failed: true }],
      failures: [{ ...failure, failCount: 1, atMs: 1 }],
    });
    expect(viewCluster(status).problems[0]).toMatchObject({
      level: 'critical',
      help: 'holdfast resource cleanup web',
      action: { about: 'resource', kind: 'cleanup', name: 'web' },
    });
  });

  it('states the cause of a failure once, with the remedy of each resource', () => {
    const [web] = sampleStatus().resources;
    const failure = { operation: 'start', rcCode: 1, exitReason: 'bad directive', failCount: 1, atMs: 1 };
    const status = sampleStatus({
      resources: ['web', 'mail'].map((id) => ({ ...web!, id, nodes: [], role: 'Stopped' })),
      failures: ['web', 'mail'].flatMap((resource) =>
        ['n1', 'n2'].map((node) => ({ ...failure, resource, node })),
      ),
    });
    expect(viewCluster(status).resources[1]).toMatchObject({
      failedOn: ['n1', 'n2'],
      failure: { cause: 'bad directive (start failed on n1, n2)', help: 'holdfast resource cleanup mail' },
    });
  });

  it('lists a resource that is down above a deleted one with more downtime', () => {
    const status = sampleStatus({ resources: [{ ...sampleStatus().resources[0]!, sinceMs: 9000 }] });
    const ended = {
      event: 'outages-ended',
      fields: { outages: [{ resource: 'old', sinceMs: 0, untilMs: 8000 }] },
    };
    const { downtime } = viewPeriod([ended as never], status, { sinceMs: 0, untilMs: 10_000 });
    expect(downtime.map(({ resource }) => resource)).toEqual(['web', 'old']);
  });

  it('does not show a clone with a missing instance as running', () => {
    const [web] = sampleStatus().resources;
    const state = (reason?: string) => {
      const missing = [{ resource: 'web:1', ...(reason === undefined ? {} : { reason }) }];
      return viewCluster(sampleStatus({ resources: [{ ...web!, missing }] })).resources[0];
    };
    expect(state('n2: banned')).toMatchObject({ state: '1 missing', level: 'critical' });
    expect(state()).toMatchObject({ state: '1 missing', level: 'warning' });
  });

  it('shows only locally known state in a minority partition', () => {
    const [web] = sampleStatus().resources;
    const votes = { total: 3, present: 1, needed: 2 };
    const status = sampleStatus({ quorate: false, leader: null, votes, resources: [{ ...web!, nodes: [] }] });
    expect(viewCluster(status).resources[0]).toMatchObject({ state: 'unknown', level: 'note' });
  });
});

it('marks the lost node on which a blocked resource last ran', () => {
  const { nodes, resources } = sampleStatus();
  const view = viewCluster(
    sampleStatus({
      nodes: [nodes[0]!, { ...nodes[1]!, state: 'unclean' }],
      resources: [{ ...resources[0]!, role: 'Stopped', nodes: [], blocked: true, mayRunOn: ['n2'] }],
    }),
  );
  expect(view.resources[0]?.lastSeen).toEqual(['n2']);
});
