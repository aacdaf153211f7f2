// Generates the release archive's bill of materials in CycloneDX 1.6, for vulnerability scanners.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PINNED_NODE, ROOT } from './setup.mjs';

/** @import { Dependency } from './dependencies.mjs' */

/** Entries of `process.versions` that are not libraries. */
const NOT_LIBRARIES = new Set(['node', 'modules', 'napi', 'unicode', 'tz', 'cldr']);
/** @type {Record<string, string>} */
const LIBRARY_NAMES = { ares: 'c-ares', uv: 'libuv' };

/**
 * Returns the bill of materials as JSON. It has no timestamp, so that builds are reproducible.
 * @param {string} version the Holdfast version
 * @param {readonly Dependency[]} packages
 */
export function billOfMaterials(version, packages) {
  const { packages: locked } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
  const self = { type: 'application', 'bom-ref': 'holdfast', name: 'holdfast', version };
  const node = nodeComponent();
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
    ...(integrity && {
      hashes: [{ alg: 'SHA-512', content: Buffer.from(integrity, 'base64').toString('hex') }],
    }),
  };
}

/** Returns the component for Node.js, with the libraries that are compiled into it. */
function nodeComponent() {
  const versions = JSON.parse(
    execFileSync(PINNED_NODE, ['-p', 'JSON.stringify(process.versions)'], { encoding: 'utf8' }),
  );
  const libraries = Object.entries(versions).filter(([name, version]) => version && !NOT_LIBRARIES.has(name));
  return {
    type: 'platform',
    'bom-ref': 'node',
    name: 'node',
    version: versions.node,
    purl: `pkg:generic/node@${versions.node}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${versions.node}:*:*:*:*:*:*:*`,
    licenses: [{ license: { id: 'MIT' } }],
    components: libraries.map(([key, version]) => {
      const name = LIBRARY_NAMES[key] ?? key;
      return {
        type: 'library',
        'bom-ref': `node/${name}`,
        name,
        version,
        purl: `pkg:generic/${name}@${version}`,
      };
    }),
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
