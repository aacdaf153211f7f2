import { escapeControlCharacters, type HoldfastError } from '@holdfast/model';

/**
 * Formats an error for the user: the message, the offending source line with a caret, the cause, and the suggested
 * action. `text` is the source that the error's position refers to.
 */
export function explainError(error: HoldfastError, text?: string): string[] {
  const lines = [`error: ${error.message}`];
  const { position } = error;
  const line = position && text !== undefined ? text.split('\n')[position.line - 1] : undefined;
  if (position && line !== undefined) {
    // Truncate a long line so that the caret stays visible.
    const from = Math.max(0, position.column - 60);
    lines.push(`  ${line.slice(from, from + 100)}`, `  ${' '.repeat(position.column - 1 - from)}^`);
  }
  if (error.why) lines.push(`  Detail: ${error.why}`);
  const { meant } = error.details;
  if (meant !== undefined) lines.push(`  Hint: did you mean ${meant}?`);
  else if (error.action) lines.push(`  Hint: ${error.action}`);
  return lines.map(escapeControlCharacters);
}

/** The printing methods of an oclif command. */
export interface CommandOutput {
  jsonEnabled(): boolean;
  log(line: string): void;
  logToStderr(line: string): void;
  logJson(json: unknown): void;
}

/** Prints an error as text or JSON and sets the exit code. `text` is what the error's position refers to. */
export function reportError(error: HoldfastError, output: CommandOutput, text?: string): void {
  process.exitCode = error.exitCode;
  if (output.jsonEnabled()) output.logJson({ error: error.toJSON() });
  else for (const line of explainError(error, text)) output.logToStderr(line);
}
