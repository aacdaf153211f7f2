import { quoteForShell } from '@holdfast/text';
import type { Outcome } from '../import-result.ts';
import { BlockReader } from './block-reader.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import { hasOpenQuote, type KeepalivedStatement, tokenizeLine } from './parse-keepalived.ts';

/** The settings of `global_defs` that apply to all scripts of a host. */
export interface ScriptDefaults {
  /** `USER` or `USER:GROUP`. */
  readonly user: string | undefined;
  readonly secure: 'true' | 'false';
}

/** The import outcome of a command for which `commandWords` returns undefined. */
export const INVALID_COMMAND: Outcome = [
  'dropped',
  'the command is empty, or has an unmatched quote or a line break: put it in a script file',
];

/** Reads `script_user` and `enable_script_security`. */
export function readScriptDefaults(
  all: readonly KeepalivedStatement[],
  report: ReportOutcome,
): ScriptDefaults {
  const globals = new BlockReader(new BlockReader(all, report).entries('global_defs'), report);
  const user = globals.take('script_user', ['kept', 'the default user of the scripts on this node']);
  const secure = globals.take('enable_script_security', ['kept', 'converted to the parameter "secure"']);
  // With that setting, keepalived runs no script rather than fall back to root.
  return { user: userOf(user) ?? (secure && 'keepalived_script'), secure: secure ? 'true' : 'false' };
}

/** Converts the arguments `USER [GROUP]` to the value of a user parameter. */
export function userOf(args: readonly string[] = []): string | undefined {
  return args.slice(0, 2).join(':') || undefined;
}

/** Splits the first argument of a statement into a program and its arguments. keepalived uses no shell for that. */
export function commandWords({ words: [, text = ''] }: KeepalivedStatement): string[] | undefined {
  const words = tokenizeLine(text);
  const isValid = words.length > 0 && !hasOpenQuote(text) && !words.some((word) => /[\0\n\r]/.test(word));
  return isValid ? words : undefined;
}

/** Quotes a command for the agents. keepalived leaves only a leading redirection (`</dev/tcp/HOST/PORT`) to a shell. */
export function commandLine(words: readonly string[]): string {
  return words.map((word, at) => (at === 0 && /^[<>]/.test(word) ? word : quoteForShell(word))).join(' ');
}
