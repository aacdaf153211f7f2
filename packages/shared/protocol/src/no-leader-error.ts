import { type ErrorDetails, HoldfastError } from '@holdfast/model';
import type { StatusReport } from './status-report.ts';
import { nextStepOf, type StatusWarning, warningsOf } from './status-warning.ts';

const CAUSES: readonly StatusWarning['code'][] = [
  'NO_QUORUM',
  'NO_LEADER',
  'FENCING_UNCONFIRMED',
  'CLUSTER_STOPPING',
];

/** Returns the warnings that say why the responding node has no leader. */
export function leaderlessCauses(status: StatusReport): StatusWarning[] {
  return warningsOf(status).filter(({ code }) => CAUSES.includes(code));
}

/**
 * Returns a NO_LEADER error with the cause and the remedy that the status has, because trying again does not help
 * after a lasting loss of quorum. The code stays the same for scripts.
 */
export function noLeaderError(status: StatusReport, details: ErrorDetails = {}): HoldfastError {
  const causes = leaderlessCauses(status);
  if (causes.length === 0) return new HoldfastError('NO_LEADER', details);
  const diagnosis = causes.map(({ text, fact = text }) => fact).join(' ');
  const remedies = causes.map(nextStepOf).filter(Boolean);
  const hint = remedies.join(' ') || 'check holdfast status';
  return new HoldfastError('NO_LEADER', { ...details, diagnosis, hint });
}
