// A running daemon starts its helpers on demand, so their files must outlast an upgrade. Each build therefore has its own
// directory in /usr/lib/holdfast, and the public paths are links into it. `packaging/keep-versions` removes old ones.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { treeEntries } from './tree-entries.mjs';

const DAEMON = 'packages/daemon/dist/bundle';
const CLI = 'packages/cli/dist/bundle';
/** What a daemon or its agents may load. */
const PRIVATE = ['packages/daemon', 'packages/cli', 'packages/dashboard', 'resource-agents', 'node_modules'];

/**
 * Moves the programs into the directory of this build, and links to them from where they were. Its name begins with a
 * digit, so that it is unpacked before the links.
 * @param {string} home
 * @param {string} version
 */
export function moveToOwnDirectory(home, version) {
  const hash = createHash('sha256');
  const files = treeEntries(home).filter(({ isFile }) => isFile);
  for (const { path } of files) hash.update(path).update(readFileSync(join(home, path)));
  const own = `${version}-${hash.digest('hex').slice(0, 8)}`;
  const launchers = files
    .map(({ path }) => path)
    .filter((path) => [DAEMON, CLI].includes(dirname(path)) && !path.includes('.'));
  const agents = files
    .map(({ path }) => path)
    .filter((path) => /^resource-agents\/dist\/(ocf|fence)\//.test(path));
  for (const part of PRIVATE) {
    mkdirSync(dirname(join(home, own, part)), { recursive: true });
    renameSync(join(home, part), join(home, own, part));
  }
  const programs = [...launchers, ...agents, `${CLI}/holdfast-dev.mjs`, 'node_modules/node/bin/node'];
  for (const path of programs) link(home, path, join(own, path));
  // Administrators may have added agents to these directories, so the directories themselves do not move.
  for (const base of ['', own]) {
    link(home, join(base, 'agents'), join(base, 'resource-agents/dist/ocf'));
    link(home, join(base, 'fence'), join(base, 'resource-agents/dist/fence'));
  }
  link(home, 'bin/holdfastd', `${DAEMON}/holdfastd`);
}

/**
 * @param {string} home
 * @param {string} path
 * @param {string} target
 */
function link(home, path, target) {
  mkdirSync(dirname(join(home, path)), { recursive: true });
  symlinkSync(relative(dirname(path), target), join(home, path));
}
