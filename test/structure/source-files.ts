import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Root of the repository. */
export const ROOT = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

export interface SourceFile {
  /** Path relative to the root, with forward slashes. */
  readonly path: string;
  readonly text: string;
  readonly lines: readonly string[];
}

const SKIPPED = new Set(['node_modules', 'dist', 'testdata', '.git']);

/** Returns every TypeScript or .mjs source file below the given directories. */
export function sourceFiles(...directories: string[]): SourceFile[] {
  return directories.flatMap((directory) => walk(join(ROOT, directory), /\.(tsx?|mts|mjs)$/)).map(read);
}

/** Returns the paths of all Markdown files, relative to the root. */
export function markdownFiles(): string[] {
  const below = ['docs', 'examples', 'packages', 'resource-agents', 'test']
    .flatMap((directory) => walk(join(ROOT, directory), /\.md$/))
    .map((path) => relative(ROOT, path));
  return [...readdirSync(ROOT).filter((name) => name.endsWith('.md')), ...below];
}

/** Returns the paths of the manual's pages, relative to `docs`. */
export function manualPages(): string[] {
  return walk(join(ROOT, 'docs'), /\.md$/).map((path) => relative(join(ROOT, 'docs'), path));
}

function walk(directory: string, pattern: RegExp): string[] {
  let entries: ReturnType<typeof readEntries>;
  try {
    entries = readEntries(directory);
  } catch {
    return [];
  }
  return entries.flatMap((entry) => {
    if (SKIPPED.has(entry.name)) return [];
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return walk(path, pattern);
    return pattern.test(entry.name) ? [path] : [];
  });
}

function readEntries(directory: string) {
  return readdirSync(directory, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
}

function read(path: string): SourceFile {
  const text = readFileSync(path, 'utf8');
  return { path: relative(ROOT, path).replaceAll('\\', '/'), text, lines: text.split('\n') };
}

const IMPORT = /(?:\bfrom|\bimport)\s+'([^']+)'|\bimport\(\s*'([^']+)'/g;

/** Returns the modules that a source file imports, statically or dynamically. */
export function importsOf(text: string): string[] {
  return [...text.matchAll(IMPORT)].map((match) => match[1] ?? match[2] ?? '');
}
