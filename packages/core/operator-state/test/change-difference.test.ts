import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { changeDifference } from '../src/change-difference.ts';

const LIST = Array.from({ length: 40 }, (_, at) => `192.0.2.${at + 1}`).join(' ');

function lineOf(before: string, after: string): string | undefined {
  const read = (list: string) => readConfiguration(`primitive set ocf:acme:set params addresses="${list}"`);
  return changeDifference(read(before), read(after), [{ kind: 'resource', id: 'set' }], () => false).lines[0];
}

test('the edit of a long value is shown even if it is near the end', () => {
  expect(lineOf(LIST, `${LIST} 192.0.2.99`)).toMatch(/: \.{3}.*2\.40 -> \.{3}.*2\.40 192\.0\.2\.99$/);
  expect(lineOf(LIST, LIST.replace('2.20 ', '2.77 '))).toMatch(/2\.20 .*\.{3} -> .*2\.77 .*\.{3}$/);
});

test('a short value is shown whole', () => {
  const list = LIST.slice(0, 100);
  expect(lineOf(list, `${list}0`)).toContain(`: ${list} -> ${list}0`);
});
