import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { AgentTest } from '../../src/commands/agent/test.ts';
import { runAt } from '../run-command.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'holdfast-ocf-'));
  vi.stubEnv('OCF_ROOT', root);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
  process.exitCode = 0;
});

test('an agent can be tested by its class:provider:type name', async () => {
  const directory = join(root, 'resource.d/acme');
  mkdirSync(directory, { recursive: true });
  // The file is not executable, so nothing is run.
  writeFileSync(join(directory, 'web'), '#!/bin/sh\n', { mode: 0o644 });
  const { out } = await runAt(join(root, 'no.sock'), AgentTest, ['ocf:acme:web']);
  expect(out).toContain(`${directory}/web does not exist or is not executable`);
});
