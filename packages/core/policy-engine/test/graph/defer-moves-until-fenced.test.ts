import type { Constraint, OperationRecord, Resource } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { group } from '../collective-resources.ts';
import { colocation, location, order } from '../constraints.ts';
import {
  attributes,
  cluster,
  operation,
  primitive,
  type SmallNode,
  started,
  stopped,
} from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const { provider: _none, ...FENCE } = primitive('fence', {}, { class: 'stonith', type: 'fence_test' });

interface Scenario {
  /** @default the primitives `a` to `e` */
  readonly resources?: readonly Resource[];
  readonly constraints?: readonly Constraint[];
  /** Histories on m2, which add to or replace the starts of `c`, `d` and `e`. */
  readonly onM2?: Readonly<Record<string, readonly OperationRecord[]>>;
  readonly m2?: Partial<SmallNode>;
}

/**
 * Returns the stops on online nodes with their inputs. The lost node m1 ran `a` and `b`, and m3 is empty, so the
 * transition moves some resources from m2 to m3.
 */
function stops(scenario: Scenario, options = HOLDFAST, task = 'stop'): Record<string, string[]> {
  const probed = Object.fromEntries(NAMES.map((id) => [id, stopped(id)]));
  const onM2 = { c: started('c'), d: started('d'), e: started('e'), ...scenario.onM2 };
  const input = cluster({
    nodes: [
      { name: 'm1', online: false, histories: { ...probed, a: started('a'), b: started('b') } },
      { name: 'm2', ...scenario.m2, histories: { ...probed, ...onM2 } },
      { name: 'm3', histories: probed },
    ],
    resources: [FENCE, ...(scenario.resources ?? NAMES.map((id) => primitive(id)))],
    constraints: scenario.constraints ?? [],
    options: { 'fencing-enabled': 'true' },
  });
  const { synapses } = computeTransition(input, options).graph;
  const keys = new Map(synapses.map(({ action }) => [action.id, action.operationKey]));
  const found = synapses.filter(
    ({ action }) => action.kind === 'resource' && action.operationKey.endsWith(`_${task}_0`),
  );
  return Object.fromEntries(
    found.map(({ action, inputs }) => [action.resource?.id, inputs.map((id) => keys.get(id) ?? '')]),
  );
}

/** Returns, for each resource that stops on m2, whether its stop waits for the fencing of m1. */
function deferredStops(scenario: Scenario): Record<string, boolean> {
  const waits = Object.entries(stops(scenario)).map(([id, inputs]) => [
    id,
    inputs.includes('stonith-m1-reboot'),
  ]);
  return Object.fromEntries(waits);
}

const failed = (id: string): OperationRecord[] => [...started(id), operation(id, 'monitor', 3, 1, 0)];
const changed = (id: string): OperationRecord[] =>
  started(id).map((each) => ({ ...each, opDigest: 'other' }));

describe('while a lost node is not yet fenced', () => {
  test('a resource that moves only for load balancing keeps running, unlike in Pacemaker mode', () => {
    expect(stops({})).toEqual({ c: ['stonith-m1-reboot'], e: ['stonith-m1-reboot'] });
    expect(stops({}, PACEMAKER)).toEqual({ c: [], e: [] });
  });

  test.each<[string, Scenario]>([
    ['a failure', { onM2: { c: failed('c') } }],
    ['a ban', { constraints: [location('c', 'm2', '-INFINITY')] }],
    ['its removal', { resources: ['a', 'b', 'd', 'e'].map((id) => primitive(id)) }],
    ['a changed definition', { onM2: { c: changed('c') } }],
  ])('%s stops only the affected resource immediately', (_cause, scenario) => {
    const { c, ...others } = deferredStops(scenario);
    expect(c).toBe(false);
    expect(Object.values(others)).toEqual([true]);
  });

  test.each(['standby', 'shutdown'])('resources on a node in %s stop immediately', (name) => {
    const values: Record<string, string> = { standby: 'on', shutdown: '1999' };
    const m2 = { attributes: { [name]: values[name] ?? '' } };
    expect(deferredStops({ m2 })).toEqual({ c: false, d: false, e: false });
  });

  test('a group keeps running or stops as a whole', () => {
    const resources = [primitive('a'), primitive('b'), group('g', 'c', 'd'), primitive('e')];
    expect(deferredStops({ resources })).toEqual({ c: true, d: true });
    expect(deferredStops({ resources, onM2: { d: failed('d') } })).toEqual({ c: false, d: false });
  });

  test('the dependent of a deferred resource keeps running unless another of its prerequisites stops', () => {
    expect(deferredStops({ constraints: [order('c', 'd')] })).toEqual({ c: true, d: true, e: true });
    const constraints = [order('c', 'd'), order('e', 'd'), location('e', 'm2', '-INFINITY')];
    expect(deferredStops({ constraints })).toEqual({ c: true, d: false, e: false });
  });

  test('the dependent of a lost resource stops immediately', () => {
    expect(deferredStops({ constraints: [order('a', 'c')] })).toMatchObject({ c: false });
  });

  test('instances that restart for a deferred resource keep running and are not notified yet', () => {
    const meta = attributes({ notify: 'true' });
    const clone: Resource = { kind: 'clone', id: 'd-clone', meta, params: [], child: primitive('d') };
    const resources = [primitive('a'), primitive('b'), primitive('c'), clone, primitive('e')];
    const scenario = { resources, constraints: [order('c', 'd-clone')] };
    expect(deferredStops(scenario)).toEqual({ c: true, d: true });
    expect(stops(scenario, HOLDFAST, 'pre_notify_stop').d).toContain('stonith-m1-reboot');
    expect(stops(scenario, PACEMAKER, 'pre_notify_stop').d).not.toContain('stonith-m1-reboot');
  });

  test('colocated resources are deferred together, but a stop for an anti-colocation is not deferred', () => {
    expect(deferredStops({ constraints: [colocation('d', 'c')] })).toEqual({ c: true, d: true });
    expect(deferredStops({ constraints: [colocation('d', 'c'), location('d', 'm2', '-INFINITY')] })).toEqual({
      c: false,
      d: false,
    });
    expect(deferredStops({ constraints: [colocation('c', 'd', '-INFINITY')] })).toEqual({
      d: false,
      e: true,
    });
  });
});
