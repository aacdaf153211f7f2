import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { unlessAbsent } from '../absence.ts';
import { AgentError } from '../exit-code.ts';

/** A live process on this host. Zombies are excluded because they run no code. */
export interface HostProcess {
  readonly pid: number;
  readonly parentPid: number;
  readonly groupId: number;
  readonly sessionId: number;
  /** Start time, which distinguishes processes that reuse the same pid. */
  readonly startedAt: string;
}

const PS_TIMEOUT_MS = 5000;
/** A search skips the processes that this user may not inspect. */
const DENIED = ['EACCES', 'EPERM'];

/** Lists all processes on this host, using /proc if available and `ps` otherwise. @throws AgentError */
export function listProcesses(): HostProcess[] {
  return hasProc() ? listByProc() : listByPs();
}

/** Returns the process with this pid, if it is alive. @throws AgentError if that is unknown */
export function findProcess(pid: number): HostProcess | undefined {
  return hasProc() ? readProc(pid) : listByPs(pid)[0];
}

/**
 * Returns the pids of processes whose initial environment has this variable and value, whether set directly or
 * inherited. A program can clear its environment, so callers should not rely on this alone. @throws AgentError
 */
export function findByEnvironment(name: string, value: string): number[] {
  const wanted = `${name}=${value}`;
  if (!hasProc()) return findByPsEnvironment(wanted);
  return procPids().filter((pid) => {
    const environment = unlessAbsent(() => readFileSync(`/proc/${pid}/environ`, 'latin1'), DENIED) ?? '';
    return `\0${environment}`.includes(`\0${wanted}\0`) && readProc(pid);
  });
}

function hasProc(): boolean {
  return existsSync('/proc/self/stat');
}

function procPids(): number[] {
  return readdirSync('/proc')
    .map(Number)
    .filter((pid) => Number.isInteger(pid));
}

function listByProc(): HostProcess[] {
  return procPids()
    .map((pid) => readProc(pid, DENIED))
    .filter((each) => each !== undefined);
}

function readProc(pid: number, ignored: readonly string[] = []): HostProcess | undefined {
  const stat = unlessAbsent(() => readFileSync(`/proc/${pid}/stat`, 'latin1'), ignored);
  if (stat === undefined) return undefined;
  // The command name in parentheses can contain any character, so count fields from the last `)`.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  // The state is that of the first thread. Until the last one has exited, the process holds its files and ports.
  if ((fields[0] === 'Z' || fields[0] === 'X') && Number(fields[17]) <= 1) return undefined;
  return {
    pid,
    parentPid: Number(fields[1]),
    groupId: Number(fields[2]),
    sessionId: Number(fields[3]),
    startedAt: `${fields[19]} ${bootId()}`.trim(),
  };
}

let knownBootId: string | undefined;

/** Returns the boot id. Process start times are relative to boot, so they are unique only with it. */
function bootId(): string {
  knownBootId ??= unlessAbsent(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()) ?? '';
  return knownBootId;
}

/** Returns the lines of a listing, which must include this process to count as complete. */
function ps(args: readonly string[]): string[] {
  const { status, stdout } = spawnSync('ps', args, {
    encoding: 'utf8',
    timeout: PS_TIMEOUT_MS,
    maxBuffer: Infinity,
  });
  const lines = status === 0 ? stdout.trim().split('\n') : [];
  if (lines.some((line) => Number.parseInt(line, 10) === process.pid)) return lines;
  throw new AgentError('cannot list the processes on this host: ps failed');
}

/** Lists processes with `ps`, for systems without /proc. */
export function listByPs(pid?: number): HostProcess[] {
  const which = pid === undefined ? ['-ax'] : ['-p', `${pid},${process.pid}`];
  return ps([...which, '-o', 'pid=,ppid=,pgid=,stat=,lstart=']).flatMap((line) => {
    const [own, parent, group, state = '', ...started] = line.trim().split(/\s+/);
    if (state.startsWith('Z') || (pid !== undefined && Number(own) !== pid)) return [];
    // On macOS `ps` cannot print session ids; the process group is the closest substitute.
    const ids = {
      pid: Number(own),
      parentPid: Number(parent),
      groupId: Number(group),
      sessionId: Number(group),
    };
    return [{ ...ids, startedAt: started.join(' ') }];
  });
}

function findByPsEnvironment(wanted: string): number[] {
  return ps(['-axEww', '-o', 'pid=,command='])
    .filter((line) => `${line} `.includes(` ${wanted} `))
    .map((line) => Number.parseInt(line, 10));
}
