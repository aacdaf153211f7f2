import { HIDDEN_IN_AUDIT, redactArguments, redactForAudit } from '@holdfast/model';
import { quoteForShell } from '@holdfast/text';

/** Longer arguments are masked because they may be join tokens. */
const MAX_ARGUMENT_CHARS = 80;
/** More than the audit log keeps, and less than the daemon accepts. */
const MAX_COMMAND_CHARS = 2000;

/** The shell input that is being executed. The commands that the shell runs share its process and its arguments. */
let shellInput: string | undefined;

/** Formats a command line for the audit log, masking secret parameters and tokens. */
export function commandLine(words: readonly string[]): string {
  return redactForAudit([process.env.HOLDFAST_CALLED_AS || 'holdfast', ...maskedArguments(words)].join(' '));
}

/** Masks secret parameters and tokens. Arguments that contain whitespace are quoted, so that they can be used again. */
export function maskedArguments(words: readonly string[]): string[] {
  return redactArguments(words).map((word) => {
    if (/\s/.test(word)) return quoteForShell(word);
    return word.length > MAX_ARGUMENT_CHARS ? HIDDEN_IN_AUDIT : word;
  });
}

/** Returns the current command for the audit log, as the user typed it. */
export function typedCommand(): string {
  return (shellInput ?? commandLine(process.argv.slice(2))).slice(0, MAX_COMMAND_CHARS);
}

/** Runs an action whose requests are recorded as `input`, which must be masked already. */
export async function recordedAs<T>(input: string | undefined, action: () => Promise<T>): Promise<T> {
  const before = shellInput;
  shellInput = input;
  try {
    return await action();
  } finally {
    shellInput = before;
  }
}
