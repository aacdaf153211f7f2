import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../harness/paths.ts';
import { downloadCommand } from '../../harness/private-network.ts';
import { scaled } from '../../harness/timing.ts';

/** The commit of the latest release, 0.13.0. */
export const LAST_RELEASE = '48e0b4f0c';

/** The build directory, which Git ignores. */
const BUILT = join(ROOT, 'dist/released');

/** Returns true if the Git history of this checkout contains a released commit. */
export function hasReleased(commit: string): boolean {
  return spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status === 0;
}

/** Builds a released commit with its own lock file, unless it is already built. Returns the build directory. */
export function buildReleased(commit: string): string {
  const root = join(BUILT, commit);
  const stamp = join(root, 'built');
  if (existsSync(stamp)) return root;
  rmSync(root, { recursive: true, force: true });
  mkdirSync(root, { recursive: true });
  const archive = execFileSync('git', ['archive', commit], { cwd: ROOT, maxBuffer: 256 * 1024 * 1024 });
  execFileSync('tar', ['-x', '-C', root], { input: archive });
  // Releases up to 0.12.0 get their Node.js from an install script, which npm 12 does not run by default.
  const env = { ...process.env, NODE_OPTIONS: '', npm_config_dangerously_allow_all_scripts: 'true' };
  const options = { cwd: root, env, timeout: scaled(280_000) };
  execFileSync(...downloadCommand('npm', 'ci', '--prefer-offline', '--prefix', root), options);
  // The first release does not build itself when it is installed.
  if (!existsSync(join(root, 'packages/daemon/dist/bundle/holdfastd')))
    execFileSync(join(root, 'node_modules/node/bin/node'), ['scripts/bundle.mjs'], options);
  writeFileSync(stamp, '');
  return root;
}

/** Builds the packages of a released commit, unless they are already built. Returns their paths. */
export function packageReleased(commit: string): string[] {
  const root = buildReleased(commit);
  const stamp = join(root, 'packaged');
  if (!existsSync(stamp))
    execFileSync(process.execPath, ['scripts/run.mjs', 'package'], {
      cwd: root,
      env: { ...process.env, NODE_OPTIONS: '' },
    });
  writeFileSync(stamp, '');
  return readdirSync(join(root, 'dist')).map((name) => join(root, 'dist', name));
}
