import { afterEach, expect, test, vi } from 'vitest';
import { commandLine, recordedAs, typedCommand } from '../../src/command/command-line.ts';
import { ShellTranscript } from '../../src/command/shell-transcript.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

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

test.each([
  [['ipmitool', '-P', 's3cret'], 'ipmitool'],
  [['mysql', '-ps3cret'], 'mysql'],
  [['/bin/curl', '-H', 'Authorization: Bearer s3cret'], '/bin/curl'],
  [['curl -u ann:s3cret'], "'curl"],
])('a drain that runs %j is recorded without the arguments', (words, program) => {
  expect(commandLine(['node', 'drain', '--within', '1h', '--', ...words])).toBe(
    `holdfast node drain --within 1h -- ${program} (hidden)`,
  );
});

test('a command is recorded with its harmless values and its reason, quoted so that it can be run again', () => {
  expect(
    commandLine(['configure', 'primitive', 'p', 'ocf:x:y', 'node_list=a b', '--reason', 'new host']),
  ).toBe(`holdfast configure primitive p ocf:x:y 'node_list=a b' --reason 'new host'`);
  expect(commandLine(['configure', 'primitive p Dummy params fake="a b"'])).toBe(
    'holdfast configure (hidden)',
  );
});

test.each(['pcs', 'crm'])('a command of %s is recorded under that name', (program) => {
  vi.stubEnv('HOLDFAST_CALLED_AS', program);
  expect(commandLine(['stonith', 'level', 'add'])).toBe(`${program} stonith level add`);
});

test('a command that the shell runs is recorded as the line that was typed', async () => {
  const line = 'crm(c)resource# stop web';
  expect(await recordedAs(line, async () => typedCommand())).toBe(line);
  expect(typedCommand()).toMatch(/^holdfast/);
});

test('a commit in the shell is recorded with its statements, without failed lines and secrets', async () => {
  const transcript = new ShellTranscript();
  const commits: (string | undefined)[] = [];
  const session = {
    prompt: 'crm(c)configure# ',
    isChanged: false,
    async execute(line: string): Promise<boolean> {
      if (line === 'wrong') throw new Error('unknown command');
      if (line === 'commit') commits.push(transcript.transaction);
      if (line !== 'show') session.isChanged = line !== 'commit';
      return true;
    },
  };
  const first = ['show', 'primitive p fence_x \\', 'params passwd="s3cret x"', '# note', 'wrong', 'commit'];
  for (const line of [...first, 'delete p', 'commit']) await transcript.execute(session, line).catch(String);
  expect(commits).toEqual([
    'crm(c)configure# primitive p fence_x params passwd=(hidden); commit',
    'crm(c)configure# delete p; commit',
  ]);
});
