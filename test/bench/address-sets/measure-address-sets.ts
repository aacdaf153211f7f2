// Takes routers with many addresses through the same events under Holdfast and keepalived, and prints the comparison.
// README.md describes the method and the options.
import { parseArgs } from 'node:util';
import { enterPrivateNetwork } from '../../harness/private-network.ts';
import { productSkipReason } from '../../harness/products/products.ts';
import { routerAddresses } from './router.ts';
import { type Cost, EVENTS, type EventName, RouterRun } from './router-events.ts';
import { createRouters, type RouterPair } from './router-pairs.ts';

/** Holdfast's median may exceed keepalived's by this factor or by this time. Under overload, the worst case counts. */
const TARGET = { factor: 1.2, extraMs: 100, overloadMs: 30_000 };
const MAX_ADDRESSES = 2000;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    addresses: { type: 'string', default: '1,40,400' },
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
if (!(reps >= 1 && reps <= 50 && detectionMs >= 300))
  refuse('--reps must be from 1 to 50, and --detection at least 300');
const counts = flags.addresses.split(',').map(Number);
if (!counts.every((count) => count >= 1 && count <= MAX_ADDRESSES))
  refuse(`--addresses must be comma-separated numbers from 1 to ${MAX_ADDRESSES}`);
const products = (['holdfast', 'keepalived'] as const).filter((each) => each === (flags.only ?? each));
if (products.length === 0) refuse('--only must be holdfast or keepalived');
const events = (positionals.length > 0 ? positionals : EVENTS).map(
  (name) => EVENTS.find((each) => each === name) ?? refuse(`"${name}" is none of ${EVENTS.join(', ')}`),
);
for (const product of products) {
  const reason = productSkipReason(product);
  if (reason) refuse(`cannot run ${product}: ${reason}`);
}

enterPrivateNetwork();
const results: (Cost & { product: string; count: number; event: EventName })[] = [];
let pair: RouterPair | undefined;
let run: RouterRun | undefined;
async function close(): Promise<void> {
  run?.close();
  await pair?.close();
}
// The daemons are detached, and would outlive an interrupted benchmark.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.once(signal, () => void close().finally(() => process.exit(1)));
for (const count of counts)
  for (const product of products) {
    const addresses = routerAddresses(count);
    pair = createRouters(product, addresses, detectionMs);
    try {
      await pair.open();
      run = new RouterRun(pair, addresses);
      for (let rep = 0; rep < reps; rep++)
        await run.measure(events, (event, cost) => {
          results.push({ product, count, event, ...cost });
          console.error(`${product} ${count} ${event}: ${JSON.stringify(cost)}`);
        });
    } catch (error) {
      console.error(`${product} failed with ${count} addresses:`, error);
      process.exitCode = 1;
    } finally {
      await close();
    }
  }

console.log(
  `Milliseconds: the median of ${reps}, with the worst in parentheses. Detection: ${detectionMs} ms.\n`,
);
console.log('| addresses | event | Holdfast | keepalived | target |\n| --: | --- | --: | --: | --- |');
for (const count of counts)
  for (const event of events) {
    const [own = [], peer = []] = ['holdfast', 'keepalived'].map((product) =>
      results.filter((each) => each.product === product && each.count === count && each.event === event),
    );
    const isFast =
      event === 'overload'
        ? worst(own) <= TARGET.overloadMs
        : median(own) <= Math.max(median(peer) * TARGET.factor, median(peer) + TARGET.extraMs);
    const isMet = isFast && own.every(({ deleted }) => deleted === 0);
    const isCompared = own.length === reps && peer.length === reps;
    if (isCompared && !isMet) process.exitCode = 1;
    const verdict = isCompared ? (isMet ? 'met' : 'missed') : '';
    console.log(`| ${count} | ${event} | ${cell(own)} | ${cell(peer)} | ${verdict} |`);
  }

function median(costs: readonly Cost[]): number {
  const sorted = costs.map(({ outageMs }) => outageMs).sort((a, b) => a - b);
  const at = (index: number) => sorted[index] ?? Number.NaN;
  return (at((sorted.length - 1) >> 1) + at(sorted.length >> 1)) / 2;
}

function worst(costs: readonly Cost[]): number {
  return Math.max(...costs.map(({ outageMs }) => outageMs));
}

function cell(costs: readonly Cost[]): string {
  if (costs.length === 0) return '';
  const deleted = costs.reduce((sum, each) => sum + each.deleted, 0);
  return `${Math.round(median(costs))} (${worst(costs)})${deleted > 0 ? `, ${deleted} deleted` : ''}`;
}
