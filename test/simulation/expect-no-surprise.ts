import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';

const SCRIPT = fileURLToPath(new URL('./run-table.ts', import.meta.url));

/** Runs cells of the recovery table. */
export function expectNoSurprise(...flags: readonly string[]): void {
  const run = spawnSync(process.execPath, ['--conditions=source', SCRIPT, ...flags], { encoding: 'utf8' });
  console.log(run.stdout.slice(-12_000));
  expect(run.stderr).toBe('');
  expect(run.status).toBe(0);
}
