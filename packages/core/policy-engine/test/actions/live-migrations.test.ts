import type { Bundle, Clone, Constraint, OperationDefinition, OperationRecord } from '@holdfast/model';
import { expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const STOPPED_ROLE_MONITOR: OperationDefinition = {
  id: 'm',
  name: 'monitor',
  attributes: { interval: '10', role: 'Stopped' },
  params: [],
  meta: [],
};
const MONITORED: OperationRecord = {
  ...operation('a', 'monitor', 3),
  id: 'a_monitor_10000',
  intervalMs: 10_000,
};

function actionKeys(input: ReturnType<typeof cluster>, options?: ComputeOptions): string[] {
  const { synapses } = computeTransition(input, options).graph;
  return synapses.map(({ action }) => `${action.operationKey} ${action.onNode ?? ''}`.trim());
}

test('does not reschedule a monitor that is already active on the source of a live migration', () => {
  const moves = (allowMigrate: string): string[] =>
    actionKeys(
      cluster({
        nodes: [
          { name: 'n1', attributes: { standby: 'true' }, histories: { a: [...started('a'), MONITORED] } },
          { name: 'n2', histories: { a: stopped('a') } },
        ],
        resources: [
          primitive('a', { 'allow-migrate': allowMigrate }, { operations: [STOPPED_ROLE_MONITOR] }),
        ],
      }),
    );
  expect(moves('false')).toContain('a_monitor_10000 n1');
  expect(moves('true')).toContain('a_migrate_to_0 n1');
  expect(moves('true')).not.toContain('a_monitor_10000 n1');
});

test('live-migrates a promoted instance only in Pacemaker mode', () => {
  const clone: Clone = {
    kind: 'clone',
    id: 'c',
    meta: attributes({ promotable: 'true', 'clone-max': '1' }),
    params: [],
    child: primitive('a', { 'allow-migrate': 'true' }),
  };
  const promoted = [...started('a'), operation('a', 'promote', 3)];
  const input = cluster({
    nodes: [
      { name: 'n1', attributes: { standby: 'true' }, histories: { a: promoted } },
      { name: 'n2', attributes: { 'master-a': '10' }, histories: { a: stopped('a') } },
    ],
    resources: [clone],
  });
  expect(actionKeys(input, PACEMAKER)).toContain('a_migrate_to_0 n1');
  expect(actionKeys(input, PACEMAKER)).toContain('a_promote_0 n2');
  expect(actionKeys(input, HOLDFAST)).not.toContain('a_migrate_to_0 n1');
  expect(actionKeys(input, HOLDFAST)).toContain('a_demote_0 n1');
});

test('schedules no Stopped-role monitor on the target of an unmanaged migration from a lost node', () => {
  const pending: OperationRecord = {
    ...operation('a', 'migrate_to', -1, 193),
    opStatus: -1,
    migrateSource: 'n2',
    migrateTarget: 'n1',
  };
  const input = cluster({
    nodes: [{ name: 'n1' }, { name: 'n2', online: false, histories: { a: [pending] } }],
    resources: [primitive('a', {}, { operations: [STOPPED_ROLE_MONITOR] })],
    // With fencing enabled and no fence device, all resources are unmanaged.
    options: { 'fencing-enabled': 'true' },
  });
  expect(actionKeys(input)).toEqual(['a_monitor_0 n1']);
});

test('by default, neither migrates to nor starts on a guest whose connection cannot start', () => {
  const prefers: Constraint = {
    kind: 'location',
    id: 'l',
    resource: 'a',
    node: 'g',
    score: '100',
    sets: [],
    rules: [],
  };
  const moves = (allowMigrate: string, connected: OperationRecord[]): string[] =>
    actionKeys(
      cluster({
        nodes: [{ name: 'n1', histories: { vm: started('vm'), g: connected, a: started('a') } }],
        resources: [
          primitive('vm', { 'remote-node': 'g' }),
          primitive('a', { 'allow-migrate': allowMigrate }),
        ],
        constraints: [prefers],
        // In an opt-in cluster no node is allowed to run the connection.
        options: { 'symmetric-cluster': 'false' },
      }),
      HOLDFAST,
    ).filter((key) => key.startsWith('a_'));
  for (const allowMigrate of ['true', 'false'])
    expect(moves(allowMigrate, stopped('g'))).toEqual(['a_stop_0 n1']);
});

test('does not live-migrate bundle containers by default', () => {
  const bundle: Bundle = {
    kind: 'bundle',
    id: 'b',
    meta: attributes({ 'allow-migrate': 'true' }),
    params: [],
    container: { runtime: 'podman', attributes: { image: 'x', replicas: '1' } },
    storage: [],
  };
  const { status, ...rest } = cluster({
    nodes: [
      { name: 'n1', attributes: { standby: 'true' }, histories: { 'b-podman-0': started('b-podman-0') } },
      { name: 'n2', histories: { 'b-podman-0': stopped('b-podman-0') } },
    ],
    resources: [bundle],
  });
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((each) => ({ ...each, provider: 'heartbeat', type: 'podman' })),
  }));
  const input = { ...rest, status: { ...status, nodes } };
  expect(actionKeys(input, PACEMAKER)).toContain('b-podman-0_migrate_to_0 n1');
  expect(actionKeys(input, HOLDFAST)).not.toContain('b-podman-0_migrate_to_0 n1');
  expect(actionKeys(input, HOLDFAST)).toContain('b-podman-0_start_0 n2');
});

test('schedules a Stopped-role monitor on the source after an unmanaged resource has migrated', () => {
  const endpoints = { migrateSource: 'n1', migrateTarget: 'n2' };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: [{ ...operation('a', 'migrate_to', 4), ...endpoints }] } },
      { name: 'n2', histories: { a: [{ ...operation('a', 'migrate_from', 5), ...endpoints }] } },
    ],
    resources: [primitive('a', {}, { operations: [STOPPED_ROLE_MONITOR] })],
    options: { 'fencing-enabled': 'true' },
  });
  expect(actionKeys(input)).toEqual(['a_monitor_10000 n1']);
});
