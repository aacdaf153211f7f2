import { assess, headlineOf, IncidentDetector, type ResourceState } from '@holdfast/health';
import { type InstanceState, summarizeResource } from '@holdfast/policy-engine';
import type { ResourceReport, StatusReport } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { DegradedTracker } from '../../../packages/core/status/src/degraded-tracker.ts';
import { obstacleToStart } from '../../../packages/core/status/src/drain/drain-obstacles.ts';
import { oneLineStatus } from '../../../packages/libraries/admin/src/status/one-line-status.ts';
import { readCondition } from '../../../packages/libraries/admin/src/status/wait-condition.ts';
import { healthProblem } from '../../../packages/monitoring/drills/src/prepare-drill.ts';
import { evaluateHealthCheck } from '../../../packages/monitoring/health-checks/src/health-check.ts';
import { DowntimeMeter } from '../../../packages/monitoring/metrics/src/downtime-meter.ts';
import { metricsText, node, statusOf } from '../../../packages/monitoring/metrics/test/cluster-fixtures.ts';
import { viewCluster } from '../../../packages/programs/dashboard/src/view/view-cluster.ts';

const NODES = ['n1', 'n2'];
const DELAYS = { outageMs: 10_000, warningMs: 60_000, maintenanceMs: 3_600_000 };

/**
 * The instances on n1 and n2, each as `ROLE`, `ROLE>PENDING` or `ROLE!` if it has failed; the state; and the first
 * part of `status --simple`. Every role appears with every action that can be pending in it.
 */
const CASES: readonly (readonly [
  string,
  ResourceState,
  'OK' | 'WARNING' | 'CRITICAL',
  Partial<ResourceReport>?,
])[] = [
  ['Started', 'running', 'OK'],
  ['Started>monitor', 'running', 'OK'],
  ['Started>reload-agent', 'running', 'OK'],
  ['Started>migrate_to', 'changing', 'OK'],
  ['Started>migrate_from', 'changing', 'OK'],
  ['Started>stop', 'stopping', 'WARNING'],
  ['Started!', 'failed', 'CRITICAL'],
  ['Stopped', 'stopped', 'CRITICAL'],
  ['Stopped>monitor', 'stopped', 'CRITICAL'],
  ['Stopped>start', 'starting', 'WARNING'],
  ['Started Started', 'running', 'OK'],
  ['Started Stopped>start', 'changing', 'OK'],
  ['Started Started>stop', 'changing', 'OK'],
  ['Started Started!', 'degraded', 'WARNING'],
  ['Started Stopped', 'degraded', 'WARNING', { lacking: 1 }],
  ['Started>stop Stopped>start', 'starting', 'WARNING'],
  ['Started! Started!', 'failed', 'CRITICAL'],
  ['Promoted Unpromoted', 'running', 'OK'],
  ['Promoted>notify Unpromoted>notify', 'running', 'OK'],
  ['Promoted Stopped>start', 'changing', 'OK'],
  ['Promoted Unpromoted>stop', 'changing', 'OK'],
  ['Promoted Unpromoted>promote', 'changing', 'OK'],
  ['Promoted Promoted>demote', 'changing', 'OK'],
  ['Promoted Unpromoted!', 'degraded', 'WARNING'],
  ['Promoted! Unpromoted', 'failed', 'CRITICAL'],
  ['Promoted>demote Unpromoted', 'demoting', 'WARNING'],
  ['Promoted>stop Unpromoted', 'unpromoted', 'CRITICAL'],
  ['Unpromoted Unpromoted', 'unpromoted', 'CRITICAL'],
  ['Unpromoted Unpromoted>promote', 'promoting', 'WARNING'],
  ['Unpromoted>promote', 'promoting', 'WARNING'],
  ['Unpromoted>stop', 'stopping', 'WARNING'],
];

function instanceOf(text: string, at: number, isPromotable: boolean): InstanceState {
  const [role, pending = null] = text.replace('!', '').split('>');
  const flags = {
    managed: true,
    maintenance: false,
    disabled: false,
    degraded: false,
    blocked: false,
    removed: false,
  };
  return {
    id: 'db',
    resource: 'db',
    agent: 'ocf:test:db',
    node: role === 'Stopped' && pending === null ? null : (NODES[at] ?? null),
    role: role as InstanceState['role'],
    pending,
    failed: text.endsWith('!'),
    ...flags,
    ...(isPromotable && { toBePromoted: true }),
  };
}

function statusWith(instances: string, more: Partial<ResourceReport> = {}): StatusReport {
  const states = instances.split(' ').map((each, at) => instanceOf(each, at, /romoted/.test(instances)));
  const resource = { ...summarizeResource('db', [], states), reason: null, ...more };
  // A resource lacks an instance, or has a failed one, only after a failure.
  const failed = states.findIndex((each) => each.failed || (more.lacking && each.node === null));
  const failure = { resource: 'db', operation: 'start', rcCode: 1, exitReason: null, failCount: 1, atMs: 0 };
  const status = statusOf({
    nodes: [...NODES, 'n3'].map((name) => node(name)),
    resources: [resource],
    failures: failed < 0 ? [] : [{ ...failure, node: NODES[failed] ?? '' }],
    transition: { id: '1.1', state: 'idle', pending: 0, done: 0 },
  });
  return new DegradedTracker(undefined).stamp(status, 0);
}

function incidentsAfterLong(status: StatusReport): string[] {
  const detector = new IncidentDetector(() => 'i1');
  const later = { nowMs: DELAYS.warningMs, wallMs: DELAYS.warningMs };
  for (const now of [{ nowMs: 0, wallMs: 0 }, later]) detector.observe(status, [], now);
  return detector.decide([], DELAYS, later, true).map(({ incident }) => incident.code);
}

function downtimeAfterLong(status: StatusReport): number | undefined {
  const meter = new DowntimeMeter();
  meter.observe(status, 0);
  return [...meter.samples(30_000)][0]?.value;
}

function balancerSendsClients(status: StatusReport, isPromotable: boolean): boolean {
  return NODES.some((answeredBy) => {
    const view = { status: { ...status, answeredBy }, replicationOf: () => undefined };
    return (
      evaluateHealthCheck(view, { resource: 'db', ...(isPromotable && { role: 'primary' }) }).state === 'up'
    );
  });
}

test.for(CASES)(
  'every view agrees that a resource with the instances "%s" is %s',
  async ([text, state, level, more]) => {
    const status = statusWith(text, more);
    const isWhole = state === 'running';
    const serves = isWhole || state === 'changing' || state === 'degraded';
    const isFaultless = serves && state !== 'degraded';
    const row = viewCluster(status).resources[0];
    expect({
      state: assess(status).resources[0]?.state,
      headline: headlineOf(status) === 'The only resource is running.',
      namesIt: headlineOf(status).endsWith(': db.'),
      simple: oneLineStatus(status).split(':')[0],
      waitWell: readCondition('well').isMet(status),
      metric: /^holdfast_resource_up\{resource="db"\} (\d)$/m.exec(await metricsText({ status }))?.[1],
      downtime: downtimeAfterLong(status),
      incidents: incidentsAfterLong(status),
      dashboard: row?.level,
      drill: healthProblem(status) === undefined,
      drain:
        obstacleToStart(
          { node: 'n3', resources: [] },
          { status, leaving: [], keepsQuorum: true, lagging: [], costs: [] },
        ) === undefined,
      balancer: balancerSendsClients(status, /romoted/.test(text)),
    }).toEqual({
      state,
      headline: isFaultless,
      namesIt: !isFaultless,
      simple: level,
      waitWell: isWhole,
      metric: serves ? '1' : '0',
      downtime: serves ? 0 : 30,
      incidents: isFaultless ? [] : [serves ? 'RESOURCE_DEGRADED' : 'RESOURCE_DOWN'],
      dashboard: isWhole ? 'well' : level === 'OK' ? 'note' : level.toLowerCase(),
      drill: isWhole,
      drain: isFaultless,
      balancer: serves,
    });
  },
);

test.for(CASES)(
  'a wait for "%s" to run or be promoted succeeds only if that is finished',
  ([text, , , more]) => {
    const status = statusWith(text, more);
    const instances = text.split(' ').filter((each) => each !== 'Stopped' && each !== 'Stopped>monitor');
    const isSteady = (each: string) => !/!|>(start|stop|promote|demote|migrate)/.test(each);
    expect(readCondition('db=running').isMet(status)).toBe(instances.length > 0 && instances.every(isSteady));
    expect(readCondition('db=promoted').isMet(status)).toBe(
      instances.some((each) => each.startsWith('Promoted') && isSteady(each)),
    );
  },
);

test.each(['unknown', 'unclean'] as const)(
  'no view says that a resource on an %s node runs',
  async (state) => {
    const status = { ...statusWith('Started'), nodes: [node('n1', { state }), node('n2')] };
    expect(assess(status).resources[0]?.service).toBe('unknown');
    expect(['well', 'db=running'].map((each) => readCondition(each).isMet(status))).toEqual([false, false]);
    expect(await metricsText({ status })).not.toContain('holdfast_resource_up{');
    expect(viewCluster(status).resources[0]?.state).toBe('unknown');
  },
);
