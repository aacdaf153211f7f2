import { expect, it } from 'vitest';
import { CommandRunner } from '../../src/server/command-runner.ts';

it('one dashboard user cannot occupy all request slots', async () => {
  const runner = new CommandRunner({ program: '/bin/sleep' });
  const run = (token: string) => runner.run(['0.2'], { HOLDFAST_TOKEN: token });
  const running = Array.from({ length: 4 }, () => run('ann'));
  expect(() => run('ann')).toThrow('too many pending requests (the limit is 4)');
  running.push(...Array.from({ length: 4 }, () => run('bob')));
  expect(() => run('eve')).toThrow('too many pending requests (the limit is 8)');
  expect((await Promise.all(running)).every(({ ok }) => ok)).toBe(true);
  expect((await run('ann')).ok).toBe(true);
});

it('passes on a line while the command runs, and says so if the command is killed', async () => {
  const runner = new CommandRunner({ program: '/bin/sh' });
  const seen: unknown[] = [];
  const onLine = (line: string) => seen.push([line, runner.isBusy]);
  const result = await runner.run(['-c', 'echo first; exec sleep 30'], {}, { onLine, timeoutMs: 1_000 });
  expect(seen).toEqual([['first', true]]);
  expect(result).toEqual({
    ok: false,
    lines: ['first'],
    complaints: ['the command was ended by SIGKILL, and its outcome is unknown'],
  });
  expect(runner.isBusy).toBe(false);
});
