import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { unsafeForRoot } from '../../src/host/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-scripts-'));
const [open, closed, data] = [0o777, 0o755, 0o666].map((mode) => {
  const path = join(directory, `check-${mode}`);
  writeFileSync(path, '');
  chmodSync(path, mode);
  return path;
});
afterAll(() => rmSync(directory, { recursive: true }));

describe.runIf(process.getuid?.() === 0)('a shell command that root would run', () => {
  test.each([
    'OPEN',
    '"OPEN" --fast',
    'true && OPEN',
    'CLOSED | OPEN',
    'test "$(OPEN)" = up',
    'PORT=80 exec timeout 5 /bin/sh -e OPEN',
    '/usr/bin/env python3 OPEN',
    "sh -c 'OPEN now'",
    'if OPEN; then true; fi',
    'flock /run/lock OPEN',
  ])('%s is refused', async (command) => {
    expect(await unsafeForRoot(command.replace('OPEN', open!).replace('CLOSED', closed!))).toContain(open);
  });

  test.each([
    'CLOSED',
    `CLOSED ${data}`,
    'test -f OPEN',
    'pgrep -f OPEN',
    `grep -E 'ok|OPEN' ${data}`,
    '/no/such/program',
    '',
  ])('%s is allowed', async (command) => {
    expect(await unsafeForRoot(command.replace('OPEN', open!).replace('CLOSED', closed!))).toBeUndefined();
  });
});
