import type { HoldfastError } from '@holdfast/model';
import { escapeControlCharacters } from '@holdfast/text';
import { maskError } from './source-secrets.ts';

/**
 * Formats an error for the user: the message, the offending source line with a caret, the cause, and the suggested
 * action. `text` is the source that the error's position refers to.
 */
export function explainError(unmasked: HoldfastError, text?: string): string[] {
  const { error, quoted } = maskError(unmasked, text);
  const lines = [`error: ${error.message}`];
  if (quoted) {
    const { line, offset } = quoted;
    // Truncate a long line so that the caret stays visible.
    const from = Math.max(0, offset - 59);
    lines.push(`  ${line.slice(from, from + 100)}`, `  ${' '.repeat(offset - from)}^`);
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
  if (output.jsonEnabled()) output.logJson({ error: maskError(error, text).error.toJSON() });
  else for (const line of explainError(error, text)) output.logToStderr(line);
}
