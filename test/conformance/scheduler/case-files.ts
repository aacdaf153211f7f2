import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECORDED_CASES } from '../../harness/paths.ts';

/** The names of the case directories inside the shared directory. */
export const CASE_DIRECTORIES = ['scheduler-cases', 'scheduler-new', 'scheduler-generated'] as const;

export type CaseDirectory = (typeof CASE_DIRECTORIES)[number];

export interface SchedulerCase {
  readonly directory: CaseDirectory;
  readonly name: string;
  /** The arguments for `crm_simulate`: none, or `-t TIME`. */
  readonly args: readonly string[];
}

export interface CaseOutput {
  readonly summary: string;
  readonly graph: string;
  readonly scores: string;
}

/** Returns the expected path of a case directory. `HOLDFAST_SHARED` overrides its parent. */
export function caseDirectoryPath(directory: CaseDirectory): string {
  return join(RECORDED_CASES, directory);
}

/** Returns the cases of a directory in `cases.json` order, or undefined if the directory is missing. */
export function listCases(directory: CaseDirectory): SchedulerCase[] | undefined {
  const list = join(caseDirectoryPath(directory), 'cases.json');
  if (!existsSync(list)) return undefined;
  const cases = JSON.parse(readFileSync(list, 'utf8')) as { name: string; args: string[] }[];
  return cases.map(({ name, args }) => ({ directory, name, args }));
}

export function readInput(test: SchedulerCase): Uint8Array {
  return readFileSync(join(caseDirectoryPath(test.directory), 'xml', `${test.name}.xml`));
}

/** Reads the recorded output, without the `crm_feature_set` attribute that some directories include. */
export function readExpected(test: SchedulerCase): CaseOutput {
  const read = (kind: string): string =>
    readFileSync(join(caseDirectoryPath(test.directory), kind, `${test.name}.${kind}`), 'utf8');
  const graph = read('exp').replace(/ crm_feature_set="[^"]*"/g, '');
  return { summary: read('summary'), graph, scores: read('scores') };
}
