/**
 * Powers off each node of many generated clusters, and prints the cases where the forecast was wrong.
 *
 *   node --conditions=source test/simulation/losses/run-losses.ts [--first SEED] [--count N] [--story LINES]
 *
 * Exits with 1 if a forecast was wrong.
 */
import { parseArgs } from 'node:util';
import { loseEachNode } from './lose-each-node.ts';

const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    count: { type: 'string', default: '500' },
    story: { type: 'string', default: '0' },
  },
});

function count(kind: string): void {
  kinds[kind] = (kinds[kind] ?? 0) + 1;
}

function kindOf(outcome: string): string {
  if (outcome.includes('without quorum')) return 'leaves the others without quorum';
  return outcome.includes('would survive') ? 'stops nothing' : 'stops something';
}

const first = Number(values.first);
let tried = 0;
const kinds: Record<string, number> = {};
let wrong = 0;
for (let seed = first; seed < first + Number(values.count); seed++) {
  const { losses, findings, story } = loseEachNode(seed, Number(values.story));
  for (const line of story) console.log(line);
  for (const finding of findings) console.log(`seed ${seed}: ${finding}`);
  for (const { forecast, asked, outcome, unproven } of losses) {
    tried++;
    count(kindOf(outcome));
    if (outcome.includes('without a promoted instance')) count('ends a promoted role alone');
    if (unproven) count('cannot be proven');
    if (forecast === outcome && asked === outcome) continue;
    wrong++;
    console.log(`seed ${seed}: forecast "${forecast}", asked "${asked}", outcome "${outcome}"`);
  }
  if (findings.length > 0) wrong++;
}
console.log(`${tried} losses, ${wrong} forecast wrong`);
for (const [kind, times] of Object.entries(kinds)) console.log(`${times}: it ${kind}`);
if (wrong > 0) process.exitCode = 1;
