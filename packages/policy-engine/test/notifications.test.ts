import type { Clone, ClusterInformation } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../src/index.ts';
import { clone } from './containers.ts';
import { HOLDFAST, PACEMAKER, plannedActions } from './planned.ts';
import { attributes, cluster, primitive, started, stopped, up } from './small-cluster.ts';

/** A clone with notifications is up on n1 and can start on n2. */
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

/** Notifications of instances: their kind, operation and node. */
const notified = (given: ClusterInformation): string[] =>
  plannedActions(given)
    .filter(({ operation, kind }) => operation === 'notify' && kind === 'resource')
    .map(
      ({ attributes: told, onNode }) =>
        `${told['CRM_meta_notify_type']} ${told['CRM_meta_notify_operation']} ${onNode}`,
    )
    .sort();

describe('notifications', () => {
  test('before a start go to what is active, after it to all', () => {
    expect(notified(input())).toEqual(['post start n1', 'post start n2', 'pre start n1']);
  });

  test('before a stop go to all, after it to what is left', () => {
    expect(notified(input('true', ['n1', 'n2'], ['n2']))).toEqual([
      'post stop n1',
      'pre stop n1',
      'pre stop n2',
    ]);
  });

  test('after a start also go to where an instance would be that cannot leave a lost node', () => {
    const [notifying] = input().configuration.resources;
    const nodes = [
      { name: 'n1', histories: { a: stopped('a') } },
      { name: 'n2', histories: { a: stopped('a') } },
      { name: 'n3', online: false, histories: { a: started('a') } },
    ];
    // So what is left on a lost node counts without fencing.
    const options = { 'shutdown-lock': 'true' };
    const given = cluster({ nodes, resources: [notifying as Clone], options });
    expect(notified(given)).toEqual(['post start n1', 'post start n2']);
  });

  test('after a stop do not go to the same instance where it stays, although it is there unexpectedly', () => {
    const meta = { notify: 'true', 'globally-unique': 'true' };
    const child = primitive('a', { 'multiple-active': 'stop_unexpected' });
    const nodes = ['n1', 'n2'].map((name) => ({ name, histories: up('a:0') }));
    expect(notified(cluster({ nodes, resources: [clone('c', child, meta)] })).join()).not.toContain(
      'post stop',
    );
  });

  test('are sent only if asked for, and only if something happens', () => {
    expect(notified(input('false'))).toEqual([]);
    expect(notified(input('true', ['n1', 'n2']))).toEqual([]);
  });

  test('come around the operation: it waits for those before, those after wait for it', () => {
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

  test('tell who is active, who starts and where', () => {
    const before = plannedActions(input()).find(
      ({ kind, attributes: told }) => kind === 'resource' && told['CRM_meta_notify_type'] === 'pre',
    );
    const told = Object.entries(before?.attributes ?? {})
      .filter(([name, value]) => name.startsWith('CRM_meta_notify_') && value.trim() !== '')
      .map(([name, value]) => [name.slice('CRM_meta_notify_'.length), value.trim()]);
    expect(Object.fromEntries(told)).toMatchObject({
      type: 'pre',
      operation: 'start',
      active_resource: 'a:0',
      active_uname: 'n1',
      start_resource: 'a:1',
      start_uname: 'n2',
    });
  });
});

test('a start that cannot be is announced for a cloned group, but not in a running cluster', () => {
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
