import {
  type ChangeOperation,
  type Configuration,
  type ConfigurationChange,
  diffConfigurations,
  type EntityKey,
  entityKey,
  HoldfastError,
  type RevisionedConfiguration,
} from '@holdfast/model';

/** The cluster or file to which `commitEdit` writes. */
export interface EditTarget {
  /** Returns the configuration to edit. Attempts are numbered from 1. */
  read(attempt: number): RevisionedConfiguration | Promise<RevisionedConfiguration>;
  /** Commits a change that is not empty. @throws HoldfastError CONFIG_CONFLICT if an object has a newer revision */
  commit(change: ConfigurationChange, before: Configuration, after: Configuration): Promise<unknown>;
  /** Decides whether to retry after `commit` has thrown. @default retry after a conflict, for up to five attempts */
  readonly shouldRetry?: ((error: unknown) => boolean | Promise<boolean>) | undefined;
}

const MAX_ATTEMPTS = 5;

/**
 * Reads the configuration, edits it and commits the difference as one transaction. Each operation carries the revision
 * that was read, so a concurrent change is never overwritten: `edit` runs again on the newer configuration instead.
 * @returns the committed change, which is empty if the edit changed nothing
 */
export async function commitEdit(
  target: EditTarget,
  edit: (before: Configuration) => Configuration | Promise<Configuration>,
): Promise<ConfigurationChange> {
  for (let attempt = 1; ; attempt++) {
    const { configuration: before, revisions } = await target.read(attempt);
    const after = await edit(before);
    const change = diffConfigurations(before, after, (key) => revisions.get(key) ?? 0);
    try {
      if (change.operations.length > 0) await target.commit(change, before, after);
      return change;
    } catch (error) {
      const isConflict = error instanceof HoldfastError && error.code === 'CONFIG_CONFLICT';
      if (!(await (target.shouldRetry?.(error) ?? (isConflict && attempt < MAX_ATTEMPTS)))) throw error;
    }
  }
}

/** Returns whether every object that the change touches is the same in `present` as in `after`, the change's result. */
export function containsChange(
  present: Configuration,
  change: ConfigurationChange,
  after: Configuration,
): boolean {
  const touched = new Set(change.operations.map(keyOf));
  return !diffConfigurations(present, after).operations.some((each) => touched.has(keyOf(each)));
}

function keyOf(operation: ChangeOperation): EntityKey {
  return operation.kind === 'put' ? entityKey(operation.entity) : `${operation.entityKind}/${operation.id}`;
}
