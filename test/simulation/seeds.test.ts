// @module-tag system
// @module-tag slow

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { Campaign } from './campaigns.ts';

const SCRIPT = fileURLToPath(new URL('./run-seeds.ts', import.meta.url));

/** A seed of `operator` or `stacks` takes at most about a fifth of the time of one with random faults. */
const COUNTS: Partial<Record<Campaign, number>> = { faults: 4, operator: 12, stacks: 20 };

describe('simulated clusters', () => {
  it.each(Object.entries(COUNTS))('the campaign "%s" has no new finding in %i seeds', (campaign, count) => {
    const flags = ['--first', '1', '--seeds', String(count), '--trace', '60'];
    const run = spawnSync(process.execPath, ['--conditions=source', SCRIPT, campaign, ...flags], {
      encoding: 'utf8',
      maxBuffer: 64 * 1024 * 1024,
    });
    console.log(run.stdout.slice(-6000));
    expect(run.stderr).toBe('');
    expect(run.status).toBe(0);
  });
});
