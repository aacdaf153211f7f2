import {
  appendFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { limitLogs } from '../../src/spawner/log-limit.ts';

test('a large log is emptied again and again, and only its end is kept', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'log-limit-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const at = (name: string) => join(directory, name);
  const large = 'x'.repeat(2 ** 21);
  writeFileSync(at('web.log'), `${large}first`, { mode: 0o600 });
  writeFileSync(at('small.log'), 'kept');
  writeFileSync(at('state'), large);
  symlinkSync('state', at('link.log'));
  await limitLogs(directory);
  const sizes = ['web.log', 'web.log.1', 'small.log', 'state'].map((name) => statSync(at(name)).size);
  expect(sizes).toEqual([0, 2 ** 19, 4, 2 ** 21]);
  expect(statSync(at('web.log.1')).mode & 0o777).toBe(0o600);
  appendFileSync(at('web.log'), `${large}second`);
  await expect.poll(() => readFileSync(at('web.log.1'), 'utf8').slice(-6)).toBe('second');
});
