/**
 * Measures the policy engine on generated clusters against Pacemaker's installed `crm_simulate`:
 *   node --conditions=source test/bench/scheduler/run.ts [--up-to SIZE | --only SIZE] [--limit SECONDS]
 * SIZE is NODESxRESOURCES. `--limit` bounds the CPU time of one Pacemaker run (default 120).
 */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { CRM_SIMULATE } from '../../conformance/scheduler/fuzz/pacemaker-simulator.ts';
import { SIZES, type Size, STATES } from './clusters.ts';
import { generateCib, type State } from './generator/generate-cib.ts';
import { type Measured, measureCommand, measureRepeated, measureWarm } from './measure.ts';

const cliArgs = process.argv.slice(2);
const option = (name: string): string | undefined => cliArgs[cliArgs.indexOf(name) + 1 || cliArgs.length];
const limitSeconds = Number(option('--limit') ?? 120);
const only = option('--only');
const last = option('--up-to') ?? only;
const COMMAND = resolve(import.meta.dirname, '../../../packages/cli/dist/bundle/crm_simulate');

interface Row {
  readonly size: Size;
  readonly state: State;
  readonly pacemaker: Measured | undefined;
  readonly warm: Measured;
  readonly cold: Measured | undefined;
}

function nameOf({ nodes, resources }: Size): string {
  return `${nodes}x${resources}`;
}

function measure(size: Size, state: State, directory: string): Row {
  const file = join(directory, 'cluster.xml');
  writeFileSync(file, generateCib(size.nodes, size.resources, state));
  const args = ['-R', '-Q', '-x', file];
  return {
    size,
    state,
    pacemaker: measureRepeated([CRM_SIMULATE, ...args], limitSeconds),
    warm: measureWarm(file, size),
    cold: existsSync(COMMAND) ? measureCommand([COMMAND, ...args], 120) : undefined,
  };
}

function show(row: Row): string {
  const { size, state, pacemaker, warm, cold } = row;
  const seconds = (measured: Measured | undefined): string => measured?.cpuSeconds.toFixed(3) ?? '-';
  const memory = (measured: Measured | undefined): string => measured?.memoryMb.toFixed(0) ?? '-';
  const ratio = pacemaker ? `${(pacemaker.cpuSeconds / warm.cpuSeconds).toFixed(1)}x` : '-';
  const cells = [nameOf(size), state, seconds(pacemaker), seconds(warm), ratio];
  const more = [seconds(cold), memory(pacemaker), memory(warm)];
  return `| ${[...cells, ...more].join(' | ')} |`;
}

/** Returns the exponent with which the time grows in the number of resources, from 16x200 to 16x1000. */
function growth(rows: readonly Row[], state: State): string {
  const at = (resources: number): number | undefined =>
    rows.find((row) => row.size.nodes === 16 && row.size.resources === resources && row.state === state)?.warm
      .cpuSeconds;
  const [small, large] = [at(200), at(1000)];
  if (small === undefined || large === undefined) return '-';
  return (Math.log(large / small) / Math.log(5)).toFixed(2);
}

function main(): void {
  const directory = mkdtempSync(join(tmpdir(), 'scheduler-bench-'));
  const rows: Row[] = [];
  console.log('| cluster | state | Pacemaker, s | warm, s | ratio | cold, s | Pacemaker, MB | warm, MB |');
  console.log('| --- | --- | --- | --- | --- | --- | --- | --- |');
  try {
    for (const size of SIZES) {
      if (only !== undefined && nameOf(size) !== only) continue;
      for (const state of STATES) {
        const row = measure(size, state, directory);
        rows.push(row);
        console.log(show(row));
      }
      if (nameOf(size) === last) break;
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  if (rows.length === 0) throw new Error(`there is no size ${only}: ${SIZES.map(nameOf).join(', ')}`);
  for (const state of STATES) console.log(`growth exponent, ${state}: ${growth(rows, state)}`);
}

main();
