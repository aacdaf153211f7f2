// Measures Holdfast, Pacemaker and keepalived on this host in one run, and prints the comparison.
// ../README.md describes the scenarios and the options.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { enterPrivateNetwork } from '../../harness/private-network.ts';
import { type Product, productSkipReason } from '../../harness/products/products.ts';
import { manyAddresses, ownAgents } from './agents.ts';
import { batch, cold, idle, monitors, status, writes } from './cost.ts';
import { crashes, move, subsecond } from './failover.ts';
import { ipmi } from './ipmi.ts';
import { large } from './large.ts';
import { busyHost, largeChange } from './overload.ts';
import { closeClusters, interruption, type Run } from './scenario.ts';
import { type Results, tables } from './tables.ts';
import { tolerance } from './tolerance.ts';

/** `measure` runs on one product after the other, and `together` on both at once. */
type Scenario = { readonly peer?: Product } & (
  | { measure(run: Run<Product>): Promise<void> }
  | { together(runs: readonly Run<Product>[]): Promise<void> }
);

const DEFAULT_SCENARIOS: Readonly<Record<string, Scenario>> = {
  crash: { peer: 'pacemaker', measure: crashes },
  subsecond: { peer: 'keepalived', measure: subsecond },
  move: { peer: 'pacemaker', measure: move },
  cold: { peer: 'pacemaker', measure: cold },
  writes: { peer: 'pacemaker', measure: writes },
  batch: { peer: 'pacemaker', measure: batch },
  idle: { peer: 'pacemaker', measure: idle },
  monitors: { peer: 'pacemaker', together: monitors },
  status: { peer: 'pacemaker', measure: status },
  addresses: { peer: 'pacemaker', measure: manyAddresses },
  agents: { measure: ownAgents },
  'large-change': { measure: largeChange },
  'busy-host': { measure: busyHost },
};
const SCENARIOS: Readonly<Record<string, Scenario>> = {
  ...DEFAULT_SCENARIOS,
  ipmi: { peer: 'pacemaker', measure: ipmi },
  large: { peer: 'pacemaker', measure: large },
  tolerance: { peer: 'pacemaker', together: tolerance },
};

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    reps: { type: 'string', default: '5' },
    minutes: { type: 'string', default: '10' },
    nodes: { type: 'string', default: '32' },
    detection: { type: 'string', default: '1000' },
    settle: { type: 'string', default: '30' },
    only: { type: 'string' },
    out: { type: 'string', default: join(import.meta.dirname, 'dist') },
  },
});

function refuse(problem: string): never {
  console.error(problem);
  process.exit(2);
}

function positive(name: 'reps' | 'minutes' | 'nodes' | 'detection' | 'settle'): number {
  return Number(flags[name]) > 0 ? Number(flags[name]) : refuse(`--${name} must be a number above 0`);
}

const sizes = {
  reps: positive('reps'),
  minutes: positive('minutes'),
  nodes: positive('nodes'),
  detectionMs: positive('detection'),
  settleMs: positive('settle') * 1000,
};
if (![undefined, 'holdfast', 'peer'].includes(flags.only)) refuse('--only must be holdfast or peer');
const plan = (positionals.length > 0 ? positionals : Object.keys(DEFAULT_SCENARIOS)).flatMap((name) => {
  const scenario = SCENARIOS[name] ?? refuse(`"${name}" is none of ${Object.keys(SCENARIOS).join(', ')}`);
  const products: Product[] = flags.only === 'peer' ? [] : ['holdfast'];
  if (scenario.peer && flags.only !== 'holdfast') products.push(scenario.peer);
  const groups = 'together' in scenario ? [products] : products.map((product) => [product]);
  return groups.map((products) => ({ name, products, scenario }));
});
for (const product of new Set(plan.flatMap((each) => each.products))) {
  const reason = productSkipReason(product);
  if (reason) refuse(`cannot run ${product}: ${reason}`);
}

enterPrivateNetwork();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.once(signal, () => {
    interruption.abort();
    save();
    void closeClusters().finally(() => process.exit(1));
  });
mkdirSync(flags.out, { recursive: true });
const results: Results = { holdfast: {}, pacemaker: {}, keepalived: {} };
for (const { name, products, scenario } of plan) {
  if (interruption.signal.aborted) break;
  const beganMs = Date.now();
  const runs = products.map((product) => ({ product, ...sizes, record: recorder(name, product) }));
  const title = `${name} on ${products.join(' and ')}`;
  const measure = 'measure' in scenario ? scenario.measure(runs[0] as Run<Product>) : scenario.together(runs);
  await measure.catch((error) => {
    console.error(`${title} failed:`, error);
    process.exitCode = 1;
  });
  await closeClusters();
  console.log(`${title} took ${Math.round((Date.now() - beganMs) / 1000)} s`);
  save();
}
console.log(tables(results));

function recorder(name: string, product: Product): Run['record'] {
  return (figures, prefix) => {
    for (const [figure, value] of Object.entries(figures)) {
      const key = [name, prefix, figure].filter(Boolean).join('.');
      results[product][key] = [...(results[product][key] ?? []), value];
    }
  };
}

function save(): void {
  writeFileSync(join(flags.out, 'results.json'), JSON.stringify(results, null, 1));
  writeFileSync(join(flags.out, 'TABLE.md'), tables(results));
}
