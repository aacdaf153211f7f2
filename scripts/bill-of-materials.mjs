// Generates the release archive's bill of materials in CycloneDX 1.6, for vulnerability scanners.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NODE_CHECKSUMS, PINNED_NODE, ROOT } from './setup.mjs';

/** @import { Dependency } from './dependencies.mjs' */

/** Entries of `process.versions` that are not libraries. */
const NOT_LIBRARIES = new Set(['node', 'modules', 'napi', 'unicode', 'tz', 'cldr']);
/** @type {Record<string, string>} */
const LIBRARY_NAMES = { ares: 'c-ares', uv: 'libuv' };
/**
 * Scanners match a C library by its vendor and product in the CPE dictionary.
 * @type {Record<string, string>}
 */
const CPE_NAMES = {
  brotli: 'google:brotli',
  'c-ares': 'c-ares:c-ares',
  icu: 'unicode:international_components_for_unicode',
  leveldb: 'google:leveldb',
  libuv: 'libuv:libuv',
  llhttp: 'llhttp:llhttp',
  nghttp2: 'nghttp2:nghttp2',
  openssl: 'openssl:openssl',
  snappy: 'google:snappy',
  sqlite: 'sqlite:sqlite',
  v8: 'google:v8',
  zlib: 'zlib:zlib',
  zstd: 'facebook:zstandard',
};
/** The parts of Node.js that are published on npm, where their advisories are. */
const ON_NPM = new Set(['acorn', 'amaro', 'undici']);

/**
 * Returns the bill of materials as JSON. It has no timestamp, so that builds are reproducible.
 * @param {string} version the Holdfast version
 * @param {string} platform
 * @param {readonly Dependency[]} packages
 */
export function billOfMaterials(version, platform, packages) {
  const { packages: locked } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
  const self = { type: 'application', 'bom-ref': 'holdfast', name: 'holdfast', version };
  const node = nodeComponent(platform);
  const bill = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { ...self, licenses: [{ license: { id: 'Apache-2.0' } }] } },
    components: [node, ...packages.map((each) => packageComponent(each, locked[each.place]))],
    dependencies: [
      { ref: 'holdfast', dependsOn: [node['bom-ref'], ...directOf(packages).map(refOf)] },
      ...packages.map((each) => ({ ref: refOf(each), dependsOn: each.needs })),
    ],
  };
  return `${JSON.stringify(bill, null, 2)}\n`;
}

/**
 * @param {Dependency} entry
 * @param {{ integrity?: string } | undefined} locked
 */
function packageComponent(entry, locked) {
  const { name, version, license } = entry;
  const [, integrity] = /^sha512-(.+)$/.exec(locked?.integrity ?? '') ?? [];
  return {
    type: 'library',
    'bom-ref': refOf(entry),
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licenses: [{ expression: license }],
    ...(name === 'classic-level' && { components: librariesOfLevel(entry) }),
    ...(integrity && {
      hashes: [{ alg: 'SHA-512', content: Buffer.from(integrity, 'base64').toString('hex') }],
    }),
  };
}

/**
 * Returns the libraries in the native module, with the versions of the sources that come with it.
 * @param {Dependency} entry
 */
function librariesOfLevel({ place }) {
  const sources = join(ROOT, place, 'deps');
  const [, leveldb] = /\bleveldb-([\d.]+)/.exec(readdirSync(join(sources, 'leveldb')).join(' ')) ?? [];
  const header = readFileSync(join(sources, 'snappy/linux/snappy-stubs-public.h'), 'utf8');
  const snappy = header.match(/(?<=^#define SNAPPY_(?:MAJOR|MINOR|PATCHLEVEL) )\d+/gm)?.join('.');
  if (!leveldb || !snappy) throw new Error(`cannot find the versions of LevelDB and Snappy in ${sources}`);
  return Object.entries({ leveldb, snappy }).map(([name, version]) => ({
    ...builtInLibrary(place, name, version),
    licenses: [{ license: { id: 'BSD-3-Clause' } }],
  }));
}

/** @type {(owner: string, name: string, version: string) => object} */
function builtInLibrary(owner, name, version) {
  return {
    type: 'library',
    'bom-ref': `${owner}/${name}`,
    name,
    version,
    purl: `pkg:${ON_NPM.has(name) ? 'npm' : 'generic'}/${name}@${version}`,
    ...(name in CPE_NAMES && {
      cpe: `cpe:2.3:a:${CPE_NAMES[name]}:${version.replace(/[-+].*/, '')}:*:*:*:*:*:*:*`,
    }),
  };
}

/**
 * Returns the component for Node.js, with the libraries that are compiled into it.
 * @param {string} platform
 */
function nodeComponent(platform) {
  const versions = JSON.parse(
    execFileSync(PINNED_NODE, ['-p', 'JSON.stringify(process.versions)'], { encoding: 'utf8' }),
  );
  const libraries = Object.entries(versions).filter(([name, version]) => version && !NOT_LIBRARIES.has(name));
  return {
    // Syft and Grype ignore a component of the type `platform`.
    type: 'application',
    'bom-ref': 'node',
    name: 'node',
    version: versions.node,
    purl: `pkg:generic/node@${versions.node}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${versions.node}:*:*:*:*:*:*:*`,
    licenses: [{ license: { id: 'MIT' } }],
    hashes: [{ alg: 'SHA-256', content: NODE_CHECKSUMS[platform] }],
    components: libraries.map(([key, version]) => builtInLibrary('node', LIBRARY_NAMES[key] ?? key, version)),
  };
}

/**
 * Returns the packages that no other package needs, which are Holdfast's direct dependencies.
 * @param {readonly Dependency[]} packages
 */
function directOf(packages) {
  const needed = new Set(packages.flatMap(({ needs }) => needs));
  return packages.filter(({ place }) => !needed.has(place));
}

/** @param {Dependency} entry */
function refOf({ place }) {
  return place;
}
