import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';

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

/** Lists all processes on this host, using /proc if available and `ps` otherwise. */
export function listProcesses(): HostProcess[] {
  return hasProc() ? listByProc() : listByPs();
}

/** Returns the process with this pid, if it is alive. */
export function findProcess(pid: number): HostProcess | undefined {
  return hasProc() ? readProc(pid) : listByPs(pid)[0];
}

/**
 * Returns the pids of processes whose initial environment has this variable and value, whether set directly or
 * inherited. A program can clear its environment, so callers should not rely on this alone.
 */
export function findByEnvironment(name: string, value: string): number[] {
  const wanted = `${name}=${value}`;
  if (!hasProc()) return findByPsEnvironment(wanted);
  return procPids().filter((pid) => {
    try {
      return `\0${readFileSync(`/proc/${pid}/environ`, 'latin1')}`.includes(`\0${wanted}\0`) && readProc(pid);
    } catch {
      return false;
    }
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
    .map(readProc)
    .filter((each) => each !== undefined);
}

function readProc(pid: number): HostProcess | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    // The command name in parentheses can contain any character, so count fields from the last `)`.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (fields[0] === 'Z' || fields[0] === 'X') return undefined;
    return {
      pid,
      parentPid: Number(fields[1]),
      groupId: Number(fields[2]),
      sessionId: Number(fields[3]),
      startedAt: `${fields[19]} ${bootId()}`.trim(),
    };
  } catch {
    return undefined;
  }
}

let knownBootId: string | undefined;

/** Returns the boot id. Process start times are relative to boot, so they are unique only with it. */
function bootId(): string {
  if (knownBootId === undefined) {
    try {
      knownBootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    } catch {
      knownBootId = '';
    }
  }
  return knownBootId;
}

function ps(args: readonly string[]): string[] {
  try {
    const output = execFileSync('ps', args, {
      encoding: 'utf8',
      timeout: PS_TIMEOUT_MS,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return output.split('\n').filter((line) => line.trim() !== '');
  } catch {
    return [];
  }
}

/** Lists processes with `ps`, for systems without /proc. */
export function listByPs(pid?: number): HostProcess[] {
  const which = pid === undefined ? ['-ax'] : ['-p', String(pid)];
  return ps([...which, '-o', 'pid=,ppid=,pgid=,stat=,lstart=']).flatMap((line) => {
    const [own, parent, group, state = '', ...started] = line.trim().split(/\s+/);
    if (state.startsWith('Z')) return [];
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
