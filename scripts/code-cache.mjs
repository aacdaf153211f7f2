// Stores V8's compiled form of a bundle beside it. Parsing the daemon's bundle takes half of its startup time, and
// leaves several MiB of freed memory in the process.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';

/**
 * esbuild options for a bundle that `writeCachedProgram` can load: one function, without `import` statements.
 * @type {import('esbuild').BuildOptions}
 */
export const CACHED_BUNDLE_OPTIONS = {
  format: 'iife',
  define: { 'import.meta.url': '__moduleUrl' },
  banner: { js: '(function (require, __moduleUrl) {"use strict";' },
  footer: { js: '})' },
  minifyWhitespace: true,
  lineLimit: 200,
};

/** Sets the V8 flags in the way that the program does, because V8 rejects a cache made with other flags. */
const WRITE_CACHE = `
const { readFileSync, writeFileSync } = require('node:fs');
const [source, cache, ...flags] = process.argv.slice(1);
for (const flag of flags) require('node:v8').setFlagsFromString(flag);
const script = new (require('node:vm').Script)(readFileSync(source, 'latin1'), { filename: source });
writeFileSync(cache, script.createCachedData());`;

/**
 * Returns the path of the bundle that the program `file` loads.
 * @param {string} file
 */
export function sourceOf(file) {
  return file.replace(/\.mjs$/, '.js');
}

/**
 * Writes the program `file`, which runs the bundle `sourceOf(file)` from its code cache, or without it if it must.
 * @param {string} file
 * @param {readonly string[]} v8Flags
 */
export function writeCachedProgram(file, v8Flags) {
  const source = sourceOf(file);
  // V8 needs two bytes per character for the whole source if one character does. esbuild leaves those in regular
  // expressions unescaped.
  const text = readFileSync(source, 'utf8').replace(
    /[^\0-\x7f]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  // V8 compares only the length of the source. The digest ties a cache to its source even in a half-finished upgrade.
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 16);
  writeFileSync(source, `${text}\n//${digest}`);
  const cache = `${source}.${digest}.${process.arch}.cache`;
  // A fixed seed makes the cache reproducible. V8 does not count it among the flags that must match.
  execFileSync(process.execPath, ['--random-seed=1', '--eval', WRITE_CACHE, '--', source, cache, ...v8Flags]);
  writeFileSync(file, loaderText(basename(source), digest.length));
}

/**
 * @param {string} name
 * @param {number} digestLength
 */
function loaderText(name, digestLength) {
  return `const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const { Script } = process.getBuiltinModule('node:vm');

function compile(filename) {
  const source = readFileSync(filename, 'latin1');
  const cache = \`\${filename}.\${source.slice(-${digestLength})}.\${process.arch}.cache\`;
  const cachedData = existsSync(cache) ? readFileSync(cache) : undefined;
  return new Script(source, { filename, cachedData }).runInThisContext();
}

compile(\`\${import.meta.dirname}/${name}\`)(createRequire(import.meta.url), import.meta.url);
`;
}
