// Takes Holdfast and its peers through the same schedule of faults. README.md describes the method and the options.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { rebuildPackage } from '../../harness/built-package.ts';
import { installedMachinesSkipReason } from '../../harness/containers/systemd-cluster.ts';
import { enterPrivateNetwork } from '../../harness/private-network.ts';
import { bmcSkipReason } from '../../harness/rack/bmc.ts';
import { chartOf } from './chart.ts';
import { Hosts, prepareRoot } from './hosts.ts';
import type { Product } from './products.ts';
import { runSchedule } from './run-schedule.ts';
import { KINDS, scheduleOf } from './schedule.ts';
import { type Run, tablesOf, withResults } from './tables.ts';
import { WORKLOADS, type Workload } from './workloads.ts';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', multiple: true, default: ['1'] },
    only: { type: 'string' },
    kind: { type: 'string', multiple: true },
    together: { type: 'string', default: '2' },
    package: { type: 'string' },
    publish: { type: 'boolean', default: false },
    out: { type: 'string', default: join(import.meta.dirname, 'dist') },
  },
});

function refuse(problem: string): never {
  console.error(problem);
  process.exit(2);
}

function oneOf<Name extends string>(names: readonly Name[], name: string): Name {
  return names.find((each) => each === name) ?? refuse(`"${name}" is none of: ${names.join(', ')}`);
}

const ALL_WORKLOADS = Object.keys(WORKLOADS) as Workload[];
const workloads =
  positionals.length > 0 ? positionals.map((name) => oneOf(ALL_WORKLOADS, name)) : ALL_WORKLOADS;
const kinds = flags.kind?.map((name) => oneOf(KINDS, name)) ?? KINDS;
const only = flags.only && oneOf(['holdfast', 'peer', 'tuned'], flags.only);
if (![...flags.seed, flags.together].every((each) => /^[1-9]\d{0,8}$/.test(each)))
  refuse('--seed and --together must be positive integers');
if (
  flags.publish &&
  (flags.seed.length > 1 || flags.kind || (only && only !== 'tuned') || positionals.length > 0)
)
  refuse('--publish needs one seed, with all workloads and events, and with both Holdfast and its peers');
const reason = installedMachinesSkipReason() ?? bmcSkipReason();
if (reason) refuse(`cannot run the benchmark: ${reason}`);

const debianPackage = flags.package ?? rebuildPackage().debian;
console.error('preparing the root file system');
const versions = await prepareRoot();
mkdirSync(flags.out, { recursive: true });
enterPrivateNetwork();

function isSelected(name: string): boolean {
  if (name === 'Holdfast') return only !== 'peer';
  return only === 'tuned' ? name.startsWith('tuned') : only !== 'holdfast';
}

const jobs = flags.seed.flatMap((seed) =>
  workloads.flatMap((workload) =>
    Object.entries(WORKLOADS[workload].products)
      .filter(([name]) => isSelected(name))
      .map(([name, product]) => ({
        product,
        run: { seed: Number(seed), workload, name, outcomes: [] } as Run,
      })),
  ),
);
const runs = jobs.map(({ run }) => run);
const open = new Set<Hosts>();

async function saveJournals({ machines }: Hosts, { seed, workload, name }: Run): Promise<void> {
  const directory = join(flags.out, `${seed}-${workload}-${name.replace(' ', '-')}`);
  mkdirSync(directory, { recursive: true });
  for (const host of machines.filter(({ poweredOn }) => poweredOn))
    await host
      .type('journalctl --merge -o short-iso-precise > /tmp/journal')
      .then(() => copyFileSync(`/proc/${host.pid}/root/tmp/journal`, join(directory, `${host.name}.log`)))
      .catch(console.error);
}

async function execute(run: Run, product: Product): Promise<void> {
  const { nodes, hasWatchdogs, omits } = WORKLOADS[run.workload];
  const schedule = scheduleOf(run.seed).filter(
    ({ event }) => kinds.includes(event.kind) && !omits.includes(event.kind),
  );
  const hosts = new Hosts(nodes, hasWatchdogs);
  const label = `seed ${run.seed}, ${run.workload}, ${run.name}`;
  open.add(hosts);
  console.error(`${label}: setting up in ${hosts.directory}`);
  try {
    await hosts.openWith(run.name === 'Holdfast' ? debianPackage : undefined);
    run.toleratedSeconds = await runSchedule(
      hosts,
      product,
      { schedule, isWhole: !flags.kind },
      (outcome) => {
        run.outcomes.push(outcome);
        console.error(`${label}, ${run.outcomes.length} of ${schedule.length}: ${JSON.stringify(outcome)}`);
      },
    );
  } catch (error) {
    run.failure = String(error);
    console.error(`${label} failed:`, error);
    process.exitCode = 1;
  } finally {
    await saveJournals(hosts, run);
    await hosts.close();
    open.delete(hosts);
  }
}

/** Returns the milliseconds that all cores have spent working, and in all. */
function cpuTimes(): [number, number] {
  const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);
  const total = sum(cpus().flatMap(({ times }) => Object.values(times)));
  return [total - sum(cpus().map(({ times }) => times.idle)), total];
}

// The containers would outlive an interrupted benchmark.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'uncaughtException'])
  process.once(signal, (cause) => {
    console.error('stopping after', cause);
    jobs.length = 0;
    void Promise.allSettled([...open].map((hosts) => hosts.close())).then(() => process.exit(1));
  });
const [busyBeforeMs, totalBeforeMs] = cpuTimes();
await Promise.all(
  Array.from({ length: Number(flags.together) }, async () => {
    for (let job = jobs.shift(); job; job = jobs.shift()) await execute(job.run, job.product);
  }),
);
const [busyMs, totalMs] = cpuTimes();

const tables = tablesOf(runs);
writeFileSync(join(flags.out, 'results.json'), `${JSON.stringify(runs, null, 1)}\n`);
writeFileSync(join(flags.out, 'tables.md'), tables);
if (!process.exitCode) writeFileSync(join(flags.out, 'downtime.svg'), chartOf(runs));
const busyPercent = Math.round((100 * (busyMs - busyBeforeMs)) / (totalMs - totalBeforeMs));
const conditions = `The run had \`--seed ${flags.seed.join(' --seed ')} --together ${flags.together}${only ? ` --only ${only}` : ''}\`, \
and kept the ${cpus().length} cores ${busyPercent} % busy.\nThe hosts had ${versions}.\n`;
console.log(`${tables}\n${conditions}`);
if (flags.publish && !process.exitCode) {
  const page = join(import.meta.dirname, 'README.md');
  writeFileSync(page, withResults(readFileSync(page, 'utf8'), `${conditions}\n${tables}`));
  copyFileSync(join(flags.out, 'downtime.svg'), join(import.meta.dirname, 'downtime.svg'));
}
