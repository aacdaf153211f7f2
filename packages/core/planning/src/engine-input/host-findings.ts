import { provesStopped, type ReportedState } from '@holdfast/cluster-state';
import {
  FENCE_SBD,
  type ResourceHistory,
  resourceIdOf,
  SBD_ATTRIBUTE,
  SBD_RECORD_LEVEL,
} from '@holdfast/model';
import { findingsFromText, UNREADY_ATTRIBUTE } from '@holdfast/protocol';
import { failedStarts } from '../restart-rule.ts';
import type { ClusterViewOptions } from './cluster-view.ts';
import type { NodeRestriction } from './node-restrictions.ts';

type Sources = Pick<ClusterViewOptions, 'state' | 'facts' | 'reports'>;

/** Returns what the nodes have found in their checks of the resources that they may have to start. */
export function readinessRestrictions(sources: Sources): NodeRestriction[] {
  return [...currentReports(sources)].flatMap(([node, { attributes }]) =>
    findingsFromText(attributes[UNREADY_ATTRIBUTE]).map(({ resource, state, reason }): NodeRestriction => {
      if (state === 'upgrading') return { node, kind: 'ban', resource, reason: 'upgrading' };
      return {
        node,
        kind: 'unready',
        resource,
        obstacle: reason,
        ...(state !== 'unready' && { isAhead: true }),
      };
    }),
  );
}

/** Returns the primitives whose starts have lately failed. A forecast looks beyond that. */
export function unprovenResources(sources: ClusterViewOptions): NodeRestriction[] {
  if (!sources.delaysRestarts) return [];
  return [...currentReports(sources)].flatMap(([node, { attributes }]) =>
    failedStarts(attributes, sources.wallMs).map(
      (instance) => ({ node, kind: 'unproven', resource: resourceIdOf(instance) }) as const,
    ),
  );
}

/** Keeps resources off the nodes that a poison pill would not reset, because they could not fail over from there. */
export function sbdRestrictions(sources: Sources): NodeRestriction[] {
  const { state, facts } = sources;
  const all = [...facts.primitives];
  const isUsed = ([id, { primitive }]: (typeof all)[number]) =>
    primitive.type === FENCE_SBD && facts.resolved.meta(id).get('target-role')?.toLowerCase() !== 'stopped';
  if (state.featureLevel < SBD_RECORD_LEVEL || !all.some(isUsed)) return [];
  const obstacle = 'it has not reported a working sbd';
  return [...currentReports(sources)].flatMap(([node, { attributes }]) =>
    (attributes[SBD_ATTRIBUTE] ?? 'false') !== 'false' || state.members.get(node)?.witness
      ? []
      : all.flatMap(([resource, { primitive }]) =>
          primitive.class === 'stonith'
            ? []
            : ({ node, kind: 'unready', resource, obstacle, isUnfenceable: true } as const),
        ),
  );
}

/**
 * Returns the instances of exclusive units that only a probe has found, while the cluster runs the unit elsewhere.
 * A deployment or a boot starts those by accident, so they are no reason to interrupt the service.
 */
export function strayUnits(sources: Sources): NodeRestriction[] {
  const { state, facts } = sources;
  const reports = currentReports(sources);
  return [...state.owners].flatMap(([resource, owners]) => {
    const { primitive, exclusive, prefersAvailability } = facts.primitives.get(resource) ?? {};
    if (!exclusive || prefersAvailability || !/^(systemd|service)$/.test(primitive?.class ?? '')) return [];
    const found = [...reports].flatMap(([node, { histories }]) =>
      wasOnlyFound(histories.get(resource)) ? node : [],
    );
    // A holder that reports the unit as stopped is about to be released.
    const owner = owners.find(({ node }) => {
      const history = reports.get(node)?.histories.get(resource);
      return !found.includes(node) && !(history && provesStopped(history));
    })?.node;
    return owner === undefined
      ? []
      : found.map((node) => ({ node, kind: 'stray', resource, owner }) as const);
  });
}

/** Whether an instance may be active, although the cluster has neither started nor monitored it. */
function wasOnlyFound(history: ResourceHistory | undefined): boolean {
  if (history === undefined || history.operations.length === 0 || provesStopped(history)) return false;
  return history.operations.every(
    ({ operation, intervalMs }) => operation === 'stop' || (operation === 'monitor' && intervalMs === 0),
  );
}

function currentReports({ state, reports }: Sources): Map<string, ReportedState> {
  return new Map(
    [...state.members.values()].flatMap(({ name, status, incarnation }) => {
      const entry = status === 'admitted' && reports.current(name, incarnation);
      return entry ? [[name, entry] as const] : [];
    }),
  );
}
