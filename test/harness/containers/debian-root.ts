import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../paths.ts';
import { downloadCommand } from '../private-network.ts';

/** What the package recommends, and the programs that the tests of an installed package call. */
export const PACKAGES =
  'systemd,systemd-sysv,iproute2,iputils-arping,resource-agents,python3,procps,util-linux,passwd,rpm,' +
  'prometheus-hacluster-exporter';

/** Returns the directory in which `buildDebianRoot` keeps the root file system of this name. */
export function debianRoot(name: string): string {
  return join(ROOT, '.holdfast', `debian-${name}`);
}

/**
 * Builds a minimal root file system of a release from this host's Debian mirror, unless it exists.
 * @param more further options of mmdebstrap
 */
export function buildDebianRoot(
  release: string,
  packages = PACKAGES,
  name = release,
  more: readonly string[] = [],
): void {
  const root = debianRoot(name);
  if (existsSync(root)) return;
  if (spawnSync('mmdebstrap', ['--version']).error)
    throw new Error('mmdebstrap is missing; install it with "apt install mmdebstrap"');
  const sources = execFileSync('apt-get', ['indextargets', '--format', '$(REPO_URI)', 'Origin: Debian']);
  const [mirror] = /^.*\/debian\/?$/m.exec(sources.toString()) ?? [];
  if (!mirror) throw new Error('APT knows no Debian mirror; configure one and run "apt update"');
  const partial = `${root}.partial`;
  rmSync(partial, { recursive: true, force: true });
  mkdirSync(dirname(root), { recursive: true });
  // A host whose mirror is a snapshot has this setting, which mmdebstrap does not inherit.
  const expiry = execFileSync('apt-config', ['dump', 'Acquire::Check-Valid-Until'], {
    encoding: 'utf8',
  }).trim();
  const options = ['--variant=minbase', `--include=${packages}`, ...(expiry ? [`--aptopt=${expiry}`] : [])];
  // In its own mount namespace, an interrupted build leaves nothing mounted in the directory.
  const build = ['mmdebstrap', ...options, ...more, release, partial, mirror];
  execFileSync(...downloadCommand('unshare', '--mount', ...build), { stdio: 'pipe', maxBuffer: 2 ** 26 });
  renameSync(partial, root);
}
