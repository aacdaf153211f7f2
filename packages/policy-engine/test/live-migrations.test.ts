import type { Bundle, Clone, Constraint, OperationDefinition, OperationRecord } from '@holdfast/model';
import { expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../src/index.ts';
import { HOLDFAST, PACEMAKER } from './planned.ts';
import { attributes, cluster, operation, primitive, started, stopped } from './small-cluster.ts';

const AS_STOPPED: OperationDefinition = {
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

function planned(input: ReturnType<typeof cluster>, options?: ComputeOptions): string[] {
  const { synapses } = computeTransition(input, options).graph;
  return synapses.map(({ action }) => `${action.operationKey} ${action.onNode ?? ''}`.trim());
}

test('a monitor that the source of a live migration has already is not scheduled there again', () => {
  const moves = (allowMigrate: string): string[] =>
    planned(
      cluster({
        nodes: [
          { name: 'n1', attributes: { standby: 'true' }, histories: { a: [...started('a'), MONITORED] } },
          { name: 'n2', histories: { a: stopped('a') } },
        ],
        resources: [primitive('a', { 'allow-migrate': allowMigrate }, { operations: [AS_STOPPED] })],
      }),
    );
  expect(moves('false')).toContain('a_monitor_10000 n1');
  expect(moves('true')).toContain('a_migrate_to_0 n1');
  expect(moves('true')).not.toContain('a_monitor_10000 n1');
});

test('an instance that is promoted before and after migrates alive, but not in a running cluster', () => {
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
  expect(planned(input, PACEMAKER)).toContain('a_migrate_to_0 n1');
  expect(planned(input, PACEMAKER)).toContain('a_promote_0 n2');
  expect(planned(input, HOLDFAST)).not.toContain('a_migrate_to_0 n1');
  expect(planned(input, HOLDFAST)).toContain('a_demote_0 n1');
});

test('what a lost node was handing over is not monitored as stopped at the target while nobody manages it', () => {
  const pending: OperationRecord = {
    ...operation('a', 'migrate_to', -1, 193),
    opStatus: -1,
    migrateSource: 'n2',
    migrateTarget: 'n1',
  };
  const input = cluster({
    nodes: [{ name: 'n1' }, { name: 'n2', online: false, histories: { a: [pending] } }],
    resources: [primitive('a', {}, { operations: [AS_STOPPED] })],
    // Without a fence device nothing is managed.
    options: { 'fencing-enabled': 'true' },
  });
  expect(planned(input)).toEqual(['a_monitor_0 n1']);
});

test('in a running cluster nothing leaves for a guest whose connection cannot be made, neither alive nor by a start there', () => {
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
    planned(
      cluster({
        nodes: [{ name: 'n1', histories: { vm: started('vm'), g: connected, a: started('a') } }],
        resources: [
          primitive('vm', { 'remote-node': 'g' }),
          primitive('a', { 'allow-migrate': allowMigrate }),
        ],
        constraints: [prefers],
        // So that nothing can have the connection.
        options: { 'symmetric-cluster': 'false' },
      }),
      HOLDFAST,
    ).filter((key) => key.startsWith('a_'));
  for (const allowMigrate of ['true', 'false'])
    expect(moves(allowMigrate, stopped('g'))).toEqual(['a_stop_0 n1']);
});

test('containers of bundles do not migrate alive in a running cluster', () => {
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
  expect(planned(input, PACEMAKER)).toContain('b-podman-0_migrate_to_0 n1');
  expect(planned(input, HOLDFAST)).not.toContain('b-podman-0_migrate_to_0 n1');
  expect(planned(input, HOLDFAST)).toContain('b-podman-0_start_0 n2');
});

test('what came from elsewhere is monitored as stopped at the source while nobody manages it', () => {
  const ends = { migrateSource: 'n1', migrateTarget: 'n2' };
  const input = cluster({
    nodes: [
      { name: 'n1', histories: { a: [{ ...operation('a', 'migrate_to', 4), ...ends }] } },
      { name: 'n2', histories: { a: [{ ...operation('a', 'migrate_from', 5), ...ends }] } },
    ],
    resources: [primitive('a', {}, { operations: [AS_STOPPED] })],
    options: { 'fencing-enabled': 'true' },
  });
  expect(planned(input)).toEqual(['a_monitor_10000 n1']);
});
