// Lists the packages. packages/README.md explains their folders.
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The folders in `packages`, from the bottom up. A package imports only from its own folder and earlier ones. */
export const LAYERS = [
  'shared',
  'core',
  'adapters',
  'libraries',
  'compat',
  'monitoring',
  'programs',
  'testing',
];

/** Each `path` is relative to the root of the repository. */
export const PACKAGES = LAYERS.flatMap((layer) =>
  readdirSync(fileURLToPath(new URL(`../packages/${layer}`, import.meta.url)), { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => ({ name, layer, path: `packages/${layer}/${name}` })),
);

/** The packages that use no clock, random source, environment, socket or timer. */
export const PURE_PACKAGES = PACKAGES.filter(
  ({ name, layer }) => layer === 'shared' || layer === 'core' || name === 'importers',
);

/** @param {string} name a package's name without `@holdfast/` */
export function pathOfPackage(name) {
  const found = PACKAGES.find((each) => each.name === name);
  if (!found) throw new Error(`there is no package ${name}`);
  return found.path;
}
