import { AsyncLocalStorage } from 'node:async_hooks';

/** A program that an action has started in the background. */
export interface StartedProgram {
  readonly logFile: string;
  /** The size of the log before the start, in bytes. */
  readonly logOffset: number;
}

/** What the helpers of the SDK note about the action that calls them. */
export interface CurrentAction {
  /** Adds to the trace; undefined unless the action is traced. */
  readonly trace: ((text: string) => void) | undefined;
  /** By pid file. */
  readonly started: Map<string, StartedProgram>;
  /** Whether the agent has called `waitUntil`. */
  hasWaited?: true;
  /** Says that a program did not exit in time, and was killed. */
  kill?: string;
}

/** A process can run the actions of several resources at once, so this cannot be a plain variable. */
export const currentAction = new AsyncLocalStorage<CurrentAction>();
