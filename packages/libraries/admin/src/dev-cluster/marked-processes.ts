import { readFileSync } from 'node:fs';
import { listPids, readProcessStat } from '@holdfast/linux';

/** A development daemon or one of its descendants. */
export interface MarkedProcess {
  readonly pid: number;
  /** The value of HOLDFAST_DEV_NODE in the process's environment. */
  readonly marker: string;
  /** The value of OCF_RESOURCE_INSTANCE, if an agent started the process. */
  readonly resource: string | null;
}

/** Lists the processes that were started with HOLDFAST_DEV_NODE set to one of the markers. */
export function listMarkedProcesses(markers: readonly string[]): MarkedProcess[] {
  const found: MarkedProcess[] = [];
  for (const pid of listPids()) {
    const environment = readEnvironment(pid);
    const marker = variableOf(environment, 'HOLDFAST_DEV_NODE');
    if (marker === null || !markers.includes(marker)) continue;
    found.push({ pid, marker, resource: variableOf(environment, 'OCF_RESOURCE_INSTANCE') });
  }
  return found;
}

/** Sends a signal to a process. Returns false instead of throwing if the process has already exited. */
export function signalProcess(pid: number, signal: NodeJS.Signals): boolean {
  // A pid file that is still empty reads as 0, which would signal the caller's own process group.
  if (!(pid > 0)) return false;
  try {
    process.kill(pid, signal);
    return true;
  } catch {
    return false;
  }
}

/** Returns the start time of a process in clock ticks since boot, or undefined if it does not exist. */
export function processStartTime(pid: number): string | undefined {
  try {
    return readProcessStat(pid)?.startedAt;
  } catch {
    return undefined;
  }
}

function readEnvironment(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0');
  } catch {
    return [];
  }
}

function variableOf(environment: readonly string[], name: string): string | null {
  const entry = environment.find((item) => item.startsWith(`${name}=`));
  return entry === undefined ? null : entry.slice(name.length + 1);
}
