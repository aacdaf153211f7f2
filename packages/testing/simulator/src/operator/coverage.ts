import { type EventOdds, FAULT_ODDS, PROCEDURE_ODDS } from './event-odds.ts';
import { FEATURES, type Feature, SIZES } from './site-design.ts';

const PROCEDURES = Object.keys(PROCEDURE_ODDS);
const FAULTS = Object.keys(FAULT_ODDS);
const ODDS: Readonly<Record<string, EventOdds>> = { ...PROCEDURE_ODDS, ...FAULT_ODDS };

function pair(condition: string, event: string): string {
  return `${condition} × ${event}`;
}

/** Records which events occurred with which features, and which faults during which procedures. */
export class Coverage {
  readonly pairs = new Set<string>();
  readonly #features: ReadonlySet<Feature>;

  constructor(features: ReadonlySet<Feature>) {
    this.#features = features;
  }

  record(event: string, during: readonly string[] = []): void {
    for (const condition of [...this.#features, ...during]) this.pairs.add(pair(condition, event));
  }
}

function isPossible(condition: string, event: string): boolean {
  const needs = ODDS[event]?.needs;
  if (needs === 'witness object') return !SIZES.slice(1).some((size) => size === condition);
  if (condition === 'no fencing' && needs?.startsWith('watchdog')) return false;
  return needs !== 'watchdog only' || !/^(fence device|topology|power fencing)/.test(condition);
}

function matrix(
  rows: readonly string[],
  columns: readonly string[],
  runs: ReadonlyMap<string, number>,
): string[] {
  const line = (label: string, cells: readonly (string | number)[]) =>
    label.padEnd(25) + cells.map((cell) => String(cell).padStart(4)).join('');
  const cell = (row: string, column: string) =>
    isPossible(row, column) ? Math.min(999, runs.get(pair(row, column)) ?? 0) : '-';
  const letters = columns.map((_, at) => String.fromCharCode(65 + at));
  return [
    '',
    columns.map((column, at) => `${letters[at]}: ${column}`).join(', '),
    line('', letters),
    ...rows.map((row) =>
      line(
        row,
        columns.map((column) => cell(row, column)),
      ),
    ),
  ];
}

/** Returns tables of how many runs exercised each pair, and the possible pairs that no run exercised. */
export function coverageReport(runs: readonly (readonly string[])[]): { lines: string[]; holes: string[] } {
  const counts = new Map<string, number>();
  for (const each of runs.flat()) counts.set(each, (counts.get(each) ?? 0) + 1);
  const tables = [
    { rows: FEATURES, columns: PROCEDURES },
    { rows: [...FEATURES, ...PROCEDURES], columns: FAULTS },
  ];
  const holes = tables
    .flatMap(({ rows, columns }) =>
      rows.flatMap((row) =>
        columns.filter((column) => isPossible(row, column)).map((column) => pair(row, column)),
      ),
    )
    .filter((each) => !counts.has(each));
  return { lines: tables.flatMap(({ rows, columns }) => matrix(rows, columns, counts)), holes };
}
