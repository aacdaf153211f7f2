import { OCF, OP_STATUS, type OperationRecord, type ResourceHistory } from '@holdfast/model';
import { isFailedMigration, migrationCheckOf, newestRecord, provesStopped } from './history-records.ts';
import { readTransitionKey } from './transition-key.ts';

/**
 * The state of a live migration according to its source:
 * - `sending` and `sent`: `migrate_to` is running or has succeeded.
 * - `stayed` and `gone`: it has failed, and a probe then found the instance running or stopped there.
 * - `unknown`: it has not started, or it has failed and the probe gave no answer.
 */
export type MigrationProgress = 'sending' | 'sent' | 'stayed' | 'gone' | 'unknown';

/** Returns the record of the last `migrate_to` that no start or stop has followed. */
export function migrateToOf(history: ResourceHistory | undefined): OperationRecord | undefined {
  return history?.operations.find(({ id }) => id === `${history.id}_migrate_to_0`);
}

/** Returns how far the migration to `target` has come, given the source's history. */
export function progressOf(atSource: ResourceHistory | undefined, target: string): MigrationProgress {
  const step = migrateToOf(atSource);
  if (step && step.migrateTarget !== target) return 'unknown';
  const check = migrationCheckOf(atSource);
  if (check) return check.rcCode === OCF.ok ? 'stayed' : 'gone';
  if (step?.opStatus === OP_STATUS.pending) return 'sending';
  return step?.opStatus === OP_STATUS.done && step.rcCode === OCF.ok ? 'sent' : 'unknown';
}

/** Returns the source's history as if the failed migration had not been tried. The policy engine would stop it. */
export function withoutFailedMigration(history: ResourceHistory): ResourceHistory {
  const check = migrationCheckOf(history);
  const step = migrateToOf(history);
  const failure = step && isFailedMigration(step) ? step : undefined;
  return { ...history, operations: history.operations.filter((each) => each !== check && each !== failure) };
}

/**
 * Returns the history of the source of a completed migration without its pending stop and any earlier failure. With the
 * stop, the policy engine takes the instance for active on both nodes. The stop has also replaced the record of the
 * start that recovered from the failure. Either would make a new leader restart the instance on the target.
 */
export function asHandedOver(history: ResourceHistory): ResourceHistory {
  const step = migrateToOf(history);
  if (!step || progressOf(history, step.migrateTarget ?? '') !== 'sent') return history;
  const isMisleading = ({ id, operation, opStatus, callId }: OperationRecord) =>
    id.endsWith('_last_failure_0')
      ? callId < step.callId
      : operation === 'stop' && opStatus === OP_STATUS.pending;
  return { ...history, operations: history.operations.filter((each) => !isMisleading(each)) };
}

/** Returns true if the history ends with the probe after a failed `migrate_to`, and that found the instance gone. */
export function hasLeft(history: ResourceHistory | undefined): boolean {
  return (
    history !== undefined && migrationCheckOf(history)?.rcCode === OCF.notRunning && provesStopped(history)
  );
}

/** Returns true if the newest record is a probe that has finished, whatever it found. */
export function endsWithProbe(history: ResourceHistory): boolean {
  const newest = newestRecord(history);
  return newest?.operation === 'monitor' && newest.intervalMs === 0 && newest.opStatus !== OP_STATUS.pending;
}

/** Returns true if the target's history shows it stopped by an operation that was ordered before `migrate_to`. */
export function predatesMigration(history: ResourceHistory, atSource: ResourceHistory | undefined): boolean {
  const [own, step] = [newestRecord(history), migrateToOf(atSource)].map((record) =>
    readTransitionKey(record?.transitionKey ?? ''),
  );
  // Term 0 marks a stop on the node's own initiative, which may have happened at any time.
  if (!own || !step || own.term === 0 || !provesStopped(history)) return false;
  return own.term < step.term || (own.term === step.term && own.transition <= step.transition);
}

/** Returns the history without its times. The policy engine compares those of two nodes, whose clocks may differ. */
export function withoutTimes(history: ResourceHistory): ResourceHistory {
  return { ...history, operations: history.operations.map(({ lastRcChange: _, ...record }) => record) };
}
