import type { ClusterInformation, GraphAction, ResourceHistory } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { parameterDigest } from '../../src/index.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER, scheduledActions } from '../transition-queries.ts';

function operations(all: Record<string, Record<string, string>>) {
  return Object.entries(all).map(([name, { level, ...values }]) => ({
    id: `web-${name}`,
    name,
    attributes: { interval: '0', ...values },
    params: level === undefined ? [] : attributes({ OCF_CHECK_LEVEL: level }),
    meta: [],
  }));
}

function actions(input: ClusterInformation, options = HOLDFAST): GraphAction[] {
  return scheduledActions(input, options);
}

/** Returns the input with extra node-reported fields added to every resource history. */
function withHistoryFields(input: ClusterInformation, more: Partial<ResourceHistory>): ClusterInformation {
  const nodes = input.status.nodes.map((node) => ({
    ...node,
    resources: node.resources.map((history) => ({ ...history, ...more })),
  }));
  return { ...input, status: { ...input.status, nodes } };
}

describe('the options that a node stores for an instance', () => {
  const web = primitive(
    'web',
    {},
    {
      params: attributes({ port: '80' }),
      operations: operations({ stop: { timeout: '90s', 'on-fail': 'block' }, start: { level: '1' } }),
    },
  );
  const input = cluster({ nodes: [{ name: 'n1', histories: { web: stopped('web') } }], resources: [web] });

  test('are attached to the start: the stop options and the names of start-only parameters', () => {
    const start = actions(input).find((each) => each.operation === 'start');
    expect(start?.copyOptions).toEqual({ stop: { timeout: '90000', 'on-fail': 'block' } });
    expect(start?.ownParameters).toEqual(['OCF_CHECK_LEVEL']);
    expect(start?.attributes).toMatchObject({ port: '80', OCF_CHECK_LEVEL: '1' });
  });

  test('are omitted in Pacemaker mode', () => {
    for (const action of actions(input, PACEMAKER)) {
      expect(action.copyOptions).toBeUndefined();
      expect(action.ownParameters).toBeUndefined();
    }
  });

  test('apply to the stop of an orphaned resource', () => {
    const removed = cluster({ nodes: [{ name: 'n1', histories: { web: started('web') } }], resources: [] });
    const copy = { options: { stop: { timeout: '90000', 'on-fail': 'block' } } };
    const stop = actions(withHistoryFields(removed, { copy })).find((each) => each.operation === 'stop');
    expect(stop?.attributes).toMatchObject({ CRM_meta_timeout: '90000', CRM_meta_on_fail: 'block' });
  });
});

describe('a resource that failed without ever running', () => {
  const failed = [operation('web', 'monitor', 1, 5, 7)];
  const web = (port: string) => primitive('web', {}, { params: attributes({ port }) });
  const triedWith = parameterDigest(new Map([['port', '80']]));
  const operationsAfterProbe = (port: string, neverRan: boolean) => {
    const input = cluster({ nodes: [{ name: 'n1', histories: { web: failed } }], resources: [web(port)] });
    return actions(withHistoryFields(input, neverRan ? { neverRan, triedWith } : { triedWith })).map(
      (each) => each.operation,
    );
  };

  test('stays stopped until its parameters change, and is then probed', () => {
    expect(operationsAfterProbe('80', true)).toEqual([]);
    expect(operationsAfterProbe('81', true)).toContain('monitor');
  });

  test('starts as soon as its parameters are corrected, regardless of its fail count', () => {
    const counts = { 'fail-count-web#start_0': 'INFINITY' };
    const node = { name: 'n1', histories: { web: [operation('web', 'start', 1, 5)] }, attributes: counts };
    const operationsAfterStart = (port: string) =>
      actions(
        withHistoryFields(cluster({ nodes: [node], resources: [web(port)] }), { neverRan: true, triedWith }),
      ).map((each) => each.operation);
    expect(operationsAfterStart('80')).not.toContain('start');
    expect(operationsAfterStart('81')).toEqual(
      expect.arrayContaining(['monitor', 'clear_failcount', 'start']),
    );
  });

  test('is not probed again on a node where it may be active', () => {
    expect(operationsAfterProbe('81', false)).not.toContain('monitor');
  });
});
