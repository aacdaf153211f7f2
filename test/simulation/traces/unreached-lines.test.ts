import { expect, test } from 'vitest';
import { Coverage } from './record.ts';
import { type Side, unreachedLines } from './unreached-lines.ts';

/** Returns a file in which everything has run but the text between « and ». */
function side(...lines: string[]): Side {
  const [head = '', missed = '', tail = ''] = lines.join('\n').split(/[«»]/);
  const text = head + missed + tail;
  const coverage = new Coverage();
  const whole = { startOffset: 0, endOffset: text.length, count: 1 };
  const block = { startOffset: head.length, endOffset: head.length + missed.length, count: 0 };
  coverage.addCounts('a.ts', [{ functionName: '', isBlockCoverage: true, ranges: [whole, block] }], true);
  return { reached: coverage.toRanges(), read: () => text };
}

function unreached(hunk: string, before: Side, after: Side): string[] {
  const diff = `diff --git a/a.ts b/a.ts\n--- a/a.ts\n+++ b/a.ts\n@@ ${hunk} @@\n`;
  return unreachedLines(diff, before, after).map(({ change, line }) => `${change} ${line}`);
}

test('a line counts only if all of it has run', () => {
  expect(unreached('-1 +1', side('if (a) b();'), side('if (a) «c();»'))).toEqual(['added 1']);
});

test('a removed branch must have run before', () => {
  expect(unreached('-2 +1,0', side('a();', 'if (b) «c();»'), side('a();'))).toEqual(['removed 2']);
});

test('a line that has only moved is no change, unless it follows other code', () => {
  const before = side('if (b)', '«c();»', 'a();');
  expect(unreached('-1,3 +1,3', before, side('a();', 'if (b)', '  «c();»'))).toEqual([]);
  expect(unreached('-1,3 +1,3', before, side('a();', 'if (d)', '«c();»'))).toEqual(['removed 2', 'added 3']);
});

test('types, comments and brackets need not run', () => {
  const after = side('if (a) «{', '// Why.', 'type B = number;', '}»');
  expect(unreached('-0,0 +1,4', side(''), after)).toEqual([]);
});
