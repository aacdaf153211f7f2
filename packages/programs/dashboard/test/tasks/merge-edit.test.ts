import { expect, it } from 'vitest';
import { mergeTexts } from '../../src/tasks/merge-edit.ts';

const BASE = `primitive a Dummy \\
  params one=1 two=2 password=******1
primitive b Dummy params password=******2
group g a b
`;

it('keeps the changes of both sides, also within one statement, and lists those of the other', () => {
  const ours = `${BASE.replace('one=1', 'one=9')}# new\nprimitive c Dummy\n`;
  const theirs = BASE.replace('two=2', 'two=8').replace('group g a b\n', '');
  expect(mergeTexts(BASE, ours, theirs)).toEqual({
    draft: `${theirs.replace('one=1', 'one=9')}# new\nprimitive c Dummy\n`,
    difference: [
      '- primitive a Dummy \\',
      '-   params one=1 two=2 password=******1',
      '+ primitive a Dummy \\',
      '+   params one=1 two=8 password=******1',
      '- group g a b',
    ],
    overlaps: [],
  });
});

it.each([
  ['changed the same word', BASE.replace('g a b', 'g a c')],
  ['deleted the statement', BASE.replace('group g a b\n', '')],
])("keeps the user's version and names it, if the other side has %s", (_, theirs) => {
  const ours = BASE.replace('g a b', 'g a d');
  expect(mergeTexts(BASE, ours, theirs)).toMatchObject({ draft: ours, overlaps: ['group g'] });
});

it('gives each placeholder the new number of its own secret', () => {
  const theirs = `primitive 0 Dummy params password=******1\n${BASE.replace('*2', '*3').replace('*1', '*2')}`;
  const { draft, difference } = mergeTexts(
    BASE,
    BASE.replace('b Dummy params', 'b Dummy params x=1'),
    theirs,
  );
  expect(draft).toContain('primitive b Dummy params x=1 password=******3\n');
  expect(difference).toEqual(['+ primitive 0 Dummy params password=******1']);
});

it('takes the number from a placeholder whose secret is gone, so that it cannot stand for another', () => {
  const theirs = 'primitive b Dummy params password=******1\n';
  expect(mergeTexts(BASE, BASE.replace('one=1', 'one=9'), theirs).draft).toContain('two=2 password=******\n');
});

it('leaves a draft as it is, even an invalid one, if nothing else has changed', () => {
  const ours = `primitiv x\nprimitiv x "\n${BASE}`;
  expect(mergeTexts(BASE, ours, BASE)).toEqual({ draft: ours, difference: [], overlaps: [] });
});
