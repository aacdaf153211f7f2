import type { Incident, IncidentCode } from '@holdfast/protocol';
import type { Problem } from '../problem.ts';

/**
 * How long a condition must hold before it opens an incident. `outage`, `warning` and `maintenance` stand for the
 * cluster options. `recovery` is a multiple of `outage`, for what the cluster is about to repair. A condition with
 * `never` opens no incident, because another one explains it, but it keeps an incident open.
 */
export type Wait = 'none' | 'outage' | 'recovery' | 'warning' | 'maintenance' | 'never';

/** A fact in a status report that can open an incident. */
export interface Condition {
  /** Identifies the fact across status reports. */
  readonly key: string;
  readonly code: IncidentCode;
  readonly severity: Incident['severity'];
  readonly wait: Wait;
  /** What `holdfast status` prints about it, the most informative first. */
  readonly problems: readonly Problem[];
  readonly nodes: readonly string[];
  readonly resources: readonly string[];
  /** When the fact became true, in epoch milliseconds, if the status says so. */
  readonly sinceMs?: number | undefined;
  /** Conditions of the same family, such as the members of a group, share an incident. */
  readonly family?: string | undefined;
  /** Set if the resource waits for an action on another one. It then shares the newest incident with its code. */
  readonly isWaiting?: boolean;
  /** Set if the resource is down without a failure of its own. It then shares an incident that began after it. */
  readonly isBystander?: boolean;
  /** Set if the status does not show whether the condition holds. It then stays as it was. */
  readonly isUnknown?: boolean;
}
