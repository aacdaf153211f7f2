// Installs the dependencies and builds the bundles. Runs on the host's Node.js, before anything is installed,
// so it uses only built-in modules. Each step keeps a stamp file and is skipped if its inputs are unchanged.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PACKAGES } from './packages.mjs';

export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const PLATFORM = `${process.platform}-${process.arch}`;
/** The package with this platform's Node.js. npm selects it from the optional dependencies. */
export const NODE_PACKAGE = join(ROOT, `node_modules/node-${PLATFORM}`);
/** That package's binary, on which everything but these scripts runs. Its path is the same on every platform. */
export const PINNED_NODE = join(ROOT, 'node_modules/node/bin/node');
/** @type {Record<string, string>} the SHA-256 of that binary on each platform */
export const NODE_CHECKSUMS = JSON.parse(readFileSync(join(ROOT, 'scripts/node-checksums.json'), 'utf8'));
/** The generator of the manual's site, which has dependencies of its own. */
export const SITE = join(ROOT, 'scripts/site');

const SITE_STAMP = join(SITE, 'node_modules/.holdfast-install');
const INSTALL_STAMP = join(ROOT, 'node_modules/.holdfast-install');
const BUILD_STAMP = join(ROOT, 'packages/daemon/dist/bundle/.stamp');
const LIBRARIES_STAMP = join(ROOT, 'packages/agent-sdk/dist/.libraries-stamp');
const BUILD_INPUTS = [...PACKAGES.map(({ path }) => path), 'resource-agents', 'scripts', 'package-lock.json'];
/** Commands to link into node_modules/.bin, so that `npx NAME` finds them. */
const COMMANDS = [
  'packages/cli/dist/bundle/holdfast',
  'packages/cli/dist/bundle/crm',
  'packages/daemon/dist/bundle/holdfastd',
];
/** Names excluded from the build hash because they are generated or are not inputs of the build. */
const SKIPPED = new Set(['node_modules', 'dist', 'test', 'testdata']);

/** Runs `npm ci` unless the installed dependencies already match package-lock.json. */
export async function ensureInstalled() {
  if (existsSync(PINNED_NODE) && stampOf(INSTALL_STAMP) === installationWanted()) return;
  if (!(PLATFORM in NODE_CHECKSUMS)) {
    say(`this is ${PLATFORM}, but Holdfast runs only on ${Object.keys(NODE_CHECKSUMS).join(' and ')}`);
    process.exit(1);
  }
  say('installing dependencies (npm ci)');
  await npmCi(ROOT);
  if (!existsSync(NODE_PACKAGE)) {
    say(
      `npm did not install the pinned Node.js, node-${PLATFORM}: run this command again to repeat the download`,
    );
    process.exit(1);
  }
  finishInstallation();
}

/** Installs the generator of the site, unless it already matches its lock file. */
export async function ensureSiteInstalled() {
  const wanted = hashOf([join(SITE, 'package-lock.json')]);
  if (stampOf(SITE_STAMP) === wanted) return;
  say('installing the generator of the site (npm ci in scripts/site)');
  await npmCi(SITE);
  writeFileSync(SITE_STAMP, wanted);
}

/**
 * Installs without install scripts, so that every version of npm behaves like npm 12. The native code of the
 * dependencies is prebuilt, and most of it comes in optional packages.
 * @param {string} cwd
 */
async function npmCi(cwd) {
  const npm = process.env.npm_execpath;
  const [command, first] = npm?.endsWith('.js') ? [process.execPath, [npm]] : ['npm', []];
  const flags = ['--ignore-scripts', '--include=optional', '--no-audit', '--no-fund', '--loglevel=error'];
  await runInterruptible(command, [...first, 'ci', ...flags], {
    cwd,
    // The daemons' Node.js flags must not reach npm, and NODE_ENV=production would omit the build tools.
    env: { ...process.env, NODE_ENV: 'development', NODE_OPTIONS: '' },
  });
}

/** Builds after `npm install` in a checkout or from a git URL, unless the development dependencies were omitted. */
export function prepareInstalled() {
  if (!existsSync(NODE_PACKAGE) || !existsSync(join(ROOT, 'node_modules/esbuild'))) {
    say('build skipped: it requires the development and optional dependencies (npm ci)');
    return;
  }
  finishInstallation();
  ensureBundled();
  buildLibraries();
}

/** Builds the libraries for `npm pack` and for agent authors, unless they are up to date. */
export function buildLibraries() {
  const wanted = hashOf(BUILD_INPUTS.map((path) => join(ROOT, path)));
  if (stampOf(LIBRARIES_STAMP) === wanted) return;
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  runOrExit(PINNED_NODE, [compiler, '-b', 'packages/libraries/agent-sdk', 'packages/libraries/client']);
  runOrExit(PINNED_NODE, [join(ROOT, 'scripts/bundle-libraries.mjs')]);
  writeFileSync(LIBRARIES_STAMP, wanted);
}

/**
 * Exits unless a Node.js binary is the one from nodejs.org. Its npm package is published by a third party.
 * @param {string} path
 * @param {string} platform for example `linux-x64`
 */
export function verifyNode(path, platform) {
  const found = createHash('sha256').update(readFileSync(path)).digest('hex');
  if (found === NODE_CHECKSUMS[platform]) return;
  say(
    `the SHA-256 of ${path} is ${found}, which is not the one for ${platform} in scripts/node-checksums.json`,
  );
  process.exit(1);
}

function finishInstallation() {
  const binary = join(NODE_PACKAGE, 'bin/node');
  verifyNode(binary, PLATFORM);
  link(binary, PINNED_NODE);
  // npm deletes this link when it discards the package of the other platform, which has the same command.
  link(binary, join(ROOT, 'node_modules/.bin/node'));
  writeFileSync(INSTALL_STAMP, installationWanted());
}

function installationWanted() {
  return hashOf([join(ROOT, 'package-lock.json')]);
}

/** Bundles the programs, unless no input changed. */
export function ensureBundled() {
  const wanted = hashOf(BUILD_INPUTS.map((path) => join(ROOT, path)));
  if (stampOf(BUILD_STAMP) === wanted) return;
  say('building');
  runOrExit(PINNED_NODE, [join(ROOT, 'scripts/bundle.mjs')]);
  linkCommands();
  mkdirSync(dirname(BUILD_STAMP), { recursive: true });
  writeFileSync(BUILD_STAMP, wanted);
}

/** Links the commands. npm does not, because they are built only after it has installed the workspaces. */
function linkCommands() {
  for (const command of COMMANDS)
    link(join(ROOT, command), join(ROOT, 'node_modules/.bin', basename(command)));
}

/**
 * Creates or replaces a symlink. It is relative, so that the checkout can be moved.
 * @param {string} target
 * @param {string} path
 */
function link(target, path) {
  rmSync(path, { force: true });
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(relative(dirname(path), target), path);
}

/** @param {string} text */
export function say(text) {
  process.stderr.write(`holdfast: ${text}\n`);
}

/**
 * Runs a program with inherited stdio. If it fails, exits with its exit code.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import('node:child_process').SpawnSyncOptions} options
 */
export function runOrExit(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit', ...options });
  if (result.error) say(`${command}: ${result.error.message}`);
  if (result.status !== 0) process.exit(result.status ?? 1);
}

/**
 * Like `runOrExit`, for long-running commands. A signal kills the command's whole process group, even if npm would
 * ignore it, and then exits this process.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd: string, env: NodeJS.ProcessEnv }} options
 */
async function runInterruptible(command, args, options) {
  // A separate process group allows all of the command's descendants to be killed.
  const child = spawn(command, args, {
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
    ...options,
  });
  /** @type {(signal: NodeJS.Signals) => void} */
  const killGroup = (signal) => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, signal);
    } catch {
      // The process group has already exited.
    }
  };
  const numbers = { SIGINT: 2, SIGTERM: 15, SIGHUP: 1 };
  let interrupted = false;
  /** @type {(signal: keyof typeof numbers) => void} */
  const onSignal = (signal) => {
    interrupted = true;
    killGroup('SIGTERM');
    say('interrupted; the next run restarts the installation');
    setTimeout(() => {
      killGroup('SIGKILL');
      process.exit(128 + numbers[signal]);
    }, 300);
  };
  for (const signal of Object.keys(numbers)) process.on(signal, onSignal);
  const code = await new Promise((resolve) => {
    child.once('error', (error) => {
      say(`${command}: ${error.message}`);
      resolve(1);
    });
    // After an interrupt, wait for the SIGKILL, because descendants may outlive the command.
    child.once('exit', (status, signal) => interrupted || resolve(signal ? 1 : status));
  });
  for (const signal of Object.keys(numbers)) process.off(signal, onSignal);
  if (code !== 0) process.exit(code);
}

/** @param {string} path */
function stampOf(path) {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/**
 * Hashes file contents and relative paths, so that a copied checkout still counts as installed and built.
 * @param {readonly string[]} paths
 */
function hashOf(paths) {
  const hash = createHash('sha256').update(process.platform + process.arch);
  /** @type {(path: string) => void} */
  const visit = (path) => {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (!stat) return;
    if (!stat.isDirectory()) {
      hash.update(relative(ROOT, path)).update('\0').update(readFileSync(path)).update('\0');
      return;
    }
    for (const entry of readdirSync(path).sort()) {
      if (!SKIPPED.has(entry) && !entry.endsWith('.tsbuildinfo')) visit(join(path, entry));
    }
  };
  for (const path of paths) visit(path);
  return hash.digest('hex');
}
