import { type SimulateOptions, simulateDocument } from '@holdfast/what-if';
import {
  type CaseDirectory,
  type CaseOutput,
  listCases,
  readExpected,
  readInput,
  type SchedulerCase,
} from './case-files.ts';
import { featuresOf } from './features.ts';
import { ALL_LEVELS, type Level, passes } from './levels.ts';

export interface CaseResult {
  readonly test: SchedulerCase;
  readonly passed: readonly Level[];
  readonly features: readonly string[];
  /** Present if the engine threw. */
  readonly error?: string;
}

/** The current time for inputs without a date. Pacemaker used the wall clock when the results were recorded. */
const PRINTED_AT_SECONDS = Date.UTC(2026, 6, 15) / 1000;

/** The options that set the time at which a case was recorded. */
export function timeOf(test: SchedulerCase): SimulateOptions {
  const at = test.args.indexOf('-t');
  const now = at >= 0 ? test.args[at + 1] : undefined;
  return now === undefined ? { fallbackSeconds: PRINTED_AT_SECONDS } : { now };
}

/** Runs one case through the engine, by default in the mode that must reproduce the recorded answer. */
export function runCase(test: SchedulerCase, pacemakerCompatible = true): CaseOutput {
  return simulateDocument(readInput(test), { ...timeOf(test), pacemakerCompatible });
}

function checkCase(test: SchedulerCase, withFeatures = true): CaseResult {
  const features = withFeatures ? featuresOf(readInput(test)) : [];
  try {
    const actual = runCase(test);
    const expected = readExpected(test);
    return { test, features, passed: ALL_LEVELS.filter((level) => passes(expected, actual, level)) };
  } catch (error) {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { test, features, passed: [], error: text.split('\n').slice(0, 4).join('\n') };
  }
}

/** Checks all cases of a directory. Returns undefined if the directory is missing. */
export function checkDirectory(directory: CaseDirectory, withFeatures = true): CaseResult[] | undefined {
  return listCases(directory)?.map((test) => checkCase(test, withFeatures));
}
