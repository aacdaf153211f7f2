import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { validateConfiguration } from '../../src/index.ts';

function findingsOf(condition: string) {
  const text = `primitive web ocf:acme:web\nlocation l web rule inf: ${condition}`;
  const { errors, warnings } = validateConfiguration(readConfiguration(text));
  return { errors, warnings: warnings.flatMap(({ id, problem }) => (id === 'l' ? problem : [])) };
}

test.each([
  ['date gt 2030-02-30', 'start=2030-02-30 is not a time'],
  ['date lt tomorrow', 'end=tomorrow is not a time'],
  ['date in start=2030-02-01 end=2030-01-01', 'ends before it starts'],
  ['date in start=2030-02-01 hours=two', 'hours=two is not a whole number'],
  ['date spec hours=22-5', 'hours=22-5 never matches'],
  ['date spec months=13', 'months=13 never matches'],
  ['date spec weekdays=mon', 'weekdays=mon never matches'],
  ['date spec moon=4', 'moon=4 is ignored'],
])('%s is accepted with a warning', (condition, warning) => {
  expect(findingsOf(condition)).toEqual({ errors: [], warnings: [expect.stringContaining(warning)] });
});

test.each([
  'date lt "2030-01-31 12:00:00 +02:00"',
  'date in start=2030-01-01 end=2030-02-01',
  'date in start=2030-01-01 months=2',
  'date spec hours=9-24 weekdays=1-5 years=2030-',
])('%s is valid', (condition) => {
  expect(findingsOf(condition)).toEqual({ errors: [], warnings: [] });
});
