import type { Constraint, OperationDefinition, Resource } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { group } from '../collective-resources.ts';
import { order } from '../constraints.ts';
import { attributes, cluster, operation, primitive, started, stopped } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

function decisions(input: ReturnType<typeof cluster>): string[] {
  return computeTransition(input).decisions.map(
    ({ verb, subject, reason }) => `${verb} ${subject}: ${reason}`,
  );
}

describe('action reasons', () => {
  test('propagates a change inside a group before the outer ordering reaches the next member', () => {
    const up = Object.fromEntries(['g1', 'g2'].map((id) => [id, started(id)]));
    const resources = [primitive('a', { 'target-role': 'Stopped' }), group('g', 'g1', 'g2')];
    const nodes = [{ name: 'n1', histories: { ...up, a: stopped('a') } }];
    expect(decisions(cluster({ nodes, resources, constraints: [order('a', 'g')] }))).toEqual([
      'Stop g1: unrunnable a start',
      'Stop g2: required g1 start',
    ]);
  });

  test('omits the definition change as a reason when the start requires neither quorum nor fencing', () => {
    const start = { ...operation('a', 'start', 2), opDigest: 'of other parameters' };
    const nodes = [{ name: 'n1', histories: { a: [start] } }];
    const resources = [primitive('a')];
    expect(decisions(cluster({ nodes, resources }))).toEqual(['Restart a: resource definition change']);
    const ignoring = cluster({ nodes, resources, options: { 'no-quorum-policy': 'ignore' } });
    expect(decisions(ignoring)).toEqual(['Restart a: undefined']);
  });

  test('does not pass the agent an on-fail value that is invalid for the operation', () => {
    const op = (name: string, onFail: string): OperationDefinition => ({
      attributes: { id: `op-${name}`, name, interval: '0', 'on-fail': onFail },
      meta: [],
      params: [],
    });
    const operations = [op('start', 'standby'), op('stop', 'standby')];
    const nodes = [{ name: 'n1', histories: { a: started('a'), b: stopped('b') } }];
    const resources = [
      primitive('a', { 'target-role': 'Stopped' }, { operations }),
      primitive('b', {}, { operations }),
    ];
    const { synapses } = computeTransition(cluster({ nodes, resources })).graph;
    const onFail = synapses.map(({ action }) => [action.operationKey, action.attributes['CRM_meta_on_fail']]);
    expect(Object.fromEntries(onFail)).toEqual({ a_stop_0: undefined, b_start_0: 'standby' });
  });

  test('treats an operation recorded without a digest as a definition change, except in standby', () => {
    const { opDigest: _left, ...start } = operation('a', 'start', 2);
    const history = { a: [start] };
    const resources = [primitive('a')];
    const restart = cluster({ nodes: [{ name: 'n1', histories: history }], resources });
    expect(decisions(restart)).toEqual(['Restart a: resource definition change']);
    const standby = { name: 'n1', histories: history, attributes: { standby: 'on' } };
    expect(decisions(cluster({ nodes: [standby], resources }))).toEqual(['Stop a: node availability']);
  });
});

describe('a resource colocated with a clone that cannot start', () => {
  const clone = (id: string, child: string, meta: Record<string, string> = {}): Resource =>
    ({ kind: 'clone', id, meta: attributes(meta), params: [], child: primitive(child) }) as Resource;
  const together = (resource: string, withResource: string): Constraint =>
    ({
      kind: 'colocation',
      id: `${resource}-${withResource}`,
      resource,
      withResource,
      score: 'INFINITY',
      sets: [],
    }) as Constraint;
  const nodes = [{ name: 'n1', histories: { vm: started('vm'), fs: stopped('fs') } }];

  test('is stopped if no instance can start, and keeps running if one can', () => {
    const resources = [primitive('vm'), clone('fs-clone', 'fs')];
    const constraints = [together('vm', 'fs-clone')];
    const possible = cluster({ nodes, resources, constraints });
    const frozen = cluster({
      nodes,
      resources,
      constraints,
      quorum: false,
      options: { 'no-quorum-policy': 'freeze' },
    });
    expect(decisions(frozen)).toContain('Stop vm: colocation with fs:0');
    expect(decisions(possible).filter((line) => line.includes('vm'))).toEqual([]);
  });
});

test('no-quorum-policy=freeze keeps active resources running, but turns a restart into a stop', () => {
  const { opDigest: _left, ...start } = operation('a', 'start', 2);
  const nodes = [{ name: 'n1', histories: { a: [start], b: started('b') } }];
  const resources = [primitive('a'), primitive('b')];
  const frozen = cluster({ nodes, resources, quorum: false, options: { 'no-quorum-policy': 'freeze' } });
  expect(decisions(frozen)).toEqual(['Stop a: resource definition change']);
});

test('reports the colocation as the reason when no instance of the primary clone can start', () => {
  const clone: Resource = { kind: 'clone', id: 'c', meta: [], params: [], child: primitive('a') };
  const together: Constraint = {
    kind: 'colocation',
    id: 'w-c',
    sets: [],
    resource: 'w',
    withResource: 'c',
    score: 'INFINITY',
  };
  const resources = [primitive('p', { 'target-role': 'Stopped' }), clone, primitive('w')];
  const constraints = [order('p', 'c'), order('c', 'w'), together];
  const { decisions } = computeTransition(cluster({ nodes: [{ name: 'n1' }], resources, constraints }));
  expect(decisions.map(({ subject, reason }) => `${subject} ${reason}`)).toEqual([
    'a:0 unrunnable p start',
    'w colocation with c',
  ]);
});

test('in Pacemaker mode only, reports a stop as blocked if the stop on another node is blocked', () => {
  const unclear = { ...operation('a', 'monitor', 1, 4, 7), opStatus: 0 };
  const nodes = [
    { name: 'n1', histories: { a: started('a') } },
    { name: 'n2', online: false, histories: { a: [unclear] } },
  ];
  const input = cluster({ nodes, resources: [primitive('a')], options: { 'shutdown-lock': 'true' } });
  const stops = (options = PACEMAKER) =>
    computeTransition(input, options).decisions.map(({ verb, fromNode, blocked }) => ({
      verb,
      fromNode,
      blocked,
    }));
  expect(stops()).toEqual([{ verb: 'Stop', fromNode: 'n1', blocked: true }]);
  expect(stops(HOLDFAST)).toEqual([{ verb: 'Stop', fromNode: 'n1', blocked: false }]);
});
