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

const statement = (...clauses: string[]) => `${['primitive a Dummy', ...clauses].join(' \\\n\t')}\n`;

it.each([
  [
    'deleted its operation',
    ['op start timeout=5s', 'op stop timeout=5s'],
    ['op start timeout=5s', 'op stop timeout=5s on-fail=block'],
    ['op start timeout=5s'],
  ],
  ['deleted its set', ['params x=1', 'meta m=1'], ['params x=1', 'meta m=1 n=2'], ['params x=1']],
  ['begun another set before it', ['params x=1'], ['params x=1 y=2'], ['params x=3', 'meta m=1']],
  ['added the same name elsewhere', ['params x=1 y=2'], ['params x=1 z=1 y=2'], ['params x=1 y=2 z=2']],
])('does not merge a new attribute, if the other side has %s', (_, base, ours, theirs) => {
  expect(mergeTexts(statement(...base), statement(...ours), statement(...theirs))).toMatchObject({
    draft: statement(...ours),
    overlaps: ['primitive a'],
  });
});

it('keeps a stop by the other side, if both have added to the end of a statement', () => {
  const [base, longer] = [statement('params x=1'), statement('params x=1 y=2')];
  const stopped = statement('params x=1', 'meta target-role=Stopped');
  const merged = { draft: statement('params x=1 y=2', 'meta target-role=Stopped'), overlaps: [] };
  expect(mergeTexts(base, longer, stopped)).toMatchObject(merged);
  expect(mergeTexts(base, stopped, longer)).toMatchObject(merged);
});

it('keeps the new properties of both sides, but does not guess the order of new members', () => {
  const base = 'property options: a=1\ngroup g a\n';
  const ours = 'property options: a=1 b=2\ngroup g a b\n';
  const theirs = 'property options: a=1 maintenance-mode=true\ngroup g a c\n';
  expect(mergeTexts(base, ours, theirs)).toMatchObject({
    draft: 'property options: a=1 b=2 maintenance-mode=true\ngroup g a b\n',
    overlaps: ['group g'],
  });
});
