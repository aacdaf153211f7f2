import type { OperationRecord } from '@holdfast/model';
import { describe, expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { parameterDigest } from '../../src/steps/parameter-digest.ts';
import { sortOperations } from '../../src/unpack/sort-operations.ts';
import { attributes, cluster, operation, primitive, started } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

test('does not order a result with malformed transition magic against one without a call ID', () => {
  const malformed = { transitionMagic: '0:0:uuid' };
  const start = { ...operation('a', 'start', 5), ...malformed };
  const monitor = { ...operation('a', 'monitor', 6), ...malformed };
  const notify = { ...operation('a', 'notify', -1), transitionMagic: '0:0;9:6:0:other' };
  const sorted = sortOperations([start, notify, monitor]);
  // All three compare as equal, so they keep the order in which they are read: last to first.
  expect(sorted.map(({ operation: name }) => name)).toEqual(['monitor', 'notify', 'start']);
});

/** Builds the record of a recurring monitor that ran with an old password and the given public parameters. */
function monitored(open: Readonly<Record<string, string>>): OperationRecord {
  return {
    ...operation('a', 'monitor', 3),
    id: 'a_monitor_10000',
    operationKey: 'a_monitor_10000',
    intervalMs: 10_000,
    opDigest: 'of another password',
    opSecureParams: ' password ',
    opSecureDigest: parameterDigest(new Map(Object.entries(open))),
  };
}

describe('a parameter set on an operation', () => {
  const [params, own] = [
    { login: 'admin', password: 'new' },
    { login: 'guest', verbose: '2' },
  ].map(attributes);
  const monitor = { id: 'm', name: 'monitor', attributes: { interval: '10s' }, params: own ?? [], meta: [] };
  const ran = (login: string): OperationRecord => monitored({ login, verbose: '2' });
  const isRepeated = (login: string, options = PACEMAKER): boolean => {
    const input = cluster({
      nodes: [{ name: 'n1', histories: { a: [...started('a').slice(0, 1), ran(login)] } }],
      resources: [primitive('a', {}, { params: params ?? [], operations: [monitor] })],
    });
    return computeTransition(input, options).graph.synapses.length > 0;
  };

  test('is compared in Pacemaker mode only if the resource does not set it too', () => {
    expect([isRepeated('admin'), isRepeated('guest')]).toEqual([false, true]);
  });

  test("overrides the resource's value by default, so the operation is not rescheduled forever", () => {
    expect([isRepeated('admin', HOLDFAST), isRepeated('guest', HOLDFAST)]).toEqual([true, false]);
  });
});

test('before feature set 3.16, the secure digest omits parameters that are not for the agent', () => {
  const values = {
    login: 'admin',
    password: 'new',
    pcmk_host_list: 'n1',
    pcmk_off_timeout: '9s',
    pcmk_secure: '1',
  };
  const [params, own] = [values, { verbose: '2' }].map(attributes);
  const monitor = { id: 'm', name: 'monitor', attributes: { interval: '10s' }, params: own ?? [], meta: [] };
  const isRepeated = (version: string, covered: Record<string, string>): boolean => {
    const record = { ...monitored(covered), extra: { crm_feature_set: version } };
    const device = primitive(
      'a',
      {},
      { class: 'stonith', type: 'test', params: params ?? [], operations: [monitor] },
    );
    const nodes = [{ name: 'n1', histories: { a: [...started('a').slice(0, 1), record] } }];
    const { status, ...rest } = cluster({ nodes, resources: [device] });
    const histories = status.nodes.map((state) => ({
      ...state,
      resources: state.resources.map((each) => ({ ...each, class: 'stonith', type: 'test' })),
    }));
    const input = { ...rest, status: { ...status, nodes: histories } };
    return computeTransition(input).graph.synapses.some(
      ({ action }) => action.operationKey === record.operationKey,
    );
  };
  const { password: _secret, ...open } = values;
  const forAgent = { login: 'admin', pcmk_secure: '1' };
  expect([isRepeated('3.15.0', forAgent), isRepeated('3.16.0', forAgent)]).toEqual([false, true]);
  expect([
    isRepeated('3.15.0', { ...open, verbose: '2' }),
    isRepeated('3.16.0', { ...open, verbose: '2' }),
  ]).toEqual([true, false]);
});
