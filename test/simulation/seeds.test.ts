// @module-tag system
// @module-tag scalable
// @module-tag slow

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { scaled } from '../harness/timing.ts';
import type { Campaign } from './campaigns.ts';

const SCRIPT = fileURLToPath(new URL('./run-seeds.ts', import.meta.url));
const SEEDS = Number(process.env['HOLDFAST_SEEDS'] ?? '10');
const FRESH = process.env['HOLDFAST_FIRST_SEED'];

/** A seed of `operator` or `stacks` takes at most about a fifth of the time of one with random faults. */
const COUNTS: Partial<Record<Campaign, number>> = {
  faults: SEEDS - 1,
  operator: SEEDS * 2,
  stacks: SEEDS * 2,
  // Only `npm run test:soak` names a first seed. The fixed seeds of these campaigns have files of their own.
  ...(FRESH !== undefined && { failovers: SEEDS / 5, silences: SEEDS / 2, outages: SEEDS / 2 }),
};

describe('simulated clusters', () => {
  it.each(Object.entries(COUNTS))(
    'the campaign "%s" has no new finding in %i seeds',
    { timeout: scaled(1_500_000) },
    (campaign, count) => {
      const flags = ['--first', FRESH ?? '1', '--seeds', String(Math.ceil(count)), '--trace', '60'];
      const run = spawnSync(process.execPath, ['--conditions=source', SCRIPT, campaign, ...flags], {
        encoding: 'utf8',
        maxBuffer: 64 * 1024 * 1024,
      });
      console.log(run.stdout.slice(-6000));
      expect(run.stderr).toBe('');
      expect(run.status).toBe(0);
    },
  );
});
