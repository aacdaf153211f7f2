// Turns the tags of the test files into the phases of `npm test`, `test:system`, `test:soak` and `test:kernel`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGES, PURE_PACKAGES } from './packages.mjs';

/**
 * @typedef {'quick' | 'system' | 'soak' | 'kernel'} Tier
 * @typedef {{ path: string, tags: string[], hasMocks: boolean }} TestFile
 * @typedef {{ name: string, takes: (file: TestFile) => boolean, workers: number, sharesProcess?: boolean,
 *   inBackground?: boolean }} Phase
 */

/** @type {readonly Tier[]} */
export const TIERS = ['quick', 'system', 'soak', 'kernel'];

/** The fresh seeds of each campaign. A seed of the first two takes much longer than one of the others. */
export const SEEDS = {
  faults: 100,
  operator: 400,
  failovers: 500,
  silences: 500,
  outages: 500,
  stacks: 500,
  previews: 100,
};

/** @type {(...folders: string[]) => Phase['takes']} */
const isIn =
  (...folders) =>
  ({ path }) =>
    folders.some((folder) => path.startsWith(folder));

const isPure = isIn(
  ...PURE_PACKAGES.map(({ path }) => `${path}/`),
  'test/structure/',
  'test/conformance/scheduler/',
  'test/simulation/',
);
/**
 * A mock does not reach the modules that an earlier file of the same process has loaded.
 * @type {Phase['takes']}
 */
const isComputation = (file) => isPure(file) && !file.hasMocks;
const isCluster = isIn('test/cluster/', 'test/browser/');
/** @type {Phase['takes']} */
const isExclusive = ({ tags }) => tags.includes('exclusive') || tags.includes('kernel');

/**
 * A file runs in the first phase that takes it.
 * @type {readonly Phase[]}
 */
const PHASES = [
  {
    name: 'other packages, agents and conformance',
    takes: (file) => !isComputation(file) && !isCluster(file) && !isExclusive(file),
    workers: 3,
  },
  {
    // These tests change no global state. Sharing a process saves importing the source again for each file.
    name: 'pure packages, structure and simulation',
    takes: (file) => isComputation(file) && !isExclusive(file),
    workers: 2,
    sharesProcess: true,
    // They read no clock, so they can run at the lowest priority while the cluster tests wait.
    inBackground: true,
  },
  // Cluster tests mostly wait, but on two slow cores more than three of them starve their daemons.
  { name: 'clusters in parallel', takes: (file) => !isExclusive(file), workers: 3 },
  { name: 'clusters one at a time', takes: isExclusive, workers: 1 },
];

/**
 * Returns the sizes of a tier's tests as environment variables.
 * @param {Tier} tier
 * @param {number} seed the first seed of the soak tier; the others use fixed seeds
 * @returns {Record<string, string>}
 */
export function sizesOf(tier, seed) {
  if (tier !== 'soak') return {};
  return {
    HOLDFAST_SEED: `${seed}`,
    HOLDFAST_SEEDS: '50',
    HOLDFAST_FIRST_SEED: `${seed}`,
    HOLDFAST_FUZZ_COUNT: '5000',
    HOLDFAST_FUZZ_SEED: `${seed}`,
    HOLDFAST_PROPERTY_COUNT: '1000',
    HOLDFAST_LINK_CUTS: '1000',
    HOLDFAST_KILLS: '100',
    HOLDFAST_NODES: '17',
    HOLDFAST_SWITCHES: '10',
    HOLDFAST_FAULT_SECONDS: '120',
    HOLDFAST_DATABASE_MINUTES: '3',
    HOLDFAST_MONITORS: '10000',
  };
}

/**
 * Returns the tags in the `@module-tag` comments of a test file.
 * @param {string} text
 */
export function moduleTagsOf(text) {
  return [...text.matchAll(/^\/\/ @module-tag (\S+)$/gm)].map(([, tag = '']) => tag);
}

/**
 * @param {string} root the root of the repository
 * @returns {TestFile[]}
 */
export function listTestFiles(root) {
  const packages = PACKAGES.map(({ path }) => `${path}/test`);
  return [...packages, 'resource-agents/test', 'test']
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true }).map((name) => `${folder}/${name}`),
    )
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => {
      const text = readFileSync(join(root, path), 'utf8');
      const hasMocks = /^vi\.mock\(/m.test(text);
      return { path, tags: moduleTagsOf(text), hasMocks };
    });
}

/**
 * Returns the phases of a tier in order, each with the paths of its files.
 * @param {Tier} tier
 * @param {readonly TestFile[]} files
 */
export function phasesOf(tier, files) {
  const own = files.filter(
    ({ tags }) =>
      tags.includes(tier) ||
      (tier === 'quick' && !TIERS.some((each) => tags.includes(each))) ||
      (tier === 'soak' && tags.includes('scalable')),
  );
  return PHASES.map((phase) => ({
    ...phase,
    // Soak tests run database servers and guests, which need more CPU time.
    workers: tier === 'soak' ? Math.min(phase.workers, 2) : phase.workers,
    // The soak tier's simulations would starve beside its database servers.
    inBackground: tier !== 'soak' && phase.inBackground === true,
    paths: own.filter((file) => PHASES.find(({ takes }) => takes(file)) === phase).map(({ path }) => path),
  })).filter(({ paths }) => paths.length > 0);
}
