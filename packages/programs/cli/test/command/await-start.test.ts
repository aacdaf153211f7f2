import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { awaitStart } from '../../src/command/await-start.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-start-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test('a command run right after the daemon is started waits for its socket', async () => {
  const socket = join(directory, 'holdfast.sock');
  const daemon = spawn('sh', ['-c', 'sleep 0.3; touch "$0"', socket], { stdio: 'ignore' });
  awaitStart(socket, { isInstalled: true, longestMs: 60_000 });
  expect(existsSync(socket)).toBe(true);
  await once(daemon, 'exit');
});

test('does not wait if no daemon is expected to run', () => {
  const longestMs = 600_000;
  const startMs = performance.now();
  awaitStart(join(directory, 'gone/holdfast.sock'), { isInstalled: true, longestMs });
  awaitStart(join(directory, 'other.sock'), { longestMs });
  expect(performance.now() - startMs).toBeLessThan(longestMs);
});
