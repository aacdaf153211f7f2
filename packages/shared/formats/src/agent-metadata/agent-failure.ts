import { OCF } from '@holdfast/model';
import { errorLineIn } from '@holdfast/text';
import { parseAgentMetadata } from './parse-agent-metadata.ts';

/** How a run of an agent's file has ended. */
export interface AgentFileRun {
  readonly file: string;
  /** The text of the file, or at least its first line. Empty if it cannot be read. */
  readonly program: string;
  /** The error code of a failed spawn, such as ENOENT. */
  readonly error?: string | undefined;
  /** The exit code; absent if the agent did not start or was killed. */
  readonly code?: number | undefined;
  readonly signal?: string | undefined;
  /** The time limit in milliseconds, if the run has exceeded it. */
  readonly timedOutAfterMs?: number | undefined;
  readonly stderr: string;
}

/** Why an agent's metadata cannot be read. */
export interface MetadataFailure {
  readonly problem: string;
  /** Whether the agent cannot run at all. If false, it was slow or printed no valid metadata, and may still work. */
  readonly cannotRun: boolean;
}

const EXIT_REASON = /^ocf-exit-reason:(.*)$/gm;

/**
 * Explains a failed run of an agent's file, and quotes the agent's own error. The result is a clause that names the file.
 * The kernel reports a missing interpreter as if the file itself were missing, so the `#!` line is consulted.
 */
export function explainAgentFailure(run: AgentFileRun): string {
  const { file, program, error, code, signal, timedOutAfterMs } = run;
  const quote = quotedError(run.stderr);
  if (timedOutAfterMs !== undefined) return `${file} did not finish within ${timedOutAfterMs} ms${quote}`;
  if (/^#![^\n]*\r\n/.test(program))
    return `${file} has CRLF line ends, so its interpreter cannot run it (convert it with dos2unix)`;
  const interpreter = /^#![ \t]*(\S+)/.exec(program)?.[1];
  if (error === 'ENOENT')
    return interpreter === undefined
      ? `${file} or its interpreter is missing`
      : `the interpreter ${interpreter} of ${file} is missing`;
  if (error === 'EACCES') return `${file} or its interpreter is not executable (chmod +x)`;
  if (error !== undefined) return `cannot execute ${file}: ${error}`;
  if (code === undefined) return `${file} was killed by ${signal ?? 'a signal'}${quote}`;
  return `${file} exited with ${code}${quote}`;
}

/** Judges a run of an agent's metadata action. Returns undefined if it has printed valid metadata. */
export function metadataFailure(run: AgentFileRun, stdout: string): MetadataFailure | undefined {
  const isSlow = run.timedOutAfterMs !== undefined;
  if (run.code !== OCF.ok || isSlow)
    return { problem: explainAgentFailure(run), cannotRun: !isSlow && run.code !== OCF.unimplemented };
  if (stdout.trim() === '')
    return { problem: `${run.file} printed no metadata${quotedError(run.stderr)}`, cannotRun: false };
  const read = parseAgentMetadata(stdout);
  if (read.ok) return undefined;
  return { problem: `${run.file} printed invalid metadata: ${read.problem}`, cannotRun: false };
}

/** Returns the agent's exit reason or error line after a colon, or nothing if it printed none. */
function quotedError(stderr: string): string {
  const reason = [...stderr.matchAll(EXIT_REASON)].at(-1)?.[1];
  const line = errorLineIn(reason === undefined ? stderr.split('\n') : [reason], { orLast: true });
  return line === undefined ? '' : `: ${line}`;
}
