import type { ReadinessFinding } from '@holdfast/protocol';

/** The result of one check of a resource. Undefined means that it has found nothing wrong. */
export type CheckResult = Omit<ReadinessFinding, 'resource'> | undefined;

export const SUPPLIED_LATER = 'it needs files that appear only when it is started';

export function unready(reason: string): CheckResult {
  return { state: 'unready', reason };
}

export function unchecked(reason: string): CheckResult {
  return { state: 'unchecked', reason };
}

/** Returns the result that matters most. */
export function worstOf(results: readonly CheckResult[]): CheckResult {
  const having = (state: ReadinessFinding['state']) => results.find((each) => each?.state === state);
  return having('unready') ?? having('ahead') ?? having('unchecked');
}

/** Returns what tells a result from another. Programs print times and process IDs, which do not. */
export function essenceOf(result: CheckResult): string {
  return `${result?.state} ${result?.reason.replace(/\d+/g, '')}`;
}
