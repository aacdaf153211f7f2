// Sums the outcomes of runs, and prints them as Markdown.
import type { Workload } from './products.ts';
import type { Cost, Outcome } from './run-schedule.ts';
import { KINDS, type Kind } from './schedule.ts';

/** One product's way through one schedule. */
export interface Run {
  readonly seed: number;
  readonly workload: Workload;
  readonly name: string;
  readonly outcomes: Outcome[];
  toleratedSeconds?: number | undefined;
  /** Why the run ended before its last event. */
  failure?: string;
}

export const TITLES: Readonly<Record<Workload, string>> = {
  'three-nodes': 'Three nodes',
  'two-nodes': 'Two nodes',
  'no-fencing': 'Two nodes without fencing',
};

/** Sums one figure over the events of these kinds. */
export function sumOf(runs: readonly Run[], figure: keyof Cost, kinds: readonly Kind[] = KINDS): number {
  return runs
    .flatMap(({ outcomes }) => outcomes)
    .reduce((sum, outcome) => (kinds.includes(outcome.event.kind) ? sum + outcome[figure] : sum), 0);
}

const seconds = (ms: number) => (ms / 1000).toFixed(1);

/** The downtime, followed by whatever else the events have cost. */
function cell(run: Run, kinds: readonly Kind[]): string {
  if (run.failure) return 'incomplete';
  const sum = (figure: keyof Cost) => sumOf([run], figure, kinds);
  const notes = [
    sum('healthyResets') > 0 && `R ${sum('healthyResets')}`,
    sum('twoHoldersMs') > 0 && `H ${seconds(Math.max(100, sum('twoHoldersMs')))}`,
    sum('persons') > 0 && `P ${sum('persons')}`,
  ].filter(Boolean);
  return seconds(sum('downtimeMs')) + (notes.length > 0 ? ` (${notes.join(', ')})` : '');
}

function tableOf(runs: readonly Run[]): string {
  const kinds = KINDS.filter((kind) =>
    runs.some(({ outcomes }) => outcomes.some((o) => o.event.kind === kind)),
  );
  const ratioOf = (run: Run) => {
    const peer = runs.find((each) => each.seed === run.seed && each !== run);
    if (run.name !== 'Holdfast' || !peer || run.failure || peer.failure) return '';
    return (sumOf([run], 'downtimeMs') / sumOf([peer], 'downtimeMs')).toFixed(2);
  };
  return markdown([
    ['event', ...runs.map(({ name, seed }) => `${name}, seed ${seed}`)],
    ...kinds.map((kind) => [kind, ...runs.map((run) => cell(run, [kind]))]),
    ['**total**', ...runs.map((run) => `**${cell(run, KINDS)}**`)],
    ['ratio', ...runs.map(ratioOf)],
  ]);
}

/** Returns the median downtime of the events of one kind that hit the active host. */
function medianOutage(runs: readonly Run[], kind: Kind): string {
  const sorted = runs
    .flatMap(({ outcomes }) => outcomes)
    .filter(({ event }) => event.kind === kind && event.target === 'active')
    .map(({ downtimeMs }) => downtimeMs)
    .sort((a, b) => a - b);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return low === undefined || high === undefined ? '' : `${seconds((low + high) / 2)} s`;
}

function failoverTableOf(runs: readonly Run[]): string {
  const kinds: readonly Kind[] = ['power loss', 'hang', 'service crash'];
  const products = Map.groupBy(runs, ({ workload, name }) => `${TITLES[workload]}, ${name}`);
  const rows = [...products].map(([title, own]) => {
    const tolerated = own.flatMap(({ toleratedSeconds }) => toleratedSeconds ?? []);
    const silence = tolerated.length > 0 ? `${Math.min(...tolerated)} s` : '';
    return [title, silence, ...kinds.map((kind) => medianOutage(own, kind))];
  });
  return markdown([['cluster', 'tolerated silence', ...kinds], ...rows]);
}

function markdown([header = [], ...rows]: readonly string[][]): string {
  const rule = header.map((_, at) => (at === 0 ? '---' : '--:'));
  return [header, rule, ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

/** A pause or a cut that a busy machine ends this late may exceed a tolerance that it was meant to stay within. */
const OVERRUN_MS = 500;

function overrunsOf(runs: readonly Run[]): string[] {
  return runs.flatMap(({ seed, workload, name, outcomes }) =>
    outcomes.flatMap(({ event, lastedMs }) =>
      (event.kind === 'pause' || event.kind === 'short cut') && lastedMs > event.seconds * 1000 + OVERRUN_MS
        ? `A ${event.kind} of ${event.seconds} s lasted ${seconds(lastedMs)} s (${workload}, ${name}, seed ${seed}).\n`
        : [],
    ),
  );
}

export function tablesOf(runs: readonly Run[]): string {
  const tables = [...Map.groupBy(runs, ({ workload }) => workload)].map(
    ([workload, own]) => `### ${TITLES[workload]}\n\n${tableOf(own)}`,
  );
  const legend =
    'Seconds without service. In parentheses: healthy nodes reset (R), seconds with two holders (H), and events that ' +
    'needed a person (P).\n';
  return [
    legend,
    ...tables,
    `### Tolerance and failover\n\n${failoverTableOf(runs)}`,
    ...overrunsOf(runs),
  ].join('\n');
}
