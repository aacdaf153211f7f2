import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { HoldfastError } from '@holdfast/model';
import { type Example, readExample } from './read-example.ts';

const FILE = 'cluster.crm';
/** The one that `npm start` boots and fills in, for daemons on this machine. */
const FOR_DEVELOPMENT = 'first-cluster';

/** Names of the examples that come with this installation. @throws HoldfastError FILE_UNREADABLE */
export function exampleNames(): string[] {
  const folder = examplesFolder();
  return readdirSync(folder)
    .filter((name) => name !== FOR_DEVELOPMENT && existsSync(join(folder, name, FILE)))
    .sort();
}

/** An example by its name. @throws HoldfastError USAGE when there is none, FILE_UNREADABLE */
export function loadExample(name: string): Example {
  const names = exampleNames();
  if (!names.includes(name)) refuseUnknown(name, names);
  return readExample(name, readFileSync(join(examplesFolder(), name, FILE), 'utf8'));
}

/** Folder of an example by its name, also of the first cluster. @throws HoldfastError USAGE when there is none */
export function exampleFolder(name: string): string {
  const names = [FOR_DEVELOPMENT, ...exampleNames()];
  if (!names.includes(name)) refuseUnknown(name, names);
  return join(examplesFolder(), name);
}

function refuseUnknown(name: string, names: readonly string[]): never {
  throw new HoldfastError('USAGE', { problem: `there is no example "${name}" (${names.join(', ')})` });
}

/** It lies in the same place in every installation, seen from this file upwards. */
function examplesFolder(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); ; folder = dirname(folder)) {
    const examples = join(folder, 'examples');
    if (existsSync(join(examples, 'hot-standby', FILE))) return examples;
    if (dirname(folder) === folder) throw new HoldfastError('FILE_UNREADABLE', { path: 'examples' });
  }
}
