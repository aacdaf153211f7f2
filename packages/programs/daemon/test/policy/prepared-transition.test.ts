import { type ClusterInformation, EMPTY_CONFIGURATION } from '@holdfast/model';
import { emptyPolicyAnswer, policyAnswer } from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import { expect, test } from 'vitest';
import { isPreparedFor } from '../../src/policy/prepared-transition.ts';

function inputAt(date: number, header: Record<string, string> = {}): ClusterInformation {
  return {
    header: { 'execution-date': String(date), epoch: '1', ...header },
    configuration: EMPTY_CONFIGURATION,
    status: { nodes: [], tickets: [] },
  };
}

const input = inputAt(1000);
const result = policyAnswer(computeTransition(input));

test('a prepared transition is used for an equal input of the next few seconds', () => {
  const dates = [999, 1000, 1005, 1006];
  expect(dates.filter((date) => isPreparedFor({ input, result }, inputAt(date)))).toEqual([1000, 1005]);
});

test('it is not used if anything but the date differs', () => {
  expect(isPreparedFor({ input, result }, inputAt(1000, { epoch: '2' }))).toBe(false);
  const tickets = [{ id: 'site' }] as unknown as ClusterInformation['status']['tickets'];
  expect(isPreparedFor({ input, result }, { ...input, status: { nodes: [], tickets } })).toBe(false);
});

test('it is not used once a rule or a failure timeout changes the result', () => {
  const graph = { ...result.graph, header: { ...result.graph.header, 'recheck-by': '1002' } };
  const prepared = { input, result: { ...result, graph } };
  expect([1001, 1002].map((date) => isPreparedFor(prepared, inputAt(date)))).toEqual([true, false]);
});

test('a failed computation is repeated', () => {
  expect(isPreparedFor({ input, result: emptyPolicyAnswer('out of memory') }, input)).toBe(false);
});
