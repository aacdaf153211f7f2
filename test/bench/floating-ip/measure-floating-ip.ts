// Takes a pair of Holdfast nodes and a pair of keepalived nodes through the same events, and prints the comparison.
// README.md describes the method and the options.
import { parseArgs } from 'node:util';
import { enterPrivateNetwork } from '../../harness/private-network.ts';
import { productSkipReason } from '../../harness/products/products.ts';
import { type Cost, EVENTS, measureEvent } from './events.ts';
import { PAIRS, type Pair } from './pairs.ts';

/** Holdfast's median outage may exceed keepalived's by this factor or by this time. */
const TARGET = { factor: 1.2, extraMs: 50 };

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    reps: { type: 'string', default: '5' },
    detection: { type: 'string', default: '1000' },
    only: { type: 'string' },
  },
});

function refuse(problem: string): never {
  console.error(problem);
  process.exit(2);
}

const [reps, detectionMs] = [Number(flags.reps), Number(flags.detection)];
if (!(reps >= 1 && detectionMs >= 300)) refuse('--reps must be at least 1, and --detection at least 300');
const products = (['holdfast', 'keepalived'] as const).filter((each) => each === (flags.only ?? each));
if (products.length === 0) refuse('--only must be holdfast or keepalived');
const events = (positionals.length > 0 ? positionals : Object.keys(EVENTS)).map((name) => ({
  name,
  event: EVENTS[name] ?? refuse(`"${name}" is none of ${Object.keys(EVENTS).join(', ')}`),
  costs: { holdfast: [] as Cost[], keepalived: [] as Cost[] },
}));
for (const product of products) {
  const reason = productSkipReason(product);
  if (reason) refuse(`cannot run ${product}: ${reason}`);
}

enterPrivateNetwork();
let pair: Pair | undefined;
// The daemons are detached, and would outlive an interrupted benchmark.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.once(signal, () => void Promise.resolve(pair?.close()).finally(() => process.exit(1)));
for (const product of products) {
  pair = PAIRS[product](detectionMs);
  try {
    await pair.open();
    for (let rep = 0; rep < reps; rep++)
      for (const { name, event, costs } of events) {
        const cost = await measureEvent(pair, event);
        costs[product].push(cost);
        console.error(`${product} ${name}: ${JSON.stringify(cost)}`);
      }
  } catch (error) {
    console.error(`${product} failed:`, error);
    process.exitCode = 1;
  } finally {
    await pair.close();
  }
}

console.log(
  `Milliseconds: the median of ${reps}, with the worst in parentheses. Detection: ${detectionMs} ms.\n`,
);
console.log(
  '| event | outage, Holdfast | keepalived | ratio | two holders, Holdfast | keepalived | target |',
);
console.log('| --- | --: | --: | --: | --: | --: | --- |');
for (const { name, costs } of events) {
  const both = [costs.holdfast, costs.keepalived];
  const [own = Number.NaN, peer = Number.NaN] = both.map((each) => median(each, 'outageMs'));
  const isCompared = both.every((each) => each.length === reps);
  const isMet =
    costs.holdfast.every(({ isComplete }) => isComplete) &&
    own <= Math.max(peer * TARGET.factor, peer + TARGET.extraMs) &&
    median(costs.holdfast, 'twoHoldersMs') <= median(costs.keepalived, 'twoHoldersMs');
  if (isCompared && !isMet) process.exitCode = 1;
  const cells = [
    name,
    ...both.map((each) => cell(each, 'outageMs')),
    isCompared ? (own / peer).toFixed(2) : '',
    ...both.map((each) => cell(each, 'twoHoldersMs')),
    isCompared ? (isMet ? 'met' : 'missed') : '',
  ];
  console.log(`| ${cells.join(' | ')} |`);
}

function median(costs: readonly Cost[], figure: 'outageMs' | 'twoHoldersMs'): number {
  const sorted = costs.map((cost) => cost[figure]).sort((a, b) => a - b);
  const at = (index: number) => sorted[index] ?? Number.NaN;
  return (at((sorted.length - 1) >> 1) + at(sorted.length >> 1)) / 2;
}

function cell(costs: readonly Cost[], figure: 'outageMs' | 'twoHoldersMs'): string {
  if (costs.length === 0) return '';
  const worst = Math.max(...costs.map((cost) => cost[figure]));
  const note = costs.every(({ isComplete }) => isComplete) ? '' : ', not ended';
  return `${Math.round(median(costs, figure))} (${worst}${note})`;
}
