import { resourceIdOf } from '@holdfast/model';
import type { Incident, IncidentCode } from '@holdfast/protocol';
import type { Problem, ProblemCode } from '../problem.ts';

/** The incidents that report a problem with another code. */
const REPORTED_BY: Readonly<Partial<Record<ProblemCode, readonly IncidentCode[]>>> = {
  NO_LEADER: ['NO_QUORUM'],
  QUORUM_AT_RISK: ['NO_REDUNDANCY'],
  NODE_LOST: ['FENCING_FAILED'],
  ALL_RESOURCES_STOPPED: ['ALL_RESOURCES_STOPPED', 'RESOURCE_DOWN'],
  RESOURCE_DOWN: ['RESOURCE_DOWN', 'FENCING_FAILED'],
  RESOURCE_FAILED_EARLIER: ['RESOURCE_DOWN', 'RESOURCE_DEGRADED'],
  CLUSTER_MAINTENANCE: ['MAINTENANCE_LEFT_ON'],
  NODE_MAINTENANCE: ['MAINTENANCE_LEFT_ON'],
  RESOURCE_MAINTENANCE: ['MAINTENANCE_LEFT_ON'],
};

/** Returns whether an incident reports all of a problem. If in doubt it does not, so that no problem is hidden. */
export function isCoveredBy({ code, subjects, warning }: Problem, incident: Incident): boolean {
  const codes: readonly string[] = REPORTED_BY[code] ?? [code];
  if (!codes.includes(incident.code)) return false;
  if (incident.code === 'NO_QUORUM' || incident.code === 'NO_REDUNDANCY') return true;
  const names = new Set([...incident.nodes, ...incident.resources]);
  const about = warning ? [...warning.nodes, ...warning.resources] : subjects;
  return about.every((name) => names.has(name) || names.has(resourceIdOf(name)));
}
