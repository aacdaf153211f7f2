import { readConfiguration, readXml } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { showXml } from '../../src/configuration/show-configuration.ts';

const WHOLE = readConfiguration(
  [
    'primitive a Dummy',
    'primitive b Dummy',
    'primitive c Dummy',
    'group g a b',
    'fencing_topology n1: x n2: y',
  ].join('\n'),
);

/** Returns the ids of the top-level resources and fencing levels in the XML output. */
function shown(...words: readonly string[]): string[] {
  const configuration = readXml(showXml(WHOLE, words)).children.find(({ name }) => name === 'configuration');
  const parts = configuration?.children ?? [];
  return parts.flatMap(({ name, children }) =>
    ['resources', 'fencing-topology'].includes(name)
      ? children.map(({ attributes }) => attributes.id ?? '')
      : [],
  );
}

test('the selector changed selects the objects that differ from the previous configuration', () => {
  const after = readConfiguration('primitive a Dummy\nprimitive b Dummy');
  const text = showXml(after, ['changed'], readConfiguration('primitive a Dummy'));
  expect([text.includes('id="a"'), text.includes('id="b"')]).toEqual([false, true]);
});

test('obscure: hides values', () => {
  const whole = readConfiguration('primitive p Dummy params state="a>b" fake=seen');
  const text = showXml(whole, ['obscure:st*']);
  expect([text.includes('a&gt;b'), text.includes('"******"'), text.includes('seen')]).toEqual([
    false,
    true,
    true,
  ]);
});

test.each([
  [['a'], ['g']],
  [['*'], ['c', 'g', 'fencing', 'fencing-0']],
  [['type:primitive'], ['c', 'g']],
  [['fencing_topology'], ['fencing', 'fencing-0']],
])('the XML for %j includes the enclosing objects', (words, ids) => {
  expect(shown(...words)).toEqual(ids);
});
