import { expect, test } from 'vitest';
import { matrixColumns } from '../../src/page/matrix-columns.ts';
import type { NodeView, ResourceView } from '../../src/view/cluster-view.ts';

const members = Array.from({ length: 200 }, (_, at): NodeView => {
  const marks = at === 0 ? ['leader'] : at < 3 ? [] : ['non-voting'];
  const level = at === 149 ? 'critical' : 'well';
  return { name: `n${at + 1}`, level, state: 'online', marks, standby: false, maintenance: false, runs: 1 };
});

function resource(copies: ResourceView['copies']): ResourceView {
  return {
    id: 'r',
    parents: [],
    agent: 'a',
    level: 'well',
    state: 'running',
    copies,
    disabled: false,
    maintenance: false,
  };
}

test('the matrix of 200 nodes shows problems first, then the node searched for, the leader, hosts and voters', () => {
  const everywhere = resource({
    ...Object.fromEntries(members.map(({ name }) => [name, 'S'] as const)),
    n90: '!',
  });
  const columns = matrixColumns({ members, resources: [everywhere, resource({ n40: 'S' })] }, 'N77');
  expect(columns.map(({ name }) => name)).toEqual(['n150', 'n90', 'n77', 'n1', 'n40', 'n2', 'n3']);
});

test('a small cluster keeps all its columns in order', () => {
  expect(matrixColumns({ members: members.slice(140, 156), resources: [] }, '')).toEqual(
    members.slice(140, 156),
  );
});
