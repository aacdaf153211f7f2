export interface ProcessRun {
  /** Path of the program. */
  readonly file: string;
  /** @default none */
  readonly args?: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Data for standard input. @default empty */
  readonly input?: string;
  readonly timeoutMs: number;
  /** Longer output loses its middle. @default 16 KiB */
  readonly maxOutputBytes?: number;
  /** A program that the run executes, and that root refuses if another user can replace it. @default none */
  readonly guardedFile?: string | undefined;
}

/** Why a process has no exit code. */
export type ProcessFailure =
  | { readonly kind: 'killed'; readonly signal: string | undefined }
  | { readonly kind: 'timedOut'; readonly afterMs: number }
  | { readonly kind: 'cancelled' }
  | { readonly kind: 'notExecuted'; readonly error: string | undefined }
  | { readonly kind: 'replaceable'; readonly file: string };

export type ProcessResult = { readonly stdout: string; readonly stderr: string } & (
  | { readonly code: number; readonly failure?: never }
  | { readonly code?: never; readonly failure: ProcessFailure }
);

/** Runs local programs other than resource and fence agents. */
export interface ProcessRunner {
  start(): void;
  /** Resolves within the timeout plus the time to kill. */
  run(run: ProcessRun): Promise<ProcessResult>;
  /** Kills the running programs. */
  stop(): Promise<void>;
}

/** Maximum length of a program's output in a message. */
const MAX_REASON_CHARS = 300;

/** Words a result for an operator, or returns undefined for a success. Programs decide by the result itself. */
export function processProblem(result: ProcessResult): string | undefined {
  const { code, failure } = result;
  const withOutput = (how: string) => (outputTail(result) === '' ? how : `${outputTail(result)} (${how})`);
  switch (failure?.kind) {
    case undefined:
      return code === 0 ? undefined : withOutput(`exit code ${code}`);
    case 'killed':
      return withOutput(`killed by ${failure.signal}`);
    case 'timedOut':
      return `timed out after ${failure.afterMs / 1000} s`;
    case 'cancelled':
      return 'the daemon was stopped';
    case 'notExecuted':
      return `cannot execute the program: ${failure.error}`;
    case 'replaceable':
      return `${failure.file} would run as root, but another user can replace it; correct that, or set meta secure=false`;
  }
}

/** Returns the end of what a program has printed, on one line. */
export function outputTail({ stdout, stderr }: ProcessResult): string {
  return (stderr.trim() || stdout.trim()).replace(/\s+/g, ' ').slice(-MAX_REASON_CHARS);
}
