// @module-tag soak
// @module-tag exclusive

import { describe, test, vi } from 'vitest';
import { namespacesSkipReason } from '../../harness/namespaces/skip-reason.ts';
import { LayoutError, runCell } from '../../recovery/cell-run.ts';
import { causesFor, matches, surprisesOf } from '../../recovery/expected-failures.ts';
import { CELLS, type Cell, nameOf, smallSample } from '../../recovery/table.ts';
import { randomNumbers } from '../random/random-numbers.ts';
import { RealTableCluster } from './table-cluster.ts';

const reason = namespacesSkipReason();
if (reason) console.warn(`the recovery table: skipped, ${reason}`);

const SEED = Number(process.env.HOLDFAST_SEED ?? Date.now() % 1_000_000);
const PATTERNS = process.env.HOLDFAST_CELLS?.match(/\S+/g);

function cellsMatching(pattern: string): Cell[] {
  const cells = CELLS.filter((cell) => matches(pattern, nameOf(cell)));
  if (cells.length === 0) throw new Error(`no cell matches ${pattern}`);
  return cells;
}

const cells = PATTERNS ? [...new Set(PATTERNS.flatMap(cellsMatching))] : smallSample(randomNumbers(SEED));

// The cells mostly wait, but more clusters would starve their daemons on two cores.
vi.setConfig({ maxConcurrency: 4 });

let lastOpening: Promise<unknown> = Promise.resolve();

/** Forms one cluster at a time, because that takes more CPU time than the rest of a cell. */
function openInTurn(cluster: RealTableCluster): Promise<void> {
  const opening = lastOpening.then(() => cluster.open());
  lastOpening = opening.catch(() => undefined);
  return opening;
}

/** Runs a cell on a new cluster, and returns how it differs from what is expected. */
async function surprisesIn(cell: Cell): Promise<string[]> {
  const cluster = new RealTableCluster(cell);
  const keeps = Boolean(process.env.HOLDFAST_KEEP);
  let surprises: string[] | undefined;
  try {
    await openInTurn(cluster);
    const { symptoms, longestRecoveryMs } = await runCell(cell, cluster);
    const shown = [...symptoms.keys()].sort().join() || 'no symptom';
    console.log(`${nameOf(cell)}: ${shown}, longest recovery ${Math.ceil(longestRecoveryMs / 1000)} s`);
    surprises = [...surprisesOf(nameOf(cell), symptoms, causesFor('real')), ...cluster.failedAssertions()];
    return surprises;
  } finally {
    const hint = keeps
      ? `the logs are in ${cluster.directory}`
      : `to repeat it and keep the logs: HOLDFAST_KEEP=1 HOLDFAST_CELLS=${nameOf(cell)}`;
    if (keeps || surprises?.length !== 0) console.log([nameOf(cell), ...cluster.trace, hint].join('\n  '));
    await cluster.close();
  }
}

const selection = PATTERNS ? 'selected cells' : `the sample of seed ${SEED}`;

describe.skipIf(reason)(`L12 on real daemons, in ${selection}`, () => {
  for (const cell of cells)
    test.concurrent(nameOf(cell), async ({ expect }) => {
      const surprises = await surprisesIn(cell).catch((error: unknown) => {
        // On a busy machine, an election or a takeover can precede the first fault.
        if (error instanceof LayoutError) return surprisesIn(cell);
        throw error;
      });
      expect(surprises).toEqual([]);
    });
});
