// Sums the outcomes of runs, and prints them as Markdown.

import type { Cost, Outcome } from './run-schedule.ts';
import { FAULTS, KINDS, type Kind, PLANNED } from './schedule.ts';
import { limitMs, WORKLOADS, type Workload } from './workloads.ts';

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

/** Sums one figure over the events of these kinds. */
export function sumOf(runs: readonly Run[], figure: keyof Cost, kinds: readonly Kind[] = KINDS): number {
  return runs
    .flatMap(({ outcomes }) => outcomes)
    .reduce((sum, outcome) => (kinds.includes(outcome.event.kind) ? sum + outcome[figure] : sum), 0);
}

const seconds = (ms: number) => (ms / 1000).toFixed(1);

/** Returns one value for each seed. */
const perSeed = (runs: readonly Run[], value: (run: Run) => string | number) =>
  runs.map((run) => (run.failure ? 'incomplete' : value(run))).join(' / ');

/** The downtime, followed by whatever else the events have cost. */
function cell(run: Run, kinds: readonly Kind[]): string {
  const sum = (figure: keyof Cost) => sumOf([run], figure, kinds);
  const notes = [
    sum('healthyResets') > 0 && `R ${sum('healthyResets')}`,
    sum('twoHoldersMs') > 0 && `H ${seconds(Math.max(100, sum('twoHoldersMs')))}`,
    sum('persons') > 0 && `P ${sum('persons')}`,
  ].filter(Boolean);
  return seconds(sum('downtimeMs')) + (notes.length > 0 ? ` (${notes.join(', ')})` : '');
}

function downtimeTableOf(workload: Workload, runs: readonly Run[]): string {
  const products = [...Map.groupBy(runs, ({ name }) => name)];
  const events = (runs.find(({ failure }) => !failure)?.outcomes ?? []).map(({ event }) => event);
  const row = (title: string, kinds: readonly Kind[]) => [
    title,
    seconds(events.reduce((sum, each) => sum + (kinds.includes(each.kind) ? limitMs(workload, each) : 0), 0)),
    ...products.map(([, own]) => perSeed(own, (run) => cell(run, kinds))),
  ];
  const bold = (cells: string[]) => cells.map((each) => `**${each}**`);
  const section = (title: string, kinds: readonly Kind[]) => [
    ...kinds.filter((kind) => events.some((each) => each.kind === kind)).map((kind) => row(kind, [kind])),
    bold(row(title, kinds)),
  ];
  const ratioTo = (peer: Run) => {
    const own = runs.find(({ seed, name, failure }) => seed === peer.seed && name === 'Holdfast' && !failure);
    return own ? (sumOf([own], 'downtimeMs') / sumOf([peer], 'downtimeMs')).toFixed(2) : '';
  };
  return markdown([
    ['event', 'limit', ...products.map(([name]) => name)],
    ...section('all faults', FAULTS),
    ...section('all planned work', PLANNED),
    bold(row('total', KINDS)),
    [
      "Holdfast's ratio",
      '',
      ...products.map(([name, own]) => (name === 'Holdfast' ? '' : perSeed(own, ratioTo))),
    ],
  ]);
}

const byCluster = (runs: readonly Run[]) => [
  ...Map.groupBy(runs, ({ workload, name }) => `${WORKLOADS[workload].title}, ${name}`),
];

function requestTableOf(runs: readonly Run[]): string {
  const rows = byCluster(runs).map(([title, own]) => [
    title,
    ...[FAULTS, PLANNED].flatMap((kinds) =>
      (['failedNew', 'failedKept'] as const).map((figure) =>
        perSeed(own, (run) => sumOf([run], figure, kinds)),
      ),
    ),
  ]);
  return markdown([
    ['cluster', 'faults, new', 'faults, kept', 'planned work, new', 'planned work, kept'],
    ...rows,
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
  const rows = byCluster(runs).map(([title, own]) => {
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
    ([workload, own]) => `### ${WORKLOADS[workload].title}\n\n${downtimeTableOf(workload, own)}`,
  );
  const legend =
    'The tables give seconds without service. In parentheses are healthy nodes reset (R), seconds with two holders (H),\n' +
    'and events that needed a person (P).\n';
  return [
    legend,
    ...tables,
    `### Failed requests\n\n${requestTableOf(runs)}`,
    `### Tolerance and failover\n\n${failoverTableOf(runs)}`,
    ...overrunsOf(runs),
  ].join('\n');
}

/** Returns the page with new results between its two markers. */
export function withResults(page: string, results: string): string {
  const marked = /(<!-- Written by .* -->\n)[\s\S]*(<!-- End -->)/;
  if (!marked.test(page)) throw new Error('the page has no markers for the results');
  return page.replace(marked, (_, begin, end) => `${begin}\n${results}\n${end}`);
}
