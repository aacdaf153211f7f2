import { readFileSync, statSync } from 'node:fs';
import type { ProcedureContext } from '../agents/invocation.ts';
import { programsOf } from './unit-needs.ts';
import type { UnitProperties } from './unit-properties.ts';

/** The files that dpkg, APT and RPM lock with fcntl(2) while they change packages. */
const LOCK_FILES = [
  '/var/lib/dpkg/lock',
  '/var/lib/dpkg/lock-frontend',
  '/var/lib/rpm/.rpm.lock',
  '/usr/lib/sysimage/rpm/.rpm.lock',
];
const DPKG_QUERY = '/usr/bin/dpkg-query';
const QUERY_TIMEOUT_MS = 5000;
/** The states of dpkg(1) in which the files of a package may be a mixture of two versions. */
const UNFINISHED = /half-installed|unpacked|half-configured/;

/** Whether a package manager is running on this host. */
export function isPackageManagerRunning(): boolean {
  try {
    const locked = [...readFileSync('/proc/locks', 'latin1').matchAll(/WRITE \S+ [\da-f]+:[\da-f]+:(\d+)/g)];
    // The device is not compared, because overlayfs and Btrfs report another one in stat(2).
    const inodes = new Set(locked.map(([, inode]) => inode));
    return LOCK_FILES.some((path) =>
      inodes.has(`${statSync(path, { bigint: true, throwIfNoEntry: false })?.ino}`),
    );
  } catch {
    return false;
  }
}

/**
 * Whether a running package manager has yet to finish a package with one of these units or their programs. Only dpkg
 * can tell. RPM holds its lock just for a transaction, so there every package counts as unfinished.
 */
export async function isBeingInstalled(
  units: readonly UnitProperties[],
  context: Pick<ProcedureContext, 'check'>,
): Promise<boolean> {
  if (!isPackageManagerRunning()) return false;
  const query = (...args: string[]) =>
    context.check({ file: DPKG_QUERY, args, env: {}, timeoutMs: QUERY_TIMEOUT_MS });
  const files = units
    .flatMap((each) => [each.FragmentPath, ...programsOf(each)])
    .filter((path) => path.startsWith('/'));
  if (files.length === 0) return false;
  // A package may name a file with or without /usr.
  const names = files.flatMap((path) => [path, path.startsWith('/usr/') ? path.slice(4) : `/usr${path}`]);
  const owners = await query('--search', '--', ...names);
  if (owners.error !== undefined) return true;
  const packages = owners.stdout.match(/^\S+(?=: \/)/gm) ?? [];
  if (packages.length === 0) return false;
  const states = await query('--show', '--showformat=${db:Status-Status}\n', '--', ...packages);
  return UNFINISHED.test(states.stdout);
}
