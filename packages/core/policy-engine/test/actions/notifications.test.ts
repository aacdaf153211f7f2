import type { Clone, ClusterInformation } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { clone } from '../collective-resources.ts';
import { attributes, cluster, primitive, started, stopped, up } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER, scheduledActions } from '../transition-queries.ts';

/** Builds a cluster with a notifying clone that by default runs on n1 and can start on n2. */
function input(notify = 'true', up = ['n1'], standby: readonly string[] = []): ClusterInformation {
  const clone: Clone = {
    kind: 'clone',
    id: 'c',
    meta: attributes({ notify }),
    params: [],
    child: primitive('a'),
  };
  const nodes = ['n1', 'n2'].map((name) => ({
    name,
    attributes: { standby: String(standby.includes(name)) },
    histories: { a: up.includes(name) ? started('a') : stopped('a') },
  }));
  return cluster({ nodes, resources: [clone] });
}

/** Returns the notify actions of the instances as `TYPE OPERATION NODE`. */
const notified = (given: ClusterInformation): string[] =>
  scheduledActions(given)
    .filter(({ operation, kind }) => operation === 'notify' && kind === 'resource')
    .map(
      ({ attributes: variables, onNode }) =>
        `${variables['CRM_meta_notify_type']} ${variables['CRM_meta_notify_operation']} ${onNode}`,
    )
    .sort();

describe('notifications', () => {
  test('go to the active instances before a start, and to all instances after it', () => {
    expect(notified(input())).toEqual(['post start n1', 'post start n2', 'pre start n1']);
  });

  test('go to all instances before a stop, and to the remaining instances after it', () => {
    expect(notified(input('true', ['n1', 'n2'], ['n2']))).toEqual([
      'post stop n1',
      'pre stop n1',
      'pre stop n2',
    ]);
  });

  test('go to the started instances after a start, even if another instance is stuck on a lost node', () => {
    const [notifying] = input().configuration.resources;
    const nodes = [
      { name: 'n1', histories: { a: stopped('a') } },
      { name: 'n2', histories: { a: stopped('a') } },
      { name: 'n3', online: false, histories: { a: started('a') } },
    ];
    // With `shutdown-lock`, the history of a lost node is unpacked even though fencing is disabled.
    const options = { 'shutdown-lock': 'true' };
    const given = cluster({ nodes, resources: [notifying as Clone], options });
    expect(notified(given)).toEqual(['post start n1', 'post start n2']);
  });

  test('do not go after a stop to a multiply active instance that stays on its expected node', () => {
    const meta = { notify: 'true', 'globally-unique': 'true' };
    const child = primitive('a', { 'multiple-active': 'stop_unexpected' });
    const nodes = ['n1', 'n2'].map((name) => ({ name, histories: up('a:0') }));
    expect(notified(cluster({ nodes, resources: [clone('c', child, meta)] })).join()).not.toContain(
      'post stop',
    );
  });

  test('are sent only with notify=true, and only if an instance changes state', () => {
    expect(notified(input('false'))).toEqual([]);
    expect(notified(input('true', ['n1', 'n2']))).toEqual([]);
  });

  test('are ordered before (pre) and after (post) the operation', () => {
    const { synapses } = computeTransition(input()).graph;
    const names = new Map(synapses.map(({ action }) => [action.id, action]));
    const waits = (operationKey: string): string[] =>
      (synapses.find(({ action }) => action.operationKey === operationKey)?.inputs ?? []).map(
        (each) => names.get(each)?.operationKey ?? '',
      );
    expect(waits('c_start_0')).toEqual(['c_confirmed-pre_notify_start_0']);
    expect(waits('c_confirmed-pre_notify_start_0')).toEqual(
      expect.arrayContaining(['c_pre_notify_start_0', 'a_pre_notify_start_0']),
    );
    expect(waits('c_post_notify_running_0')).toEqual(expect.arrayContaining(['c_running_0']));
  });

  test('list the active and starting instances and their nodes', () => {
    const before = scheduledActions(input()).find(
      ({ kind, attributes: variables }) => kind === 'resource' && variables['CRM_meta_notify_type'] === 'pre',
    );
    const variables = Object.entries(before?.attributes ?? {})
      .filter(([name, value]) => name.startsWith('CRM_meta_notify_') && value.trim() !== '')
      .map(([name, value]) => [name.slice('CRM_meta_notify_'.length), value.trim()]);
    expect(Object.fromEntries(variables)).toMatchObject({
      type: 'pre',
      operation: 'start',
      active_resource: 'a:0',
      active_uname: 'n1',
      start_resource: 'a:1',
      start_uname: 'n2',
    });
  });
});

test('sends a pre-notify for the unrunnable start of a cloned group only in Pacemaker mode', () => {
  const group = { kind: 'group' as const, id: 'g', meta: [], params: [], members: [primitive('a')] };
  const c: Clone = { kind: 'clone', id: 'c', meta: attributes({ notify: 'true' }), params: [], child: group };
  const resources = [c, primitive('b', { 'target-role': 'Stopped' })];
  const order = { kind: 'order' as const, id: 'o', first: 'b', ['then']: 'c', sets: [] };
  const given = cluster({ nodes: [{ name: 'n1' }], resources, constraints: [order] });
  const announced = (options = PACEMAKER): boolean =>
    computeTransition(given, options).graph.synapses.some(
      ({ action }) => action.operationKey === 'c_pre_notify_start_0',
    );
  expect(announced()).toBe(true);
  expect(announced(HOLDFAST)).toBe(false);
});
