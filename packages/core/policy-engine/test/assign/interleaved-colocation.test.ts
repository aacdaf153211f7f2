import type { Clone, Constraint, Group } from '@holdfast/model';
import { expect, test } from 'vitest';
import { computeTransition } from '../../src/index.ts';
import { attributes, cluster, primitive } from '../small-cluster.ts';
import { HOLDFAST, PACEMAKER } from '../transition-queries.ts';

const meta = (values: Record<string, string>) => attributes({ interleave: 'true', ...values });

test('a group instance without an interleaved primary loses its first member, or all by default', () => {
  const group: Group = {
    kind: 'group',
    id: 'pair',
    meta: attributes({ ordered: 'false' }),
    params: [],
    members: [primitive('m1'), primitive('m2')],
  };
  const pairs: Clone = {
    kind: 'clone',
    id: 'pairs',
    meta: meta({ promotable: 'true' }),
    params: [],
    child: group,
  };
  const only: Clone = {
    kind: 'clone',
    id: 'only',
    meta: meta({ 'clone-max': '1' }),
    params: [],
    child: primitive('a'),
  };
  const together: Constraint = {
    kind: 'colocation',
    id: 'together',
    resource: 'pairs',
    role: 'Promoted',
    withResource: 'only',
    score: 'INFINITY',
    sets: [],
  };
  const nodes = [
    { name: 'n1', attributes: { 'master-m1': '10' } },
    { name: 'n2', attributes: { 'master-m1': '5' } },
  ];
  const onSecond = (options = PACEMAKER) =>
    computeTransition(
      cluster({ nodes, resources: [only, pairs], constraints: [together] }),
      options,
    ).decisions.flatMap(({ verb, subject, toNode }) => (toNode === 'n2' ? [`${verb} ${subject}`] : []));
  expect(onSecond()).toEqual(['Start m2:0']);
  expect(onSecond(HOLDFAST)).toEqual([]);
});
