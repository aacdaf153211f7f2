/** Exit codes of resource agents (OCF resource agent API 1.1, "exit status codes"), and 193 for "no result yet". */
export const OCF = {
  ok: 0,
  error: 1,
  invalidParameter: 2,
  unimplemented: 3,
  insufficientPrivileges: 4,
  notInstalled: 5,
  notConfigured: 6,
  notRunning: 7,
  promoted: 8,
  failedPromoted: 9,
  degraded: 190,
  degradedPromoted: 191,
  unknown: 193,
} as const;

const TEXTS: ReadonlyMap<number, string> = new Map([
  [OCF.ok, 'ok'],
  [OCF.error, 'error'],
  [OCF.invalidParameter, 'invalid parameter'],
  [OCF.unimplemented, 'unimplemented feature'],
  [OCF.insufficientPrivileges, 'insufficient privileges'],
  [OCF.notInstalled, 'not installed'],
  [OCF.notConfigured, 'not configured'],
  [OCF.notRunning, 'not running'],
  [OCF.promoted, 'promoted'],
  [OCF.failedPromoted, 'promoted (failed)'],
  [OCF.degraded, 'degraded'],
  [OCF.degradedPromoted, 'promoted (degraded)'],
]);

/** Returns a short description of an exit code, or undefined if the standard does not define it. */
export function ocfCodeText(code: number): string | undefined {
  return TEXTS.get(code);
}

/** Like `ocfCodeText`, but for an unexpected result, where "ok" would be misleading. */
export function unexpectedCodeText(code: number, expected: number): string | undefined {
  if (code === OCF.ok && expected === OCF.promoted) return 'not promoted';
  return code === OCF.ok && expected === OCF.notRunning ? 'running' : ocfCodeText(code);
}

/** The state of a resource according to the exit code of a monitor. */
export interface MonitoredState {
  readonly active: boolean;
  readonly promoted: boolean;
  /** Health of an active resource: `degraded` needs attention soon, `failed` needs it now. */
  readonly condition: 'well' | 'degraded' | 'failed';
}

const STATE_BY_EXIT_CODE: ReadonlyMap<number, MonitoredState> = new Map([
  [OCF.ok, { active: true, promoted: false, condition: 'well' }],
  [OCF.notRunning, { active: false, promoted: false, condition: 'well' }],
  [OCF.promoted, { active: true, promoted: true, condition: 'well' }],
  [OCF.failedPromoted, { active: true, promoted: true, condition: 'failed' }],
  [OCF.degraded, { active: true, promoted: false, condition: 'degraded' }],
  [OCF.degradedPromoted, { active: true, promoted: true, condition: 'degraded' }],
]);

/** Maps a degraded exit code to its healthy equivalent, because a degraded resource still works (agent API 1.1). */
export function withoutDegradation(code: number): number {
  if (code === OCF.degraded) return OCF.ok;
  return code === OCF.degradedPromoted ? OCF.promoted : code;
}

/** Returns the resource state for a monitor's exit code, or undefined if the code does not determine one. */
export function stateOfExitCode(code: number): MonitoredState | undefined {
  return STATE_BY_EXIT_CODE.get(code);
}
