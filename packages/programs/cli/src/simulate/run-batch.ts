import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readTextFile, writePrivateFile } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { simulateDocument } from '@holdfast/what-if';
import { parseCrmSimulate } from './crm-simulate-arguments.ts';

export interface BatchOptions {
  /** Directory with NAME.xml files and an optional cases.json, a list of `{ name, args }`. */
  readonly folder: string;
  /** Output directory for NAME.summary, NAME.exp, NAME.scores and NAME.dot. */
  readonly out: string;
  /** The current time in epoch seconds, used for inputs without a date. */
  readonly nowSeconds: number;
}

export interface BatchResult {
  readonly done: number;
  /** The inputs that could not be simulated, with the reason. */
  readonly failed: readonly { readonly name: string; readonly problem: string }[];
}

/**
 * Runs `crm_simulate` on every XML file in a directory. The output is that of Pacemaker's regression tests, so the
 * engine runs in Pacemaker-compatible mode. @throws HoldfastError FILE_UNREADABLE if the directory is missing
 */
export function runBatch({ folder, out, nowSeconds }: BatchOptions): BatchResult {
  const names = listCases(folder);
  mkdirSync(out, { recursive: true });
  const failed: { name: string; problem: string }[] = [];
  for (const { name, args } of names)
    try {
      const call = parseCrmSimulate(args);
      const now = call.kind === 'simulate' ? call.request.now : undefined;
      const document = readTextFile(join(folder, `${name}.xml`));
      const texts = simulateDocument(document, {
        fallbackSeconds: nowSeconds,
        pacemakerCompatible: true,
        now,
      });
      writeFileSync(join(out, `${name}.summary`), texts.summary);
      writePrivateFile(join(out, `${name}.exp`), texts.graph);
      writeFileSync(join(out, `${name}.scores`), texts.scores);
      writeFileSync(join(out, `${name}.dot`), texts.dot);
    } catch (error) {
      failed.push({ name, problem: error instanceof Error ? error.message : String(error) });
    }
  return { done: names.length - failed.length, failed };
}

function listCases(directory: string): { name: string; args: readonly string[] }[] {
  if (!existsSync(directory)) throw new HoldfastError('FILE_UNREADABLE', { path: directory });
  const given = new Map(readArguments(directory));
  return readdirSync(directory)
    .filter((file) => file.endsWith('.xml'))
    .sort()
    .map((file) => ({ name: basename(file, '.xml'), args: given.get(basename(file, '.xml')) ?? [] }));
}

/** Reads each case's arguments from cases.json in the directory or in its parent. */
function readArguments(directory: string): [string, readonly string[]][] {
  const path = [join(directory, 'cases.json'), join(directory, '..', 'cases.json')].find((each) =>
    existsSync(each),
  );
  if (path === undefined) return [];
  const cases = JSON.parse(readFileSync(path, 'utf8')) as readonly {
    name: string;
    args?: readonly string[];
  }[];
  return cases.map(({ name, args }) => [name, args ?? []]);
}
