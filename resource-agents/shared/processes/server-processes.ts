import { readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { AgentError, findProcess, unlessAbsent } from '@holdfast/agent-sdk';
import { listPids } from '@holdfast/linux';

/** The errors of /proc for a process that this user may not inspect. */
export const DENIED = ['EACCES', 'EPERM'];

/** Returns the pid from the first line of postmaster.pid, if that server is alive. */
export function postmasterPid(pgdata: string): number | undefined {
  const pid = lockHolder(join(pgdata, 'postmaster.pid'));
  // The file survives a crash and the pid may have been reused, so check that the process is this server.
  return pid !== undefined && findProcess(pid) !== undefined && isOfServer(pid, pgdata) ? pid : undefined;
}

/**
 * Returns the pids of all server processes, including backends that outlive a killed postmaster: those that run
 * `postgres` with the data directory as working directory. If that path is inaccessible (failed or unmounted disk), the
 * postmaster is found by its command line, and the backends by sharing its working directory.
 */
export function serverProcesses(pgdata: string): number[] {
  const servers = listPids().filter((pid) => pid > 1 && isServer(pid) && !isInContainer(pid, pgdata));
  const postmasters = new Set(servers.filter((pid) => dataDirectoryOf(pid) === resolve(pgdata)));
  const directories = new Set(
    [pgdata, ...[...postmasters].map(cwdOf)].map(fileId).filter((id) => id !== undefined),
  );
  const isInside = (pid: number) => {
    const id = fileId(cwdOf(pid));
    if (id !== undefined) return directories.has(id);
    // The link can still be read when the disk has failed.
    return unlessAbsent(() => readlinkSync(`/proc/${pid}/cwd`), DENIED) === resolve(pgdata);
  };
  return servers.filter((pid) => postmasters.has(pid) || isInside(pid));
}

/**
 * Removes the lock files of a killed server, which would block a start if its pid was reused or is a zombie. The socket
 * lock may belong to another server, so its holder is checked first.
 */
export function removeStaleLocks(pgdata: string, socketDirectory: string, port: number): void {
  if (serverProcesses(pgdata).length === 0) rmSync(join(pgdata, 'postmaster.pid'), { force: true });
  const lock = join(socketDirectory, `.s.PGSQL.${port}.lock`);
  const pid = lockHolder(lock);
  if (pid !== undefined && (findProcess(pid) === undefined || !runsServer(pid)))
    rmSync(lock, { force: true });
}

/** Returns true if the process is alive and runs `postgres`. */
export function isServer(pid: number): boolean {
  return runsServer(pid) && findProcess(pid) !== undefined;
}

/**
 * Fails the monitor of a server whose process exists. The exit code is always the generic one, because the cluster
 * takes a probe's "not installed" or "invalid parameter" for "stopped".
 */
export function failWhileRunning(error: unknown): never {
  throw error instanceof AgentError ? new AgentError(error.message) : error;
}

/** Sends a signal to each of the processes. */
export function signalAll(pids: Iterable<number>, signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already exited.
    }
  }
}

function lockHolder(path: string): number | undefined {
  try {
    const pid = Number(readFileSync(path, 'utf8').split('\n')[0]);
    return pid > 1 ? pid : undefined;
  } catch {
    return undefined;
  }
}

/** Returns true if the process runs `postgres` with this data directory as its cwd or `-D` argument. */
function isOfServer(pid: number, pgdata: string): boolean {
  if (!runsServer(pid) || isInContainer(pid, pgdata)) return false;
  const own = fileId(pgdata);
  return dataDirectoryOf(pid) === resolve(pgdata) || (own !== undefined && fileId(cwdOf(pid)) === own);
}

/** A server in a container may use the same path for other data. It is ours only if it is inside our very directory. */
function isInContainer(pid: number, pgdata: string): boolean {
  const root = fileId(`/proc/${pid}/root/.`);
  if (root === undefined || root === fileId('/')) return false;
  const cwd = fileId(cwdOf(pid));
  return cwd === undefined || cwd !== fileId(pgdata);
}

function cwdOf(pid: number): string {
  return `/proc/${pid}/cwd/.`;
}

function fileId(path: string): string | undefined {
  try {
    const { dev, ino } = statSync(path);
    return `${dev}:${ino}`;
  } catch {
    return undefined;
  }
}

/** Returns the `-D` argument of a process. Among the server's processes, only the postmaster has one. */
function dataDirectoryOf(pid: number): string | undefined {
  const args = unlessAbsent(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.split('\0') ?? [];
  const path = args.includes('-D') ? args[args.indexOf('-D') + 1] : undefined;
  return path?.startsWith('/') ? resolve(path) : undefined;
}

/** Returns true if the process's executable is `postgres`. */
function runsServer(pid: number): boolean {
  return programOf(pid) === 'postgres';
}

/** Returns the name of a process's executable, or its command name if this user may not inspect it. */
export function programOf(pid: number): string | undefined {
  const path = unlessAbsent(() => readlinkSync(`/proc/${pid}/exe`), DENIED);
  // The path ends with "(deleted)" if a package upgrade has replaced the executable.
  if (path !== undefined) return basename(path).replace(/ \(deleted\)$/, '');
  return unlessAbsent(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim(), DENIED);
}
