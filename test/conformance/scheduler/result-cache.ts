import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type CaseDirectory, caseDirectoryPath } from './case-files.ts';
import { type CaseResult, checkDirectory } from './results.ts';

const root = join(import.meta.dirname, '../../..');
const SOURCES = [
  'packages/shared/model/src',
  'packages/shared/formats/src',
  'packages/core/policy-engine/src',
  'packages/core/what-if/src',
  'test/conformance/scheduler',
];

/**
 * Runs the cases of a directory, or returns the cached results if no source file has changed. Only the command line
 * tool uses the cache; the tests always run the engine.
 */
export function checkDirectoryCached(directory: CaseDirectory): CaseResult[] | undefined {
  const file = join(root, 'node_modules/.cache/holdfast', `${directory}.json`);
  const key = sourcesDigest(directory);
  const cached = readCache(file);
  if (cached?.key === key) return cached.results;
  const results = checkDirectory(directory);
  if (results === undefined) return undefined;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ key, results }));
  return results;
}

function readCache(file: string): { readonly key: string; readonly results: CaseResult[] } | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as { key: string; results: CaseResult[] };
  } catch {
    // The cache file is missing or truncated, so the cases run again.
    return undefined;
  }
}

function sourcesDigest(directory: CaseDirectory): string {
  const hash = createHash('sha256').update(caseDirectoryPath(directory));
  for (const source of SOURCES) {
    const paths = readdirSync(join(root, source), { recursive: true, encoding: 'utf8' });
    for (const path of paths.filter((each) => each.endsWith('.ts')).sort()) {
      const { mtimeMs, size } = statSync(join(root, source, path));
      hash.update(`${path} ${mtimeMs} ${size}\n`);
    }
  }
  return hash.digest('hex');
}
