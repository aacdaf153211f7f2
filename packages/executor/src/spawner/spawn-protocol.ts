/**
 * Language between the daemon and its spawner: one JSON object per line, over the spawner's standard
 * input and output. Both ends come from the same release, so the protocol has no version.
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
  /** A process of this agent that stays may answer instead. */
  readonly hosted?: boolean;
  /** A process of this agent that was started in advance may run it. */
  readonly prestarted?: boolean;
  readonly timeoutMs: number;
  /** From TERM to KILL. */
  readonly graceMs: number;
  /** From KILL until the program is given up as not killable. */
  readonly killWaitMs: number;
  /** Bytes kept of each of the two outputs. */
  readonly maxOutputBytes: number;
}

export type ToSpawner =
  | {
      readonly type: 'base';
      readonly env: Readonly<Record<string, string>>;
      /** Folder for notes of the operations in flight. Absent: none are made. */
      readonly notesFolder?: string;
    }
  | SpawnRequest
  | { readonly type: 'cancel'; readonly id: number }
  | { readonly type: 'reap'; readonly marks: readonly string[] }
  /** Tell the end of the process that this file names. */
  | { readonly type: 'watch'; readonly resource: string; readonly pidFile: string }
  | { readonly type: 'unwatch'; readonly resource: string };

/** Ending of a program. */
export interface SpawnReport {
  readonly type: 'done';
  readonly id: number;
  /** Exit code; absent when it was ended by a signal, could not be run, or is still there. */
  readonly code?: number;
  readonly signal?: string;
  /** Error code of a failed spawn, for instance ENOENT. */
  readonly error?: string;
  readonly timedOut?: boolean;
  readonly cancelled?: boolean;
  /** KILL was sent. */
  readonly killed?: boolean;
  /** Something of it survived KILL, or its fate is unknown. */
  readonly unknown?: boolean;
  /** Its spawner died, and the next one has ended all that was left of it: it can be run again. */
  readonly cutShort?: boolean;
  readonly execTimeMs: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Text of the last line of standard error that began with `ocf-exit-reason:`. */
  readonly exitReason?: string;
}

export type FromSpawner =
  | { readonly type: 'ready' }
  | SpawnReport
  | { readonly type: 'reaped'; readonly survivors: number }
  | EndedProcess;

/** The end of a process that is watched. */
export interface EndedProcess {
  readonly type: 'processEnded';
  readonly resource: string;
  /** Its id, if its file still names it: nothing has taken its place. Absent, too, where the file could not be read. */
  readonly pid?: number;
}

/** Environment variable that names the operation a process belongs to, inherited by all it starts. */
export const OPERATION_MARK = 'HOLDFAST_OPERATION';

/** Mark of what a process that stays has started for an operation, which may be run again beside it. */
export function hostedMark(mark: string): string {
  return `${mark}-hosted`;
}

/** Mark of the processes that stay, by that of any operation of the same daemon. */
export function hostMark(mark: string): string {
  return mark.replace(/-\d+$/, '-host');
}

/**
 * Mark of the prestarted processes, by that of any operation of the same daemon. The kernel shows the environment that
 * a process was started with, so only the children of such a process carry the mark of its operation.
 */
export function prestartMark(mark: string): string {
  return mark.replace(/-\d+$/, '-prestarted');
}

/** Marks of all that may go on of an operation when its spawner is lost. */
export function marksOf({ mark, hosted, prestarted }: SpawnRequest): readonly string[] {
  return [
    mark,
    ...(hosted ? [hostedMark(mark), hostMark(mark)] : []),
    ...(prestarted ? [prestartMark(mark)] : []),
  ];
}
