import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { validateConfiguration } from '../../src/index.ts';

const warnings = (rest: string) =>
  validateConfiguration(readConfiguration(`primitive r ocf:heartbeat:redis ${rest}`))
    .warnings.map(({ problem }) => problem)
    .filter((problem) => problem.includes('Redis'));

test('a replicated Redis resource is warned of each setting that it lacks', () => {
  const clone = '\nclone rs r meta promotable=true';
  const waits = `params wait_last_known_master=true${clone}`;
  expect(warnings(clone)).toEqual([
    expect.stringContaining('set wait_last_known_master=true, and migration'),
  ]);
  expect(warnings(waits)).toEqual([expect.stringContaining('set migration-threshold=1')]);
  expect(warnings(`${waits} migration-threshold=1\nrsc_defaults failure-timeout=30s`)).toEqual([]);
  expect(warnings('')).toEqual([]);
  expect(warnings('meta cache-only=true\nclone rs r meta promotable=true')).toEqual([]);
});
