import { expect, test } from 'vitest';
import { commandLine } from '../src/command/command-line.ts';

test.each([
  [['configure', 'primitive', 'p', 'fence_x', 'params', 'passwd=s3cret', 'ip=1']],
  [['configure', 'primitive p fence_x params login=a passwd=s3cret ip=1']],
  [['configure', 'primitive p fence_x params passwd="s3cret x" ip=1']],
  [['configure', 'xml', '<nvpair id="i" name="passwd" value="s3cret"/>']],
  [['resource', 'param', 'p', 'set', 'passwd', 's3cret']],
])('%j is recorded without its password', (words) => {
  const recorded = commandLine(words);
  expect(recorded).not.toContain('s3cret');
  expect(recorded).toContain('(hidden)');
});

test('a command without secrets is recorded in full, quoted so that it can be run again', () => {
  expect(commandLine(['configure', 'primitive p Dummy params fake="a b"'])).toBe(
    `holdfast configure 'primitive p Dummy params fake="a b"'`,
  );
  expect(commandLine(['resource', 'param', 'web', 'set', 'command', "echo it's on"])).toBe(
    `holdfast resource param web set command 'echo it'\\''s on'`,
  );
  expect(commandLine(['dashboard', 'token', 'create', 'ann'])).toBe('holdfast dashboard token create ann');
});
