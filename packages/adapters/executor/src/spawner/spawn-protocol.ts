/**
 * Protocol between the daemon and its spawner: one JSON object per line on the spawner's stdin and stdout. It has no
 * version because both sides come from the same release.
 */

/** A program to run. All times in milliseconds. */
export interface SpawnRequest {
  readonly type: 'run';
  readonly id: number;
  readonly file: string;
  readonly args: readonly string[];
  /** Added to the base environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Unique value of OPERATION_MARK in the environment of the program and of everything it starts. */
  readonly mark: string;
  /** Written to standard input, which is then closed. Absent: /dev/null. */
  readonly input?: string;
  readonly cwd?: string;
  /** Whether the resident process of this agent may run the request. */
  readonly isResident?: boolean;
  /** Whether the program only observes, so that it may be run again if it could not fork. */
  readonly isRepeatable?: boolean;
  /** The resource whose state the program reports or changes, and whether it may make that resource active. */
  readonly subject?: { readonly resource: string; readonly isStart: boolean } | undefined;
  readonly timeoutMs: number;
  /** Delay from SIGTERM to SIGKILL. */
  readonly graceMs: number;
  /** Time after SIGKILL until the program is considered unkillable. */
  readonly killWaitMs: number;
  /** Maximum bytes kept of stdout and of stderr. */
  readonly maxOutputBytes: number;
}

/** What stands for a running resource: the process named in a pid file, or a virtual IP. */
export type WatchTarget =
  | { readonly pidFile: string; readonly mayBeSupervised?: boolean }
  | { readonly pid: number }
  | { readonly addresses: readonly WatchedAddress[] };

export type ToSpawner =
  | {
      readonly type: 'base';
      readonly env: Readonly<Record<string, string>>;
      /** Directory that records in-flight operations. If absent, they are not recorded. */
      readonly journalDirectory?: string;
    }
  | SpawnRequest
  /** Starts the resident process of an agent before an operation needs it. `mark` is any operation mark of this daemon. */
  | { readonly type: 'keepResident'; readonly file: string; readonly mark: string }
  | { readonly type: 'cancel'; readonly id: number }
  | { readonly type: 'reap'; readonly marks: readonly string[] }
  /** Requests a report when the process exits or an address becomes unusable. */
  | ({ readonly type: 'watch'; readonly resource: string } & WatchTarget)
  | { readonly type: 'unwatch'; readonly resource: string };

/** Result of running a program. */
export interface SpawnReport {
  readonly type: 'done';
  readonly id: number;
  /** Exit code; absent if the program was killed by a signal, could not be run, or is still running. */
  readonly code?: number;
  readonly signal?: string;
  /** Error code of a failed spawn, for instance ENOENT. EAGAIN also stands for an agent that could not load. */
  readonly error?: string;
  readonly timedOut?: boolean;
  readonly cancelled?: boolean;
  /** Whether SIGKILL was sent. */
  readonly killed?: boolean;
  /** Whether a process survived SIGKILL or the outcome is otherwise unknown. */
  readonly unknown?: boolean;
  /** Whether the spawner or a resident process died, and all of the run's processes are gone, so a retry is safe. */
  readonly cutShort?: boolean;
  readonly execTimeMs: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Text of the last `ocf-exit-reason:` line on stderr. */
  readonly exitReason?: string;
}

export type FromSpawner =
  | { readonly type: 'ready' }
  | SpawnReport
  | { readonly type: 'reaped'; readonly survivors: number }
  | ProcessExit;

/** Notification that a watched process has exited, or that a watched address has become unusable. */
export interface ProcessExit {
  readonly type: 'processEnded';
  readonly resource: string;
  /** The pid, if the pid file still names it. Absent if the process was replaced, or its exit is unverified. */
  readonly pid?: number;
}

/** Environment variable that identifies the operation a process belongs to. Descendants inherit it. */
export const OPERATION_MARK = 'HOLDFAST_OPERATION';

export const RESIDENT_SUFFIX = '-resident';

/**
 * Returns the mark of the resident processes, given any operation mark of the same daemon. /proc shows only the initial
 * environment, so a resident process keeps this mark, and only its children have the operation's mark.
 */
export function residentMark(mark: string): string {
  return mark.replace(/-\d+$/, RESIDENT_SUFFIX);
}

/** Returns the marks of all processes that may still be running an operation after its spawner died. */
export function marksOf({ mark, isResident }: SpawnRequest): readonly string[] {
  return isResident ? [mark, residentMark(mark)] : [mark];
}

/** A virtual IP, and its interface if that is configured. */
export interface WatchedAddress {
  readonly address: string;
  readonly nic?: string | undefined;
}
