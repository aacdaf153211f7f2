import type { Clone, ClusterInformation, Constraint, Resource, ResourceHistory } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { type ComputeOptions, computeTransition } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

type Operations = ResourceHistory['operations'];

/** Returns the decisions for a group whose first member is unmanaged. */
function decisions(data: Operations, address: Operations, options = HOLDFAST): string[] {
  const input = cluster({
    nodes: [{ name: 'n1', histories: { data, address } }],
    resources: [
      {
        kind: 'group',
        id: 'site',
        meta: [],
        params: [],
        members: [primitive('data', { 'is-managed': 'false' }), primitive('address')],
      },
    ],
  });
  return decided(input, options);
}

function decided(input: ClusterInformation, options: ComputeOptions): string[] {
  return computeTransition(input, options).decisions.map(
    ({ verb, subject, blocked }) => `${verb} ${subject}${blocked ? ' (blocked)' : ''}`,
  );
}

const FAILED_PROBE = [operation('data', 'monitor', 1, 1, 7)];
const STOPPED = [operation('address', 'monitor', 1, 7, 7)];

describe('the dependent of a failed unmanaged resource', () => {
  // Found by simulator seeds 71216 (without fencing) and 90025 (in maintenance).
  test('does not start by default, because a failed probe does not prove the resource active', () => {
    expect(decisions(FAILED_PROBE, STOPPED)).toEqual(['Start address (blocked)']);
  });

  test('starts in Pacemaker mode', () => {
    expect(decisions(FAILED_PROBE, STOPPED, PACEMAKER)).toEqual(['Start address']);
  });

  test('starts if the resource is healthy', () => {
    expect(decisions(started('data'), STOPPED)).toEqual(['Start address']);
  });

  // Found by simulator seed 101167: a recovery includes a start, so it must also be blocked.
  test('is stopped instead of recovered if it has also failed', () => {
    const failed = [...started('address'), operation('address', 'monitor', 3, 1, 0)];
    expect(decisions(FAILED_PROBE, failed)).toEqual(['Stop address']);
    expect(decisions(FAILED_PROBE, failed, PACEMAKER)).toEqual(['Recover address']);
    expect(decisions(started('data'), failed)).toEqual(['Recover address']);
  });

  test('keeps running if it is already active', () => {
    expect(
      decisions([...started('data'), operation('data', 'monitor', 3, 1, 0)], started('address')),
    ).toEqual([]);
  });
});

describe('the dependent of a group with a blocked member', () => {
  /**
   * Returns the decisions when the second member runs on a node in maintenance, and the rest of the group and `app`
   * could start on the other node.
   */
  function inMaintenance(
    app: Operations,
    options: ComputeOptions,
    needing: Resource = primitive('app'),
  ): string[] {
    const input = cluster({
      nodes: [
        { name: 'n1', histories: { data: stopped('data'), address: stopped('address'), app } },
        {
          name: 'n2',
          histories: { data: stopped('data'), address: started('address'), app: stopped('app') },
        },
      ],
      resources: [
        {
          kind: 'group',
          id: 'site',
          meta: [],
          params: [],
          members: [primitive('data'), primitive('address')],
        },
        needing,
      ],
      constraints: [{ kind: 'order', id: 'after-site', first: 'site', then: needing.id, sets: [] }],
    });
    const { configuration } = input;
    const nodes = configuration.nodes.map((node) =>
      node.name === 'n2' ? { ...node, attributes: attributes({ maintenance: 'true' }) } : node,
    );
    return decided({ ...input, configuration: { ...configuration, nodes } }, options);
  }

  // Found by simulator seed 103824.
  test('does not start by default, because its prerequisite is not in the graph', () => {
    expect(inMaintenance(stopped('app'), HOLDFAST)).toEqual(['Start data (blocked)', 'Start app (blocked)']);
  });

  test('starts in Pacemaker mode', () => {
    expect(inMaintenance(stopped('app'), PACEMAKER)).toEqual(['Start data (blocked)', 'Start app']);
  });

  // Found by simulator seed 123558: the dependent restarted while a group member was stopped.
  test('is stopped if active, and stays stopped until the whole group can run', () => {
    expect(inMaintenance(started('app'), HOLDFAST)).toEqual(['Start data (blocked)', 'Stop app']);
    expect(inMaintenance(started('app'), PACEMAKER)).toEqual(['Start data (blocked)', 'Restart app']);
  });

  test('does not restart in every transition if it is a clone', () => {
    const apps: Clone = { kind: 'clone', id: 'apps', meta: [], params: [], child: primitive('app') };
    expect(inMaintenance(started('app'), HOLDFAST, apps)).toEqual(['Start data (blocked)', 'Stop app:0']);
    expect(inMaintenance(started('app'), PACEMAKER, apps)).toEqual(['Start data (blocked)', 'Restart app:0']);
  });
});

test.each(['start', 'stop'])(
  'a resource ordered to %s after an unrunnable stop does not restart in every transition',
  (thenAction) => {
    const nodes = [
      { name: 'n1', histories: { app: started('app') } },
      { name: 'n2', online: false, histories: { old: started('old') } },
    ];
    const constraints: Constraint[] = [
      { kind: 'order', id: 'o', first: 'old', firstAction: 'stop', then: 'app', thenAction, sets: [] },
    ];
    // With `shutdown-lock`, the histories of offline nodes are also unpacked.
    const options = { 'shutdown-lock': 'true' };
    const resources = [primitive('old', { 'target-role': 'Stopped' }), primitive('app')];
    const input = cluster({ nodes, resources, constraints, options });
    expect(decided(input, HOLDFAST)).toEqual(['Stop old (blocked)']);
    expect(decided(input, PACEMAKER)).toEqual(['Stop old (blocked)', 'Restart app']);
  },
);
