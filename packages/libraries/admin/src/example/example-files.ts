import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';
import { type Example, readExample } from './read-example.ts';

const FILE = 'cluster.crm';
/** The form in which an addition was released before it had a base. */
const STANDALONE = 'standalone.crm';
/** The example that `npm start` fills in and runs with daemons on this host. */
const FOR_DEVELOPMENT = 'first-cluster';

/** Returns the names of the bundled examples. @throws HoldfastError FILE_UNREADABLE */
export function exampleNames(): string[] {
  const directory = examplesDirectory();
  return readdirSync(directory)
    .filter((name) => name !== FOR_DEVELOPMENT && existsSync(join(directory, name, FILE)))
    .sort();
}

/**
 * Loads an example by name. @throws HoldfastError USAGE if it does not exist, FILE_UNREADABLE
 * @param given the names of the values at hand. One that only the standalone form has selects that form.
 */
export function loadExample(name: string, given: readonly string[] = []): Example {
  const names = exampleNames();
  if (!names.includes(name)) refuseUnknown(name, names);
  const read = (file: string) =>
    readExample(name, readFileSync(join(examplesDirectory(), name, file), 'utf8'));
  const example = read(FILE);
  if (!existsSync(join(examplesDirectory(), name, STANDALONE))) return example;
  const standalone = read(STANDALONE);
  const has = ({ placeholders }: Example, value: string) => placeholders.some((each) => each.name === value);
  return given.some((each) => has(standalone, each) && !has(example, each)) ? standalone : example;
}

/** Returns the directory of an example, including `first-cluster`. @throws HoldfastError USAGE if unknown */
export function exampleDirectory(name: string): string {
  const names = [FOR_DEVELOPMENT, ...exampleNames()];
  if (!names.includes(name)) refuseUnknown(name, names);
  return join(examplesDirectory(), name);
}

function refuseUnknown(name: string, names: readonly string[]): never {
  throw new HoldfastError('USAGE', { problem: `unknown example "${name}" (available: ${names.join(', ')})` });
}

/** Finds the `examples` directory by searching upwards from this file, which works in every installation. */
function examplesDirectory(): string {
  for (let directory = dirname(fileURLToPath(import.meta.url)); ; directory = dirname(directory)) {
    const examples = join(directory, 'examples');
    if (existsSync(join(examples, 'hot-standby', FILE))) return examples;
    if (dirname(directory) === directory) throw new HoldfastError('FILE_UNREADABLE', { path: 'examples' });
  }
}
