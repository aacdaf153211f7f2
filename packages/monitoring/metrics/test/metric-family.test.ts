import { expect, test } from 'vitest';
import { Counter } from '../src/counter.ts';
import { Histogram } from '../src/histogram.ts';
import { writeMetrics } from '../src/metric-family.ts';

const gauge = { type: 'gauge', help: 'Help' } as const;

test('a family has one HELP and one TYPE line, and is omitted if it has no samples', async () => {
  const samples = [
    { labels: { node: 'n1' }, value: 1 },
    { labels: { node: 'n2' }, value: 0.25 },
  ];
  const text = await writeMetrics([
    { ...gauge, name: 'a', samples },
    { ...gauge, name: 'b', samples: [] },
    { ...gauge, name: 'c', help: 'Two\nlines \\ one', samples: [{ labels: {}, value: 3 }] },
  ]);
  expect(text).toBe(
    '# HELP a Help\n# TYPE a gauge\na{node="n1"} 1\na{node="n2"} 0.25\n' +
      '# HELP c Two\\nlines \\\\ one\n# TYPE c gauge\nc 3\n',
  );
});

test('label values are escaped, and infinities use the Prometheus notation', async () => {
  const samples = [
    { labels: { value: 'C:\\x "y"\nz' }, value: Number.POSITIVE_INFINITY },
    { labels: { value: 'ü{},=' }, value: Number.NEGATIVE_INFINITY },
  ];
  const text = await writeMetrics([{ ...gauge, name: 'a', samples }]);
  expect(text.split('\n').slice(2)).toEqual([
    'a{value="C:\\\\x \\"y\\"\\nz"} +Inf',
    'a{value="ü{},="} -Inf',
    '',
  ]);
});

test('histogram buckets are cumulative', async () => {
  const histogram = new Histogram([0.5, 1]);
  for (const seconds of [0.5, 0.7, 30]) histogram.observe({ agent: 'x' }, seconds);
  const text = await writeMetrics([
    { name: 'h', type: 'histogram', help: 'H', samples: histogram.samples() },
  ]);
  expect(text.split('\n').slice(2, -1)).toEqual([
    'h_bucket{agent="x",le="0.5"} 1',
    'h_bucket{agent="x",le="1"} 2',
    'h_bucket{agent="x",le="+Inf"} 3',
    'h_sum{agent="x"} 31.2',
    'h_count{agent="x"} 3',
  ]);
});

test('an expected label set is exported as 0 before its first increment', () => {
  const counter = new Counter();
  counter.initialize({ name: 'a' });
  counter.add({ name: 'b' });
  counter.initialize({ name: 'b' });
  expect([...counter.samples()].map(({ value }) => value)).toEqual([0, 1]);
});

test('label sets beyond the limit are dropped', () => {
  const counter = new Counter(2);
  for (const name of ['a', 'b', 'c', 'a']) counter.add({ name });
  expect([...counter.samples()]).toEqual([
    { labels: { name: 'a' }, value: 2 },
    { labels: { name: 'b' }, value: 1 },
  ]);
});
