/**
 * Measures the lead time and the false alarm rate of early warnings. Replays a recording of a busy host, both unchanged
 * and with degradations added.
 *
 *   node --conditions=source test/bench/early-warning/run.ts [--days N] [--runs N]
 */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { type MeasuredKind, median, THRESHOLDS, Trend } from '@holdfast/early-warning';
import { SeededRandom } from '@holdfast/simulator';

const { values } = parseArgs({
  options: { days: { type: 'string', default: '7' }, runs: { type: 'string', default: '20' } },
});
const MINUTE_MS = 60_000;
const PER_MINUTE = 6;
/** Number of consecutive samples that are replayed together, so that busy periods are preserved. */
const BLOCK = 30;

const recorded = readFileSync(new URL('./recording.csv', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split(',').map(Number));
const COLUMNS: Partial<Record<MeasuredKind, number>> = { agent: 0, write: 1, late: 2, memory: 3, disk: 4 };

/** Applies noise to a value: multiplicative for durations, additive for memory and disk usage. */
function measured(kind: MeasuredKind, usual: number, noise: number): number {
  return kind === 'memory' || kind === 'disk' ? usual + noise : usual * noise;
}

/** Generates one noise value per minute, resampled from the recording. */
function* minutes(kind: MeasuredKind, random: SeededRandom): Generator<number> {
  const column = COLUMNS[kind] ?? 0;
  const all = recorded.map((row) => row[column] ?? 0);
  const middle = median(all) || 1;
  let block: number[] = [];
  for (;;) {
    const samples: number[] = [];
    while (samples.length < PER_MINUTE) {
      if (block.length === 0) {
        const from = random.integer(0, Math.max(0, all.length - BLOCK));
        block = all.slice(from, from + BLOCK);
      }
      const value = block.shift() ?? middle;
      samples.push(column >= 3 ? value - middle : value / middle);
    }
    yield median(samples);
  }
}

/** Counts the warnings raised on a healthy host whose usual value is the fraction `usual` of the limit. */
function falseAlarms(kind: MeasuredKind, usual: number, seed: number, days: number): number {
  const trend = new Trend(THRESHOLDS[kind]);
  const source = minutes(kind, new SeededRandom(seed));
  let alarms = 0;
  let isWarned = false;
  for (let minute = 0; minute < days * 24 * 60; minute++) {
    const found =
      trend.add(measured(kind, usual, source.next().value ?? 1), minute * MINUTE_MS) !== undefined;
    if (found && !isWarned) alarms++;
    isWarned = found;
  }
  return alarms;
}

/** Returns the minutes from the first warning until the limit is reached, or undefined if none came in time. */
function leadTimeMinutes(
  kind: MeasuredKind,
  usual: number,
  seed: number,
  lastsMinutes: number,
  shape: 'line' | 'curve',
) {
  const trend = new Trend(THRESHOLDS[kind]);
  const source = minutes(kind, new SeededRandom(seed));
  const healthy = 120;
  for (let minute = 0; minute < healthy + lastsMinutes; minute++) {
    const progress = Math.max(0, minute - healthy) / lastsMinutes;
    const grown = shape === 'line' ? usual + (1 - usual) * progress : usual ** (1 - progress);
    const outlook = trend.add(measured(kind, grown, source.next().value ?? 1), minute * MINUTE_MS);
    if (outlook) return minute < healthy ? undefined : healthy + lastsMinutes - minute;
  }
  return undefined;
}

const days = Number(values.days);
const runs = Number(values.runs);
const seeds = Array.from({ length: runs }, (_, at) => at + 1);

console.log(`${recorded.length} recorded values; ${runs} machines of ${days} days each`);
console.log('\nfalse alarms a week, by the usual part of the limit');
for (const kind of ['agent', 'write', 'memory', 'disk'] as const) {
  const usuals = kind === 'memory' || kind === 'disk' ? [0.5, 0.75, 0.9] : [0.01, 0.05, 0.1, 0.25, 0.4];
  const cells = usuals.map((usual) => {
    const alarms = seeds.map((seed) => falseAlarms(kind, usual, seed, days));
    const weekly = (alarms.reduce((sum, each) => sum + each, 0) / runs / days) * 7;
    return `${Math.round(usual * 100)} %: ${weekly.toFixed(2)}`;
  });
  console.log(`  ${kind.padEnd(7)} ${cells.join('   ')}`);
}
console.log('\nminutes from the first warning to the limit: median, worst, and how many were warned of');
for (const [kind, usual] of [
  ['agent', 0.05],
  ['write', 0.01],
  ['memory', 0.5],
  ['disk', 0.5],
] as const)
  for (const hours of [1, 6, 24, 7 * 24])
    for (const shape of ['line', 'curve'] as const) {
      const found = seeds.map((seed) => leadTimeMinutes(kind, usual, seed, hours * 60, shape));
      const warned = found.filter((each) => each !== undefined);
      const worst = warned.length > 0 ? Math.min(...warned) : 0;
      const name = `${kind} full in ${hours} h, ${shape}`;
      console.log(`  ${name.padEnd(32)} ${median(warned)}  ${worst}  ${warned.length}/${runs}`);
    }
