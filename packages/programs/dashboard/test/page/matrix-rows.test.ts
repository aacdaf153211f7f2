import { describe, expect, it } from 'vitest';
import { type MatrixChoices, markOn, matrixSections, troubledIn } from '../../src/page/matrix-rows.ts';
import type { ResourceView } from '../../src/view/cluster-view.ts';

const resource = (id: string, changes: Partial<ResourceView> = {}): ResourceView => ({
  id,
  parents: [],
  agent: 'ocf:holdfast:service',
  level: 'well',
  state: 'running',
  copies: { n1: 'S' },
  disabled: false,
  maintenance: false,
  ...changes,
});
const groups = (count: number) =>
  Array.from({ length: count }, (_, at) =>
    ['ip', 'app'].map((part) => resource(`${part}${at}`, { parents: [`g${at}`] })),
  ).flat();
const arrange = (resources: ResourceView[], choices: Partial<MatrixChoices> = {}) =>
  matrixSections(resources, {
    search: '',
    onlyProblems: false,
    troubled: troubledIn(resources),
    toggled: new Map(),
    ...choices,
  }).map(({ rows }) => rows.map(({ id }) => id));

describe('the rows of the matrix', () => {
  const failing = groups(250).map((each) =>
    each.id === 'app7' ? { ...each, level: 'critical' as const } : each,
  );

  it('open the groups of a small cluster, and have a row for each group of a large one', () => {
    expect(arrange(groups(2))).toEqual([['g0', 'ip0', 'app0', 'g1', 'ip1', 'app1']]);
    expect(arrange(groups(250))[0]).toHaveLength(250);
  });

  it('put a group with a problem first, whole and open', () => {
    expect(arrange(failing).map((ids) => ids.slice(0, 4))).toEqual([
      ['g7', 'ip7', 'app7'],
      ['g0', 'g1', 'g2', 'g3'],
    ]);
    expect(arrange(failing, { onlyProblems: true })).toHaveLength(1);
  });

  it('keep their order while it is held', () => {
    expect(arrange(failing, { troubled: new Set() })).toEqual(arrange(groups(250)));
  });

  it('are filtered by all words', () => {
    expect(arrange(failing, { search: 'APP g249' })).toEqual([['g249', 'app249']]);
  });

  it('show the worst mark of a closed group', () => {
    expect(markOn([resource('a'), resource('b', { copies: { n1: '!' } })], 'n1')).toBe('!');
    expect(markOn([resource('a', { lastSeen: ['n1'] })], 'n1')).toBe('?');
  });
});
