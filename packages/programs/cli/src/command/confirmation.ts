import { createInterface } from 'node:readline/promises';
import type { CommitOptions } from '@holdfast/admin';
import { listed } from '@holdfast/health';
import { HoldfastError } from '@holdfast/model';
import type { PreviewStep } from '@holdfast/what-if';

export interface ConsentOptions {
  /** Whether `--ask` was given, which requires confirmation even without a terminal. */
  readonly ask: boolean;
  readonly yes: boolean;
  /** Returns true for steps that are the command's purpose and need no interactive confirmation. @default none */
  readonly isIntended?: (step: PreviewStep) => boolean;
  /** Prompts the user. @default `confirm` */
  readonly confirm?: (question: string) => Promise<boolean>;
}

/** Returns true if standard input and output are both terminals, so that the user can be prompted. */
export function isTerminal(): boolean {
  return process.stdin.isTTY === true && process.stdout.isTTY === true;
}

/** Prompts for confirmation at the terminal. Only `y` and `yes` confirm. */
export async function confirm(question: string): Promise<boolean> {
  const lines = createInterface({ input: process.stdin, output: process.stdout });
  try {
    return /^y(es)?$/i.test((await lines.question(`${question} (y/n) `)).trim());
  } catch (error) {
    // Ctrl-C and Ctrl-D abort the question.
    if ((error as Error).name === 'AbortError') return false;
    throw error;
  } finally {
    lines.close();
  }
}

/**
 * Returns a callback that requires confirmation before a change stops a resource or fences a node. It prompts at a
 * terminal; scripts opt in with `--ask` and confirm with `--yes`. Returns undefined if no confirmation is needed, so
 * that no preview has to be computed.
 */
export function consentFor({
  ask,
  yes,
  isIntended = () => false,
  confirm: prompt = confirm,
}: ConsentOptions): CommitOptions['consent'] {
  if (yes || (!ask && !isTerminal())) return undefined;
  return async (plan, unreported = []) => {
    if (plan === undefined && !ask && unreported.length === 0) return;
    const hurts = plan?.steps.filter((step) => step.hurts && (ask || !isIntended(step))) ?? [];
    if (plan !== undefined && hurts.length === 0) return;
    const { previewLines: planLines } = await import('@holdfast/what-if');
    // If a node will be fenced, show all steps, including those that only move its services.
    const isFencing = hurts.some(({ kind }) => kind === 'fence');
    const lines = plan ? planLines({ steps: hurts }) : [unpredictable(unreported)];
    const shown = plan && isFencing ? planLines(plan) : lines;
    if (!isTerminal() || !(await prompt(`${shown.join('\n')}\nContinue?`)))
      throw new HoldfastError('NOT_CONFIRMED', { problem: lines.join('; ') });
  };
}

/** Says that a change has no preview, and whose missing reports are the cause. */
export function unpredictable(unreported: readonly string[]): string {
  const cause = unreported.length > 0 ? ` without a report from ${listed(unreported)}` : '';
  return `the effects of this change cannot be predicted${cause}`;
}

/** Returns the options that decide on deleting running resources, the last fence device or the last alert. */
export function deletionConsent(
  isGiven: boolean,
  prompt = confirm,
): Pick<CommitOptions, 'allowDeletion' | 'confirmDeletion'> {
  if (isGiven || !isTerminal()) return { allowDeletion: isGiven };
  return {
    confirmDeletion: async (harm, plan) => {
      const { previewLines } = await import('@holdfast/what-if');
      const problem = `it deletes ${harm}`;
      const lines = [...(plan ? previewLines(plan) : []), `The change deletes ${harm}.`];
      if (!(await prompt(`${lines.join('\n')}\nContinue?`)))
        throw new HoldfastError('NOT_CONFIRMED', { problem });
    },
  };
}
