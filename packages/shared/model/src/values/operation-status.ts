import { withoutDegradation } from './ocf-code.ts';

/** The execution status of an operation: `op-status` in the CIB. */
export const OP_STATUS = {
  pending: -1,
  done: 0,
  cancelled: 1,
  timeout: 2,
  notSupported: 3,
  error: 4,
  /** Retrying on this node cannot help. */
  hard: 5,
  /** Retrying on any node cannot help. */
  fatal: 6,
  notInstalled: 7,
  notConnected: 8,
  invalid: 9,
  noFenceDevice: 10,
  noSecrets: 11,
} as const;

const TEXTS: ReadonlyMap<number, string> = new Map([
  [OP_STATUS.pending, 'pending'],
  [OP_STATUS.done, 'complete'],
  [OP_STATUS.cancelled, 'Cancelled'],
  [OP_STATUS.timeout, 'Timed Out'],
  [OP_STATUS.notSupported, 'NOT SUPPORTED'],
  [OP_STATUS.error, 'Error'],
  [OP_STATUS.hard, 'Hard error'],
  [OP_STATUS.fatal, 'Fatal error'],
  [OP_STATUS.notInstalled, 'Not installed'],
  [OP_STATUS.notConnected, 'Internal communication failure'],
  [OP_STATUS.invalid, 'Cannot execute now'],
  [OP_STATUS.noFenceDevice, 'No fence device'],
  [OP_STATUS.noSecrets, 'CIB secrets unavailable'],
]);

/** Returns the status as `crm_mon` prints it, or undefined for an unknown number. */
export function operationStatusText(status: number): string | undefined {
  return TEXTS.get(status);
}

/** Returns whether an operation failed, with an error status or an unexpected exit code. */
export function hasFailed(status: number, exitCode: number, expected: number): boolean {
  if (status === OP_STATUS.pending || status === OP_STATUS.cancelled) return false;
  return status !== OP_STATUS.done || withoutDegradation(exitCode) !== expected;
}

/** The operations that may activate or promote an instance. They require the node's probes and a grant (rule 6). */
export const STARTING: ReadonlySet<string> = new Set(['start', 'promote', 'migrate_to', 'migrate_from']);
