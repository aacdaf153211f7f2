import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../harness/paths.ts';

/** The build directory. Git ignores it, and it is inside this checkout so that `node_modules` is found. */
const BUILT = join(ROOT, 'dist/released');
const PARTS = [
  'packages',
  'resource-agents',
  'scripts',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];

/** Returns true if the Git history of this checkout contains a released commit. */
export function hasReleased(commit: string): boolean {
  return spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status === 0;
}

/** Builds a released commit, unless it is already built. Returns the build directory. */
export function buildReleased(commit: string): string {
  const root = join(BUILT, commit);
  if (existsSync(join(root, 'packages/daemon/dist/bundle/holdfastd.mjs'))) return root;
  rmSync(root, { recursive: true, force: true });
  mkdirSync(join(root, 'node_modules/@holdfast'), { recursive: true });
  const archive = execFileSync('git', ['archive', commit, ...PARTS], {
    cwd: ROOT,
    maxBuffer: 256 * 1024 * 1024,
  });
  execFileSync('tar', ['-x', '-C', root], { input: archive });
  symlinkSync(join(ROOT, 'node_modules/node'), join(root, 'node_modules/node'));
  for (const name of readdirSync(join(root, 'packages'))) {
    symlinkSync(join('../../packages', name), join(root, 'node_modules/@holdfast', name));
  }
  execFileSync(join(root, 'node_modules/node/bin/node'), ['scripts/bundle.mjs'], { cwd: root });
  return root;
}
