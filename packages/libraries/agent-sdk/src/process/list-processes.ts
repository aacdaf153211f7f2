import { readFileSync } from 'node:fs';
import { listPids, readBootId, readProcessStat } from '@holdfast/linux';
import { unlessAbsent } from '../absence.ts';

/** A live process on this host. Zombies are excluded because they run no code. */
export interface HostProcess {
  readonly pid: number;
  readonly parentPid: number;
  readonly groupId: number;
  readonly sessionId: number;
  /** Start time, which distinguishes processes that reuse the same pid. */
  readonly startedAt: string;
}

/** A search skips the processes that this user may not inspect. */
const DENIED = ['EACCES', 'EPERM'];

/** Lists all processes on this host. @throws AgentError */
export function listProcesses(): HostProcess[] {
  return listPids().flatMap((pid) => readProc(pid, DENIED) ?? []);
}

/** Returns the process with this pid, if it is alive. @throws AgentError if that is unknown */
export function findProcess(pid: number): HostProcess | undefined {
  return readProc(pid);
}

/**
 * Returns the pids of processes whose initial environment has this variable and value, whether set directly or
 * inherited. A program can clear its environment, so callers should not rely on this alone. @throws AgentError
 */
export function findByEnvironment(name: string, value: string): number[] {
  const wanted = `${name}=${value}`;
  return listPids().filter((pid) => {
    const environment = unlessAbsent(() => readFileSync(`/proc/${pid}/environ`, 'latin1'), DENIED) ?? '';
    return `\0${environment}`.includes(`\0${wanted}\0`) && readProc(pid);
  });
}

function readProc(pid: number, ignored: readonly string[] = []): HostProcess | undefined {
  const stat = unlessAbsent(() => readProcessStat(pid), ignored);
  if (stat === undefined) return undefined;
  const { parentPid, groupId, sessionId, startedAt } = stat;
  return { pid, parentPid, groupId, sessionId, startedAt: `${startedAt} ${bootId()}`.trim() };
}

let knownBootId: string | undefined;

/** Returns the boot id. Process start times are relative to boot, so they are unique only with it. */
function bootId(): string {
  knownBootId ??= unlessAbsent(readBootId) ?? '';
  return knownBootId;
}
