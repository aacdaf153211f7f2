import { readdirSync, writeFileSync } from 'node:fs';
import { getPriority, setPriority } from 'node:os';
import { getSystemErrorMessage } from 'node:util';
import { cFunction, errno, readProcessStat } from '@holdfast/linux';

/** Nice levels by which the daemon is raised. A busy service thread then gets about a ninth of its CPU share. */
const NICE_BOOST = 10;
const LOWEST_NICE = -20;
/** Environment variable that passes the daemon's original nice value to its threads and children. */
const ORIGINAL_NICE_VARIABLE = 'HOLDFAST_USUAL_NICE';

/**
 * Raises this process's CPU priority above that of the services it starts. They share its cgroup, and heartbeats must
 * not wait behind them. Threads and children created later inherit the priority and have to drop it. Does nothing if
 * the system does not permit it.
 */
export function raisePriority(): void {
  const usual = getPriority();
  const wanted = Math.max(LOWEST_NICE, usual - NICE_BOOST);
  try {
    // Include all threads, because the garbage collector waits for its helper threads.
    for (const thread of threadsOf(process.pid)) setPriority(thread, wanted);
    process.env[ORIGINAL_NICE_VARIABLE] = String(usual);
    if (leadsSession()) writeFileSync('/proc/self/autogroup', String(wanted));
  } catch {
    // The process is not root and lacks CAP_SYS_NICE, or the kernel has no autogroup support.
  }
}

/**
 * Returns whether this process is a session leader, and so may raise its session's priority. Without cgroups, the
 * kernel divides CPU time among sessions (autogroups) first, and nice values apply only within one. The daemon's
 * children have their own sessions, but a shared session, such as a terminal's, must not be changed.
 */
function leadsSession(): boolean {
  return readProcessStat(process.pid)?.sessionId === process.pid;
}

/** SCHED_RR with SCHED_RESET_ON_FORK, so that no later thread or child process inherits the policy. */
const REAL_TIME_POLICY = 2 | 0x4000_0000;
/** The lowest real-time priority, which precedes all ordinary processes and no kernel thread. */
const REAL_TIME_PRIORITY = 1;

/**
 * Gives the threads that exist now real-time scheduling, as Corosync does. A nice value only raises their share of the
 * CPU, which leaves pauses of a second on an overloaded host.
 * @param isMainThreadOnly spares the other threads, which in a daemon that is running include the policy engine
 * @returns the reason if the system does not permit it
 */
export function useRealTimeScheduling(isMainThreadOnly = false): string | undefined {
  try {
    const setScheduler = cFunction('int sched_setscheduler(int, int, const int *)');
    for (const thread of isMainThreadOnly ? [process.pid] : threadsOf(process.pid)) {
      if (setScheduler(thread, REAL_TIME_POLICY, [REAL_TIME_PRIORITY]) !== 0)
        return getSystemErrorMessage(-errno());
    }
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Restores the daemon's original priority for a process. @param pid @default the calling thread only */
export function restorePriority(pid?: number): void {
  const usual = process.env[ORIGINAL_NICE_VARIABLE];
  if (usual === undefined) return;
  try {
    for (const thread of pid === undefined ? [0] : threadsOf(pid)) setPriority(thread, Number(usual));
  } catch {
    // The process has already exited.
  }
}

/** Lists the threads of a process. On Linux each thread has its own priority. */
function threadsOf(pid: number): number[] {
  return readdirSync(`/proc/${pid}/task`).map(Number);
}
