import {
  hasFailed,
  OCF,
  OP_STATUS,
  type OperationRecord,
  type ResourceHistory,
  roleShownBy,
  stateOfExitCode,
} from '@holdfast/model';

/** Suffix of the id of the record that holds the source's probe after a failed `migrate_to`. */
export const MIGRATION_CHECK = '_migrate_check_0';

export function isFailedMigration({ operation, opStatus, rcCode }: OperationRecord): boolean {
  if (opStatus === OP_STATUS.pending || opStatus === OP_STATUS.cancelled) return false;
  return operation.startsWith('migrate_') && hasFailed(opStatus, rcCode, OCF.ok);
}

/** Returns the source's probe after a failed `migrate_to`, if it showed the instance as running or as stopped. */
export function migrationCheckOf(history: ResourceHistory | undefined): OperationRecord | undefined {
  return history?.operations.find(({ id }) => id.endsWith(MIGRATION_CHECK));
}

/**
 * Returns true if the newest record proves that the resource is stopped: a successful stop, or a monitor that found it
 * not running. A pending operation proves nothing, and neither does a missing agent.
 */
export function provesStopped(history: ResourceHistory): boolean {
  return roleShownBy(newestRecord(history)) === 'stopped';
}

/** Returns true if the newest record is a probe that found the agent or one of its dependencies missing. */
export function isNotInstalled(history: ResourceHistory): boolean {
  const newest = newestRecord(history);
  return newest?.operation === 'monitor' && newest.intervalMs === 0 && newest.rcCode === OCF.notInstalled;
}

/** Returns true for the record of an operation whose agent could not run. */
export function isBrokenAgentRecord(record: OperationRecord | undefined): boolean {
  return record?.opStatus === OP_STATUS.invalid;
}

/** Returns true if the newest record is a failed probe, which shows the resource neither active nor stopped. */
export function isFailedProbe(history: ResourceHistory): boolean {
  const newest = newestRecord(history);
  if (newest?.operation !== 'monitor' || newest.intervalMs > 0) return false;
  return newest.opStatus !== OP_STATUS.done || stateOfExitCode(newest.rcCode) === undefined;
}

/** Returns true if the newest record shows the instance as promoted, or is an attempt to promote it. */
export function isKnownPromoted(history: ResourceHistory): boolean {
  return roleShownBy(newestRecord(history)) === 'promoted';
}

/** Returns true if the newest record proves that the instance is stopped or unpromoted. */
export function provesNotPromoted(history: ResourceHistory): boolean {
  const role = roleShownBy(newestRecord(history));
  return role === 'stopped' || role === 'unpromoted';
}

/** Returns the record that determines the current state: a pending one, or else the newest that was not cancelled. */
export function newestRecord(history: ResourceHistory): OperationRecord | undefined {
  let newest: OperationRecord | undefined;
  for (const record of history.operations) {
    if (record.operation === 'notify') continue;
    if (record.opStatus === OP_STATUS.pending) return record;
    if (record.opStatus === OP_STATUS.cancelled) continue;
    if (!newest || record.callId >= newest.callId) newest = record;
  }
  return newest;
}

/** Returns the history as if the probe had found the resource not running. */
export function asStopped({ triedWith: _, ...history }: ResourceHistory): ResourceHistory {
  const newest = newestRecord(history);
  if (newest === undefined) return history;
  const { exitReason: _reason, ...probe } = newest;
  const [opStatus, rcCode] = [OP_STATUS.done, OCF.notRunning];
  const transitionMagic = `${opStatus}:${rcCode};${probe.transitionKey}`;
  return {
    ...history,
    operations: [{ ...probe, id: `${history.id}_last_0`, opStatus, rcCode, transitionMagic }],
  };
}
