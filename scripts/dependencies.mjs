// Lists the third-party packages in node_modules, for packaging, licences and the bill of materials.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { ROOT } from './setup.mjs';

/**
 * @typedef {object} Dependency
 * @property {string} place its path in the repository, which is also its key
 * @property {string} name its name in the registry, even if it is installed under an alias
 * @property {string} version
 * @property {string | undefined} license
 * @property {string[]} needs the places of its own dependencies
 */

/**
 * Returns the given packages and their transitive dependencies, sorted by path.
 * @param {readonly string[]} names names of packages in node_modules
 */
export function withDependencies(names) {
  /** @type {Map<string, Dependency>} */
  const found = new Map();
  /** @type {(name: string, from: string) => string[]} */
  const visit = (name, from) => {
    const directory = installedFrom(name, from);
    // Optional dependencies for other platforms are not installed.
    if (directory === undefined) return [];
    const place = relative(ROOT, directory);
    if (found.has(place)) return [place];
    const manifest = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
    const { version, license, dependencies, optionalDependencies } = manifest;
    /** @type {Dependency} */
    const entry = { place, name: manifest.name, version, license, needs: [] };
    found.set(place, entry);
    const needed = Object.keys({ ...dependencies, ...optionalDependencies });
    entry.needs = [...new Set(needed.flatMap((each) => visit(each, directory)))].sort();
    const missing = Object.keys(dependencies ?? {}).filter((each) => !installedFrom(each, directory));
    if (missing.length > 0)
      throw new Error(`missing dependencies of ${name}: ${missing.join(', ')}; run npm ci`);
    return [place];
  };
  for (const name of names) visit(name, ROOT);
  return [...found.values()].sort((a, b) => (a.place < b.place ? -1 : 1));
}

/**
 * Resolves a package from a directory upwards, as Node.js does. Undefined if it is not installed.
 * @param {string} name
 * @param {string} directory
 * @returns {string | undefined}
 */
function installedFrom(name, directory) {
  const candidate = join(directory, 'node_modules', name);
  if (existsSync(join(candidate, 'package.json'))) return candidate;
  return directory === ROOT ? undefined : installedFrom(name, dirname(directory));
}
