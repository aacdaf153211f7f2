import type { ReadinessFinding } from '@holdfast/protocol';

/** The result of one check of a resource. Undefined means that it has found nothing wrong. */
export type CheckResult = Omit<ReadinessFinding, 'resource'> | undefined;

/** The file systems that are not on this host now, but would be before a resource starts here. */
export interface AbsentStorage {
  readonly directories: readonly string[];
  /** Whether any storage is absent, also if its mount point is not known. */
  readonly isAny: boolean;
  /** Whether a mount point is not known, so that any missing file may be on it. */
  readonly isAnywhere: boolean;
}

export const ON_MOVING_STORAGE = 'it needs files that appear only when it is started';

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
