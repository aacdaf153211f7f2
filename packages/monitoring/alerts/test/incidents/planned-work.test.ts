import { type StatusWarning, statusWarning, warningFields } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { conditionsOf } from '../../../../core/health/src/incidents/incident-conditions.ts';
import { node, statusOf } from '../../../metrics/test/cluster-fixtures.ts';

/** Returns the conditions that can open an incident while n2 is fenced and n3 is in maintenance. */
function opening(...warnings: readonly StatusWarning[]): string[] {
  const nodes = [
    node('n1'),
    { ...node('n2'), state: 'fenced' as const },
    { ...node('n3'), maintenance: true },
  ];
  const status = { ...statusOf({ nodes, resources: [] }), ...warningFields(warnings) };
  return conditionsOf(status, { reportedNodes: new Set(), unstable: new Set(), formerId: (id) => id })
    .filter(({ wait }) => wait !== 'never')
    .map(({ key }) => key);
}

const about = (code: Parameters<typeof statusWarning>[0], name: string) =>
  statusWarning(code, `${code} ${name}`, { nodes: [name] });

test('a drain and a timer explain the state of their own node only', () => {
  expect(opening(about('NODE_DRAINING', 'n2'), about('MAINTENANCE_ENDS', 'n3'))).toEqual([]);
  expect(opening(about('NODE_DRAINING', 'n1'), about('MAINTENANCE_ENDS', 'n1'))).toEqual([
    'NODE_DOWN n2',
    'MAINTENANCE_LEFT_ON n3',
  ]);
});

test('a node that does not return from a drain causes one incident', () => {
  expect(opening(about('DRAIN_FAILED', 'n2'), about('MAINTENANCE_ENDS', 'n3'))).toEqual(['DRAIN_FAILED n2']);
});
