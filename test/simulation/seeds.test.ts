// @module-tag quick
// @module-tag system
// @module-tag scalable
// @module-tag slow

import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const HERE = dirname(fileURLToPath(import.meta.url));
const SEEDS = process.env['HOLDFAST_SEEDS'] ?? '10';
const FIRST = process.env['HOLDFAST_FIRST_SEED'] ?? '1';
// A seed with an operator takes about a fifth of the time of a plain one.
const PLAIN_SEEDS = Math.ceil(Number(SEEDS) * 0.4);
const OPERATOR_SEEDS = Number(SEEDS) * 2;
const WIDE_SEEDS = Math.floor(Number(SEEDS) / 5);
const OBJECT_SEEDS = Math.ceil(WIDE_SEEDS / 2);

function runSeeds(...more: readonly string[]): void {
  const run = spawnSync(
    process.execPath,
    ['--conditions=source', join(HERE, 'run-seeds.ts'), '--first', FIRST, '--trace', '60', ...more],
    { encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 },
  );
  console.log(run.stdout.slice(-6000));
  expect(run.stderr).toBe('');
  expect(run.status).toBe(0);
}

describe('simulated clusters', () => {
  it(`${PLAIN_SEEDS} seeds of ten virtual minutes produce no finding`, { timeout: 1_500_000 }, () => {
    runSeeds('--seeds', String(PLAIN_SEEDS));
  });

  it(`${OPERATOR_SEEDS} seeds with an operator working during the faults produce no finding`, {
    timeout: 1_500_000,
  }, () => {
    runSeeds('--seeds', String(OPERATOR_SEEDS), '--operator');
  });

  // `npm test` asks for too few seeds to include the slower kinds of run; `npm run test:system` has them.
  if (WIDE_SEEDS === 0) return;

  it(`${WIDE_SEEDS} seeds with hanging clients produce no finding`, { timeout: 600_000 }, () => {
    runSeeds('--seeds', String(WIDE_SEEDS), '--hanging');
  });

  it(`${WIDE_SEEDS} seeds in wide mode with all faults produce no finding`, { timeout: 600_000 }, () => {
    runSeeds('--seeds', String(WIDE_SEEDS), '--all', '--wide', '--by-hand', '--changing');
  });

  it(`${OBJECT_SEEDS} seeds of two nodes with a witness object produce no finding`, {
    timeout: 600_000,
  }, () => {
    runSeeds('--seeds', String(OBJECT_SEEDS), '--shape', 'object', '--all', '--wide');
  });

  it('seeds that mix both guarantees produce no finding', { timeout: 600_000 }, () => {
    const count = process.env['HOLDFAST_FIRST_SEED'] === undefined ? '4' : SEEDS;
    runSeeds('--seeds', count, '--available', '--tolerant', '--minutes', '5');
  });

  // Only `npm run test:soak` names a first seed. The fixed seeds with the DLM are in dlm.test.ts.
  if (process.env['HOLDFAST_FIRST_SEED'] === undefined) return;

  it(`${WIDE_SEEDS} seeds with delays, locks and kept resources produce no finding`, {
    timeout: 600_000,
  }, () => {
    runSeeds('--seeds', String(WIDE_SEEDS), '--settings', '--all', '--wide', '--changing');
  });

  it(`${WIDE_SEEDS} seeds with the DLM in wide mode produce no finding`, { timeout: 600_000 }, () => {
    runSeeds('--seeds', String(WIDE_SEEDS), '--dlm', '--wide');
  });

  it(`${SEEDS} seeds with the DLM and an operator produce no finding`, { timeout: 600_000 }, () => {
    runSeeds('--seeds', SEEDS, '--dlm', '--operator');
  });
});
