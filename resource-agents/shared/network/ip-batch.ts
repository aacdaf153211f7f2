import type { AgentContext } from '@holdfast/agent-sdk';

/** The first command of a batch that has failed. */
export interface IpFailure {
  readonly index: number;
  readonly code: number;
  readonly stderr: string;
}

interface BatchOptions {
  /** Options of `ip` itself, such as `-6`. */
  readonly flags?: readonly string[];
  /** Matches the error messages which mean that a command had nothing to do. */
  readonly isDone: RegExp;
}

/** Characters that `ip -batch` reads as separators, quotes, comments or continuations. */
const SPECIAL = /[\s"'#\\]/;

/**
 * Runs commands of `ip` in one process, because starting one for each would take seconds for hundreds of them. After a
 * failure, later commands may have taken effect too.
 */
export async function runIpBatch(
  context: AgentContext,
  commands: readonly (readonly string[])[],
  { flags = [], isDone }: BatchOptions,
): Promise<IpFailure | undefined> {
  if (commands.length > 1 && !commands.flat().some((word) => SPECIAL.test(word))) {
    const input = commands.map((words) => `${words.join(' ')}\n`).join('');
    const { code, stderr } = await context.run('ip', [...flags, '-force', '-batch', '-'], { input });
    if (code === 0) return undefined;
    // `ip` exits in the middle of a batch on some errors, and its last message then has no such line.
    const messages = stderr.split(/^Command failed -:\d+\n/m);
    if (
      code === 1 &&
      messages.pop() === '' &&
      messages.length > 0 &&
      messages.every((each) => isDone.test(each))
    )
      return undefined;
  }
  // Only separate runs tell reliably which command fails.
  for (const [index, words] of commands.entries()) {
    const { code, stderr } = await context.run('ip', [...flags, ...words]);
    if (code !== 0 && !isDone.test(stderr)) return { index, code, stderr: stderr.trim() };
  }
  return undefined;
}
