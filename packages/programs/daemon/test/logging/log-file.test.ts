import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { LogFile } from '../../src/logging/log-file.ts';

test('a record that is flushed during a write is logged once', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-log-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'log');
  const log = new LogFile({ path, onProblem: expect.unreachable, onRepaired: () => undefined });
  const lines = () => readFileSync(path, 'utf8').trim().split('\n').sort();
  log.write('first\n');
  // The write begins in this turn of the event loop, and cannot complete before the next.
  await setImmediate();
  log.write('second\n');
  log.flush();
  expect(lines()).toContain('second');
  log.write('third\n');
  await expect.poll(lines).toContain('third');
  expect(lines()).toEqual(['first', 'second', 'third']);
});
