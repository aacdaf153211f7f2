import { listProcesses, type ProcessEntry } from './marked-processes.ts';

/**
 * The processes of one operation: its process group, processes with its mark, and their descendants. Descendants are
 * needed because `su - USER -c` creates a new group, session and environment.
 */
export interface OperationScope {
  readonly groupId: number;
  readonly mark: string;
  /**
   * Start times of the processes already found in scope, by pid. They are remembered because a process cannot be
   * identified again once its parent has exited or while it is in uninterruptible sleep.
   */
  readonly known: Map<number, string>;
}

/** Access to the host's processes. An interface, so that tests can simulate unkillable processes. */
export interface ProcessControl {
  /** Returns the pids of the live processes in scope. */
  members(scope: OperationScope): number[];
  /** Sends a signal to the group and to every process in scope outside it. */
  signal(scope: OperationScope, signal: NodeJS.Signals): void;
  /** Sends a signal to the process group only. */
  signalGroup(groupId: number, signal: NodeJS.Signals): void;
}

/** Process control for this host. While /proc cannot be read, an operation counts as alive. */
export const hostProcesses: ProcessControl = {
  members(scope) {
    const all = listProcesses();
    if (all === undefined) return [scope.groupId];
    return membersAmong(all, scope).map(({ pid }) => pid);
  },
  signal(scope, signal) {
    const members = membersAmong(listProcesses() ?? [], scope);
    hostProcesses.signalGroup(scope.groupId, signal);
    // Signal each process only once, because some programs treat a second signal as a forced exit.
    for (const entry of members) if (entry.groupId !== scope.groupId) sendSignal(entry.pid, signal);
  },
  signalGroup(groupId, signal) {
    sendSignal(-groupId, signal);
  },
};

/** Kills all processes with one of the marks, and their descendants. Returns how many were alive, or 1 if unknown. */
export function killMarked(marks: readonly string[]): number {
  const all = listProcesses();
  if (all === undefined) return 1;
  // A group id of -1 matches no process.
  const scopes = marks.map((mark) => ({ groupId: -1, mark, known: new Map<number, string>() }));
  const living = new Set(scopes.flatMap((scope) => membersAmong(all, scope).map(({ pid }) => pid)));
  for (const pid of living) sendSignal(pid, 'SIGKILL');
  return living.size;
}

/**
 * Finds the processes in scope. An operation starts in its own session, so any session that contains one of its
 * processes was created by the operation. All processes of those sessions are therefore included.
 */
function membersAmong(all: readonly ProcessEntry[], scope: OperationScope): ProcessEntry[] {
  const members = new Map<number, ProcessEntry>();
  const sessions = new Set<number>();
  const belongs = (entry: ProcessEntry) =>
    entry.groupId === scope.groupId ||
    entry.mark === scope.mark ||
    scope.known.get(entry.pid) === entry.startedAt ||
    members.has(entry.parentId) ||
    sessions.has(entry.sessionId);
  for (let before = -1; before !== members.size;) {
    before = members.size;
    for (const entry of all) {
      if (members.has(entry.pid) || !belongs(entry)) continue;
      members.set(entry.pid, entry);
      sessions.add(entry.sessionId);
      scope.known.set(entry.pid, entry.startedAt);
    }
  }
  return [...members.values()];
}

export function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already exited.
  }
}
