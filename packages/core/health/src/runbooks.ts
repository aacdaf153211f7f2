import type { IncidentCode } from '@holdfast/protocol';
import type { ProblemCode } from './problem.ts';

/** Where the packages install the manual. */
const MANUAL_DIRECTORY = '/usr/share/doc/holdfast';

/** The page of the manual that says what to do about a warning, a problem or an incident. */
export const RUNBOOKS: Readonly<Partial<Record<ProblemCode | IncidentCode, string>>> = {
  RESOURCE_DOWN: 'runbooks/service-does-not-start.md',
  RESOURCE_DEGRADED: 'runbooks/service-does-not-start.md',
  NODE_LOST: 'runbooks/node-cannot-be-fenced.md',
  FENCING_FAILED: 'runbooks/node-cannot-be-fenced.md',
  FENCING_UNCONFIRMED: 'runbooks/node-cannot-be-fenced.md',
  NO_QUORUM: 'runbooks/no-quorum.md',
  NO_LEADER: 'runbooks/no-quorum.md',
  COMMITS_STALLED: 'runbooks/dead-disk.md',
  DISK_STALLED: 'runbooks/dead-disk.md',
  DISK_FULL: 'runbooks/dead-disk.md',
  STORE_OUTDATED: 'runbooks/dead-disk.md',
  ADDRESS_OUTDATED: 'runbooks/renumber-host.md',
  CLUSTER_OUTAGE: 'runbooks/site-power-failure.md',
  NODE_DOWN: 'troubleshooting.md#a-node-is-down',
  QUORUM_AT_RISK: 'troubleshooting.md#a-node-is-down',
  POWER_ON_FAILED: 'troubleshooting.md#a-node-is-down',
  DAEMON_EXITED: 'troubleshooting.md#the-daemon-does-not-start',
  REPEATED_RESETS: 'troubleshooting.md#a-node-keeps-being-fenced',
  AGENT_BROKEN: 'troubleshooting.md#an-agent-cannot-run',
  STOP_FENCING_USED: 'troubleshooting.md#a-stop-failed',
};

/** Returns the path of a code's runbook on a node, or null if it has none. */
export function runbookOf(code: ProblemCode | IncidentCode): string | null {
  const page = RUNBOOKS[code];
  return page === undefined ? null : `${MANUAL_DIRECTORY}/${page}`;
}
