import { readConfiguration } from '@holdfast/formats';
import { expect, it } from 'vitest';
import { constraintLinks } from '../../src/tasks/constraint-links.ts';

const configuration = readConfiguration(`
${['a', 'b', 'c', 'd', 'e', 'db'].map((id) => `primitive ${id} Dummy`).join('\n')}
group g a b
clone dbs db meta promotable=true
tag t d
colocation with-db inf: g dbs:Promoted
order after-db Mandatory: dbs:promote g:start
order chain Mandatory: ( c d ) e
colocation apart -inf: c d e
location near t 50: n1
location away /^e/ -inf: n2
`);
const linksOf = (id: string) =>
  constraintLinks(configuration, id).map(
    ({ side, labels, target }) => `${side}: ${labels.join(', ')} ${target}`,
  );

it('links a member to its neighbours and to the constraints of its group', () => {
  expect(linksOf('b')).toEqual([
    'needs: starts after, runs with a',
    'needs: runs with promoted, starts after promote of dbs',
  ]);
  expect(linksOf('db')).toEqual(['neededBy: runs with when promoted, promotes before start of g']);
});

it('resolves sets, tags and patterns', () => {
  expect(linksOf('d')).toEqual([
    'neededBy: starts before, never runs with e',
    'needs: never runs with c',
    'place: prefers (50) n1',
  ]);
  expect(linksOf('e')).toEqual([
    'needs: starts after, never runs with c',
    'needs: starts after, never runs with d',
    'place: never runs on n2',
  ]);
});
