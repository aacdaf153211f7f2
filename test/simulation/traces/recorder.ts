// Hashes the outputs of every node core in this process, and notes which code of the core has run.
import { createHash } from 'node:crypto';
import { appendFileSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { join } from 'node:path';
import type { NodeInput, NodeOutput } from '@holdfast/node';
import { Coverage, type UnitTrace } from './record.ts';

const { HOLDFAST_TRACE_DIRECTORY: directory = '.', HOLDFAST_TRACE_STEPS: stepsOf } = process.env;

// V8 counts blocks only in code that is compiled from here on, so the core is imported afterwards.
const profiler = new Session();
profiler.connect();
await profiler.post('Profiler.enable');
await profiler.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
const { ClusterNode } = await import('@holdfast/node');

const coverage = new Coverage();
const steps = stepsOf === undefined ? undefined : openSync(join(directory, 'steps'), 'a');
let unit = { name: '', hash: createHash('sha256'), outputs: 0 };
let hasTraced = false;

const { step } = ClusterNode.prototype;
const names = new WeakMap<object, string>();
ClusterNode.prototype.step = function (input: NodeInput) {
  const outputs = step.call(this, input);
  if (outputs.length === 0) return outputs;
  if (!names.has(this)) names.set(this, this.inspect().name);
  const cause = `${names.get(this)} at ${input.nowMs} ms, after ${input.kind}: `;
  const text = outputs.map((output) => `${cause}${textOf(output)}\n`).join('');
  unit.hash.update(text);
  unit.outputs += outputs.length;
  if (steps !== undefined && unit.name === stepsOf) writeSync(steps, text);
  return outputs;
};

/** JSON omits the contents of maps and sets. Messages and writes are plain JSON already, and are most of the volume. */
function textOf(output: NodeOutput): string {
  if (output.kind === 'send' || output.kind === 'persist') return JSON.stringify(output);
  return JSON.stringify(output, (key, value) => {
    // A stack trace names files and lines, which a refactoring changes.
    if (key === 'stack') return undefined;
    return value instanceof Map || value instanceof Set ? [...value] : value;
  });
}

/** Outputs that precede a unit, as those of a `beforeAll`, belong to it. */
export function beginUnit(name: string): void {
  unit.name = name;
}

export function endUnit(file: string, hasPassed: boolean): void {
  const { name, hash, outputs } = unit;
  const trace: UnitTrace = { name, file, digest: hash.digest('hex'), outputs, hasPassed };
  if (outputs > 0 || !hasPassed)
    appendFileSync(join(directory, `${process.pid}.units`), `${JSON.stringify(trace)}\n`);
  hasTraced ||= outputs > 0;
  unit = { name: '', hash: createHash('sha256'), outputs: 0 };
}

export async function endFile(): Promise<void> {
  const { result } = await profiler.post('Profiler.takePreciseCoverage');
  for (const { url, functions } of result) {
    const [, path] = /\/(packages\/core\/[^/]+\/src\/.*)$/.exec(url) ?? [];
    if (path) coverage.addCounts(path, functions, hasTraced);
  }
  hasTraced = false;
  writeFileSync(join(directory, `${process.pid}.reached`), JSON.stringify(coverage.toRanges()));
}
