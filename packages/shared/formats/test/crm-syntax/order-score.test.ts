import { expect, test } from 'vitest';
import {
  declaredConfiguration,
  printConfiguration,
  readConfiguration,
  readStatements,
} from '../../src/index.ts';

const text = (kind: string) => `primitive a Dummy\nprimitive b Dummy\norder o ${kind}: a b\n`;

test('an order keeps the score INFINITY, which means Mandatory', () => {
  const [scored, mandatory] = [readConfiguration(text('INFINITY')), readConfiguration(text('Mandatory'))];
  expect(scored.constraints).toMatchObject([{ score: 'INFINITY' }]);
  expect(printConfiguration(scored)).toBe(printConfiguration(mandatory));
  const { configuration } = declaredConfiguration(mandatory, readStatements(text('INFINITY')), []);
  expect(configuration.constraints).toEqual(mandatory.constraints);
});
