// Builds the libraries for `npm pack`: one code file each, with self-contained type declarations.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { pathOfPackage } from './packages.mjs';
import { ROOT } from './setup.mjs';

const LIBRARIES = ['agent-sdk', 'client'];
const IMPORT = /(\bfrom\s+|\bimport\()'([^']+)'/g;

for (const name of LIBRARIES) {
  const directory = join(ROOT, pathOfPackage(name), 'dist/npm');
  rmSync(directory, { recursive: true, force: true });
  await build({
    absWorkingDir: ROOT,
    entryPoints: [`${pathOfPackage(name)}/src/index.ts`],
    outfile: join(directory, 'index.js'),
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    conditions: ['source'],
    // Errors are distinguished by their class names.
    keepNames: true,
    legalComments: 'none',
    logLevel: 'warning',
  });
  copyTypes(name, join(directory, 'types'));
  // Users' projects name the installed path, `packages/NAME`, in their dependencies.
  for (const part of ['package.json', 'dist/npm']) {
    const installed = join(ROOT, 'packages', name, part);
    rmSync(installed, { recursive: true, force: true });
    cpSync(join(ROOT, pathOfPackage(name), part), installed, { recursive: true });
  }
}

/**
 * Copies a package's declarations and all that they import, rewriting the imports as relative paths.
 * @param {string} name
 * @param {string} directory
 */
function copyTypes(name, directory) {
  const waiting = [`${name}/index.d.ts`];
  const seen = new Set(waiting);
  for (const path of waiting) {
    const [owner = '', ...rest] = path.split('/');
    const text = readFileSync(join(ROOT, pathOfPackage(owner), 'dist', ...rest), 'utf8');
    const rewritten = text.replace(IMPORT, (whole, before, target) => {
      const found = declarationOf(path, target);
      if (found === undefined) return whole;
      if (!seen.has(found)) waiting.push(found);
      seen.add(found);
      const way = relative(dirname(path), found).replace(/\.d\.ts$/, '.js');
      return `${before}'${way.startsWith('.') ? way : `./${way}`}'`;
    });
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), rewritten.replace(/^\/\/# sourceMappingURL=.*\n?/m, ''));
  }
}

/**
 * Returns the declaration file of an import as PACKAGE/FILE, or undefined for a third-party module.
 * @param {string} path
 * @param {string} target
 */
function declarationOf(path, target) {
  if (target.startsWith('@holdfast/')) return `${target.slice('@holdfast/'.length)}/index.d.ts`;
  return target.startsWith('.') ? join(dirname(path), target).replace(/\.[jt]s$/, '.d.ts') : undefined;
}
