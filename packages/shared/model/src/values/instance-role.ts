import { OCF, stateOfExitCode, withoutDegradation } from './ocf-code.ts';
import { OP_STATUS } from './operation-status.ts';

/** What operations have shown of an instance. `unpromoted` includes a running resource that has no roles. */
export type InstanceRole = 'unknown' | 'stopped' | 'unpromoted' | 'promoted';

/** An operation with its result, or with the status `pending`. */
interface Outcome {
  readonly operation: string;
  readonly opStatus: number;
  readonly rcCode: number;
}

/**
 * Returns the role of an instance after an operation. An operation that is not listed, such as a reload or a
 * notification, shows nothing and changes nothing, whatever its exit code.
 */
export function roleAfter(before: InstanceRole, { operation, opStatus, rcCode }: Outcome): InstanceRole {
  const isDone = opStatus === OP_STATUS.done;
  const hasSucceeded = isDone && withoutDegradation(rcCode) === OCF.ok;
  switch (operation) {
    case 'start':
    case 'migrate_from':
      return hasSucceeded ? 'unpromoted' : 'unknown';
    case 'stop':
      // A degraded service still works, so only a plain success shows that it is gone.
      return isDone && rcCode === OCF.ok ? 'stopped' : 'unknown';
    case 'migrate_to':
      return 'unknown';
    case 'promote':
      // Even a promotion that has failed may have taken effect.
      return 'promoted';
    case 'demote':
      return hasSucceeded ? 'unpromoted' : before;
    case 'monitor': {
      const found = isDone ? stateOfExitCode(rcCode) : undefined;
      if (found === undefined) return before;
      if (!found.active) return 'stopped';
      return found.promoted ? 'promoted' : 'unpromoted';
    }
    default:
      return before;
  }
}

/** Returns the role that one record shows by itself. */
export function roleShownBy(record: Outcome | undefined): InstanceRole {
  return record ? roleAfter('unknown', record) : 'unknown';
}

/** Returns the operation as which the CIB records a successful reload: the one that leads to the present role. */
export function recordedReload(role: InstanceRole): 'start' | 'promote' {
  return role === 'promoted' ? 'promote' : 'start';
}
