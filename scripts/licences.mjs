// Collects the licence texts of the third-party code in the release archive, as the licences require.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NODE_PACKAGE, ROOT } from './setup.mjs';

/** @import { Dependency } from './dependencies.mjs' */

const LICENCE = /^(un)?licen[cs]e|^copying|^notice|^copyright/i;

/**
 * Writes a directory of licence texts for Node.js and for each package, and the index `packages.txt`.
 * @param {string} directory
 * @param {readonly Dependency[]} packages
 * @throws Error if a package has no licence text and therefore must not be redistributed
 */
export function writeLicences(directory, packages) {
  // One version of a package may be installed in several places.
  const lines = new Set();
  const { version } = JSON.parse(readFileSync(join(NODE_PACKAGE, 'package.json'), 'utf8'));
  copyTexts(NODE_PACKAGE, join(directory, 'node'), ['LICENSE']);
  lines.add(`node ${version}: MIT, plus the licences of its components\n`);
  for (const entry of packages) {
    const to = join(directory, directoryNameOf(entry));
    const source = textsOf(entry, packages);
    if (source) copyTexts(source.from, to, source.texts);
    else if (entry.license?.includes('Apache-2.0')) copyTexts(ROOT, to, ['LICENSE']);
    else throw new Error(`${entry.name} ${entry.version} (${entry.license}) has no licence text`);
    lines.add(`${entry.name} ${entry.version}: ${entry.license}\n`);
  }
  writeFileSync(join(directory, 'packages.txt'), [...lines].sort().join(''));
}

/**
 * Returns the directory name for a package. A nested second version gets a version suffix.
 * @param {Dependency} entry
 */
function directoryNameOf({ place, name, version }) {
  const plain = name.replace('/', '__');
  return place === `node_modules/${name}` ? plain : `${plain}@${version}`;
}

/**
 * Finds a package's licence texts, falling back to another package from the same repository.
 * @param {Dependency} entry
 * @param {readonly Dependency[]} packages
 */
function textsOf(entry, packages) {
  const repository = repositoryOf(entry);
  const related = packages.filter((each) => repository !== undefined && repositoryOf(each) === repository);
  for (const { place, license } of [entry, ...related.filter((each) => each.license === entry.license)]) {
    const texts = textsIn(join(ROOT, place));
    if (license && texts.length > 0) return { from: join(ROOT, place), texts };
  }
  return undefined;
}

/** @param {Dependency} entry */
function repositoryOf({ place }) {
  const { repository } = JSON.parse(readFileSync(join(ROOT, place, 'package.json'), 'utf8'));
  return typeof repository === 'object' ? repository.url : repository;
}

/**
 * Finds licence files recursively, which includes those of vendored code.
 * @param {string} directory
 * @returns {string[]}
 */
function textsIn(directory, below = '') {
  return readdirSync(join(directory, below), { withFileTypes: true }).flatMap((each) => {
    const path = join(below, each.name);
    if (each.isDirectory()) return each.name === 'node_modules' ? [] : textsIn(directory, path);
    return LICENCE.test(each.name) && !/\.(js|ts|mjs|cjs|json|map)$/.test(each.name) ? [path] : [];
  });
}

/**
 * @param {string} from
 * @param {string} to
 * @param {readonly string[]} texts
 */
function copyTexts(from, to, texts) {
  for (const text of texts) {
    if (!existsSync(join(from, text))) throw new Error(`${join(from, text)} does not exist`);
    mkdirSync(dirname(join(to, text)), { recursive: true });
    cpSync(join(from, text), join(to, text));
  }
}
