import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { agentChanged } from '../steps/agent-changed.ts';
import { adjustScore } from '../steps/locations.ts';
import { DESCRIBED_SOURCE, keepInPlace, leaveUnplaced } from '../steps/obstacles.ts';
import type { Dependencies } from './dependencies.ts';
import { followFixedPartners } from './fixed-partners.ts';
import { findImmovable, type Stay } from './immovable.ts';
import { dependentsOfEvicted } from './lost-tickets.ts';
import { type Service, workingNode } from './services.ts';
import { describeHindrance, findUnstartable } from './unstartable.ts';

/** Returns whether an active instance cannot be acted on, or an instance may not start. */
export function hasObstacles({ allResources }: ClusterState): boolean {
  return allResources.some(
    ({ obstacle, startHold, promoteHold, isLost }) =>
      (obstacle ?? startHold ?? promoteHold) !== undefined || isLost,
  );
}

/**
 * Tells the assignment what follows from the obstacles. An instance that cannot start gets no node, so that nothing
 * makes room for it. An instance that must stay is pinned, and the other resources are placed around it.
 */
export function applyObstacles(state: ClusterState, dependencies: Dependencies): void {
  const unstartable = findUnstartable(state, dependencies);
  const { staying, anchored, jammed } = findImmovable(state, dependencies, unstartable);
  for (const [service, hindrance] of unstartable) {
    const { instance, isRole } = service;
    const hasNoNodeYet = instance.startHold !== undefined && instance.runningOn.length === 0;
    if (!isRole && !hasNoNodeYet && workingNode(service) === undefined)
      leaveUnplaced(state, instance, describeHindrance(service, hindrance));
  }
  for (const [instance, reason] of dependentsOfEvicted(dependencies)) leaveUnplaced(state, instance, reason);
  for (const [service, stay] of staying) pin(service, stay);
  for (const [{ instance }, reason] of anchored) if (instance.failed) instance.neededBy ??= reason;
  for (const service of jammed) keepUnrecoverable(service);
  if (jammed.size > 0) avoidJammedInstances(dependencies, jammed);
  followFixedPartners(state);
}

/** A clone counts as running if any instance does, so the orderings would let a dependent start beside a jammed one. */
function avoidJammedInstances(dependencies: Dependencies, jammed: ReadonlySet<Service>): void {
  for (const service of dependencies.services.filter(({ isRole }) => !isRole))
    for (const { dependent, provider, kind, needsPromoted } of dependencies.of(service)) {
      const isLocal = kind === 'colocation' || (kind === 'order' && dependent.interleave);
      if (!isLocal || !provider.isCollective) continue;
      const source = `${DESCRIBED_SOURCE}the instance of ${provider.id} on the node cannot be recovered`;
      const instances = dependencies.servicesOf(provider, needsPromoted).filter((each) => jammed.has(each));
      for (const node of new Set(instances.flatMap(({ instance }) => instance.runningOn)))
        if (workingNode(service) !== node) adjustScore(service.instance, node, -INFINITY_SCORE, source);
    }
}

function pin(service: Service, { reason, isUnderPressure }: Stay): void {
  const { instance, isRole } = service;
  const node = workingNode(service) as NodeInstance;
  instance.pin = { node, reason, ...instance.pin, holdsRole: isRole || instance.pin?.holdsRole === true };
  // A pin resists moves and restarts. These stops bring further actions with them, so the instance is left alone.
  if (!isUnderPressure && !hasChangedAgent(instance, node)) return;
  keepInPlace(instance, reason);
  instance.isKept = true;
}

/**
 * Leaves a failed instance alone if a broken agent blocks its stop. Its recovery could only harm others: in a group,
 * the members beyond the broken one, and in a clone, the dependents that restart with any of its instances.
 */
function keepUnrecoverable({ instance }: Service): void {
  const { neededBy: reason, runningOn, role, managed, parent } = instance;
  const node = runningOn.find(({ online, unclean }) => online && !unclean);
  // A failed primary can still be demoted, so that another instance takes its role.
  if (reason === undefined || node === undefined || role === Role.promoted || !managed) return;
  if (!instance.top().isClone && !parent?.children.some(({ hasBrokenAgent }) => hasBrokenAgent)) return;
  instance.pin = { node, reason, holdsRole: false };
  keepInPlace(instance, reason);
  instance.isKept = true;
}

function hasChangedAgent(instance: ResourceInstance, { status }: NodeInstance): boolean {
  const history = status?.resources.find(({ id }) => id === instance.historyId || id === instance.id);
  return history !== undefined && agentChanged(instance, history);
}
