import { expect, test } from 'vitest';
import { unknownCommandProblem } from '../../packages/programs/cli/src/hooks/unknown-command.ts';
import { loadCommands } from './generated-docs.ts';

interface Flag {
  readonly type?: string;
  readonly description?: string;
  readonly helpValue?: string;
  readonly parse?: (text: string, context: unknown, flag: { readonly name: string }) => Promise<unknown>;
}

const commands = await loadCommands();
const flagsOf = (name: string): Record<string, Flag> => ({
  ...commands.get(name)?.baseFlags,
  ...commands.get(name)?.flags,
});
const flags = [...commands.keys()].flatMap((command) =>
  Object.entries(flagsOf(command)).map(([name, flag]) => ({ command, name, flag })),
);

test('every flag that is about a length of time is a duration', () => {
  const others = flags.filter(
    ({ name, flag }) =>
      flag.type === 'option' &&
      flag.helpValue !== 'DURATION' &&
      (/^(wait|within|tolerance|valid-for)$|timeout$/.test(name) ||
        /^(seconds|minutes|days|how long|lifetime|timeout)|in seconds/i.test(flag.description ?? '')),
  );
  // `status --wait` names a condition, and has `--within` for the time.
  expect(others.map(({ command, name }) => `${command} --${name}`)).toEqual(['status --wait']);
});

test('every duration takes units, keeps the meaning of a bare number, and has the same error', async () => {
  const BARE_MS: Record<string, number> = { 'valid-for': 60_000 };
  // These keep their text, which the command passes to `readDuration` with limits that depend on the cluster.
  const READ_LATER = ['for', 'tolerance', 'detection-timeout'];
  const durations = flags.filter(
    ({ name, flag }) => flag.helpValue === 'DURATION' && !READ_LATER.includes(name),
  );
  expect(durations.length).toBeGreaterThan(100);
  for (const { command, name, flag } of durations) {
    const parse = (text: string) => flag.parse?.(text, undefined, { name });
    const values = await Promise.all(['2', '1h', '60min', '3600s', 'PT1H'].map(parse));
    expect(values, `${command} --${name}`).toEqual([
      2 * (BARE_MS[name] ?? 1000),
      ...Array(4).fill(3_600_000),
    ]);
    for (const text of ['soon', '1h30m', '3months', '-1'])
      await expect(parse(text)).rejects.toThrow(`invalid --${name} "${text}": expected a duration`);
  }
});

test('every command that changes what runs can wait', () => {
  const changing = [...commands.keys()].filter((name) => 'dry-run' in flagsOf(name) || name === 'ticket');
  // These two always wait for the end of their test.
  expect(changing.filter((name) => flagsOf(name).wait?.helpValue !== 'DURATION')).toEqual([
    'cluster check',
    'drill',
  ]);
});

test.each([
  ['resource show wiki', 'holdfast configure show wiki'],
  ['resource status b --json', 'holdfast resource why b'],
  ['resource delete web', 'holdfast configure delete web'],
  ['cluster start', 'systemctl start holdfastd'],
  ['cluster status', 'holdfast status --all'],
  ['resource strat web', 'holdfast resource start'],
  ['stauts', 'holdfast status'],
  ['status web', undefined],
  ['resource remote web', undefined],
  ['node fenec n1', undefined],
])('"%s" suggests %s', (typed, meant) => {
  const problem = unknownCommandProblem(typed.split(' '), [...commands.keys()]);
  expect(/did you mean "(.*)"/.exec(problem)?.[1]).toBe(meant);
  const [, topic = '', verb] = meant?.split(' ') ?? [];
  if (meant?.startsWith('holdfast'))
    expect(commands.has(topic) || commands.has(`${topic} ${verb}`)).toBe(true);
});
