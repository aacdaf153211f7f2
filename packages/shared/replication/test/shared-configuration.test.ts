import { expect, test } from 'vitest';
import {
  formatSharedSettings,
  parseSharedSetting,
  sharedEntriesIn,
  sharedSettingsIn,
} from '../src/shared-configuration.ts';

test('entries end at line ends and at semicolons outside quotes', () => {
  expect(sharedEntriesIn(` a=1;; b='x;y'\r\nhost "c;d" all\n`)).toEqual(['a=1', "b='x;y'", 'host "c;d" all']);
  expect(sharedEntriesIn("a='x\ny'")).toEqual(["a='x", "y'"]);
  expect(sharedEntriesIn(' ; ')).toEqual([]);
});

test.each([
  [' Work_Mem = 16MB ', ['work_mem', '16MB']],
  ["my.note=' it''s '", ['my.note', " it's "]],
  ['a=b=c', ['a', 'b=c']],
  ['a=', ['a', '']],
])('parses the setting %j', (entry, expected) => {
  expect(parseSharedSetting(entry)).toEqual(expected);
});

test.each(['', 'a', '=1', '1a=1', 'a b=1', 'a=1\nb=2', 'a=1\rb=2', 'a=\0'])('%j is no setting', (entry) => {
  expect(parseSharedSetting(entry)).toBeUndefined();
});

test('the last value of a name counts, and a malformed entry is left out', () => {
  expect([...sharedSettingsIn('a=1; nonsense; A=2')]).toEqual([['a', '2']]);
});

test.each(['', ' %m [%p] ', "'", "'a'", '"', 'x; b=2', "'; b='", 'c:\\', '"$user", public', '# é'])(
  'the value %j is read as it was formatted',
  (value) => {
    const settings = new Map(Object.entries({ first: value, plain: '1', last: value }));
    expect(sharedSettingsIn(formatSharedSettings(settings))).toEqual(settings);
  },
);
