// @module-tag system

import { afterEach, expect, test, vi } from 'vitest';
import { runTool } from '../../shared/processes/run-tool.ts';

afterEach(() => vi.unstubAllEnvs());

test('a slow tool has half of the timeout of the operation', async () => {
  await expect(runTool('sleep', ['6'])).resolves.toBe('');
});

test('a short timeout of the operation leaves a tool 5 s', async () => {
  vi.stubEnv('OCF_RESKEY_CRM_meta_timeout', '2000');
  await expect(runTool('sleep', ['1.5'])).resolves.toBe('');
});

test('the error of a tool without output tells a timeout from an exit code', async () => {
  vi.stubEnv('OCF_RESKEY_CRM_meta_timeout', '2000');
  await expect(runTool('sleep', ['60'])).rejects.toThrow('sleep: was killed or timed out');
  await expect(runTool('false', [])).rejects.toThrow('false: failed with code 1');
});
