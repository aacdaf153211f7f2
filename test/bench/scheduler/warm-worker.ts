/** Parses and computes one CIB many times, then prints the CPU time of one round and the peak memory. */
import { readFileSync } from 'node:fs';
import { parseCib } from '@holdfast/formats';
import { computeTransition } from '@holdfast/policy-engine';

/*
 * The minimum duration and number of blocks. The JIT compiler needs 3 to 8 s for the hot code, and at 16x1000 a round
 * still gets faster after the 30th.
 */
const MIN_SECONDS = 14;
const MIN_BLOCKS = 5;
/*
 * Rounds are grouped in blocks of a second, and the result is the lowest mean of a block. The fastest single round of a
 * small cluster would have no garbage collection, whereas every round of a large cluster has one. Block means include
 * the collector's share in both.
 */
const BLOCK_SECONDS = 1;

const [, , file = ''] = process.argv;

/** Runs one block and returns the mean CPU time of its rounds over all threads. Seconds. */
function block(): { mean: number; spent: number } {
  const before = process.cpuUsage();
  let spent = 0;
  let rounds = 0;
  while (spent < BLOCK_SECONDS) {
    const result = computeTransition(parseCib(readFileSync(file)), {
      scores: false,
      pacemakerCompatible: true,
    });
    if (result.graph.synapses.length === 0) throw new Error('nothing was decided');
    const { user, system } = process.cpuUsage(before);
    spent = (user + system) / 1e6;
    rounds++;
  }
  return { mean: spent / rounds, spent };
}

let best = Number.POSITIVE_INFINITY;
for (let blocks = 0, total = 0; blocks < MIN_BLOCKS || total < MIN_SECONDS; blocks++) {
  const { mean, spent } = block();
  total += spent;
  best = Math.min(best, mean);
}
const memoryMb = process.resourceUsage().maxRSS / 1024;
process.stdout.write(JSON.stringify({ cpuSeconds: best, memoryMb }));
