import { INFINITY_SCORE } from '@holdfast/model';
import type { Dependencies } from '../orderings/dependencies.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { parseRole, Role } from '../state/role.ts';
import { adjustScore } from '../steps/locations.ts';
import { DESCRIBED_SOURCE, keepInPlace, leaveUnplaced } from '../steps/obstacles.ts';
import { dependentsOfEvicted, lacksTicket } from './lost-tickets.ts';
import { isBlockedFrom, requires, willBePromoted, willRun } from './outcome.ts';

/*
 * Finds where a plan would interrupt a healthy instance for something that an obstacle prevents (L13). An obstacle is
 * an active instance that cannot be acted on, or one that may not start. The engine then plans again:
 *
 * 1. An instance whose start an obstacle blocks gets no node, so that nothing makes room for it.
 * 2. A healthy instance stays as it is if an instance that cannot stop relies on it.
 * 3. A healthy instance stays as it is if it relies on an obstacle, and would not come back after its stop.
 * 4. A failed instance is recovered on its node, if it may be, when its move would strand such an instance.
 *
 * A stop goes ahead regardless if it is part of a recovery, of the loss of a ticket or of a shutdown.
 */

/** The changes for the next plan, as reasons by instance id. */
export interface FutileStops {
  readonly unplaced: ReadonlyMap<string, string>;
  readonly kept: ReadonlyMap<string, string>;
  readonly recoveredInPlace: ReadonlyMap<string, string>;
}

export function hasObstacles({ allResources }: ClusterState): boolean {
  return allResources.some((each) => isObstacle(each) || each.isLost);
}

/** Applies the findings of earlier plans. */
export function avoidFutileStops(
  state: ClusterState,
  { unplaced, kept, recoveredInPlace }: FutileStops,
): void {
  if (unplaced.size + kept.size + recoveredInPlace.size === 0) return;
  for (const instance of state.allResources) {
    const [hold, obstacle] = [unplaced.get(instance.id), kept.get(instance.id)];
    if (hold !== undefined) leaveUnplaced(state, instance, hold);
    const need = recoveredInPlace.get(instance.id);
    if (need !== undefined)
      for (const node of instance.runningOn)
        adjustScore(instance, node, INFINITY_SCORE, `${DESCRIBED_SOURCE}${need}`);
    if (obstacle === undefined) continue;
    keepInPlace(instance, obstacle);
    instance.isKept = true;
  }
}

function isObstacle({ obstacle, startHold, promoteHold }: ResourceInstance): boolean {
  return (obstacle ?? startHold ?? promoteHold) !== undefined;
}

/** @param earlier what earlier plans have found */
export function findFutileStops(
  state: ClusterState,
  dependencies: Dependencies,
  earlier: FutileStops,
): FutileStops {
  const instances = state.allResources.filter(({ isPrimitive }) => isPrimitive);
  const unplaced = new Map<string, string>();
  const kept = new Map<string, string>();
  const recoveredInPlace = new Map<string, string>();
  for (const instance of instances.filter((each) => !earlier.unplaced.has(each.id) && waitsInVain(each))) {
    const cause = [...dependencies.closureOf([instance])].find(({ startHold }) => startHold !== undefined);
    if (cause) unplaced.set(instance.id, describe(instance, cause));
  }
  for (const [id, reason] of dependentsOfEvicted(instances.filter(isHealthy), dependencies))
    if (!earlier.unplaced.has(id)) unplaced.set(id, reason);
  const interrupted = instances.filter(
    (each) => isHealthy(each) && (requires(each, 'stop') || requires(each, 'demote')),
  );
  if (unplaced.size > 0 || interrupted.length === 0) return { unplaced, kept, recoveredInPlace };
  const anchors = anchorsOf(instances, dependencies);
  for (const instance of interrupted) {
    const chain = [...dependencies.closureOf([instance])];
    const anchor = anchors.get(instance);
    // A recovery ends at a provider that cannot stop, so it gives no reason to stop what lies behind that.
    const barrier = chain
      .slice(1)
      .find((each) => anchors.has(each) && isHealthy(each) && isBlockedFrom(each, 'stop'));
    const cause = anchor ?? strandedBy(instance, chain, anchors, barrier);
    if (cause === undefined || mustStop(state, instance, chain, cause)) continue;
    if (!((anchor || !barrier) && chain.some(isRecovered)))
      kept.set(instance.id, anchor ? describeAnchor(anchor) : describe(instance, cause, barrier));
    else
      for (const { id } of chain.filter(isRecoveredElsewhere))
        if (!earlier.recoveredInPlace.has(id))
          recoveredInPlace.set(id, `${instance.configured.id} depends on it, and cannot follow`);
  }
  return { unplaced, kept, recoveredInPlace };
}

function isHealthy({ managed, failed, runningOn }: ResourceInstance): boolean {
  return (
    managed &&
    !failed &&
    runningOn.length === 1 &&
    runningOn.every(({ online, unclean }) => online && !unclean)
  );
}

/** Returns whether an instance that does not serve may not start, or has been given a node on which it cannot. */
function waitsInVain(instance: ResourceInstance): boolean {
  const { managed, assignedTo, startHold, runningOn } = instance;
  if (!managed || isHealthy(instance) || willRun(instance)) return false;
  // The other instances of a clone would take the node next.
  const isSpare =
    startHold !== undefined &&
    runningOn.length === 0 &&
    instance
      .top()
      .primitives()
      .some((each) => each.assignedTo && !willRun(each));
  return assignedTo !== undefined || isSpare;
}

/** Maps each instance on which one that cannot stop relies to that instance. */
function anchorsOf(
  instances: readonly ResourceInstance[],
  dependencies: Dependencies,
): ReadonlyMap<ResourceInstance, ResourceInstance> {
  const anchors = new Map(instances.flatMap((each) => (each.obstacle ? [[each, each] as const] : [])));
  for (const [instance, anchor] of anchors)
    for (const provider of dependencies.providersOf(instance))
      if (!anchors.has(provider)) anchors.set(provider, anchor);
  return anchors;
}

/** Returns the obstacle because of which an instance would not come back, unless the operator wants it stopped. */
function strandedBy(
  instance: ResourceInstance,
  chain: readonly ResourceInstance[],
  anchors: ReadonlyMap<ResourceInstance, ResourceInstance>,
  barrier: ResourceInstance | undefined,
): ResourceInstance | undefined {
  if (comesBack(instance) || chain.some((each) => isDisabled(each) && !anchors.has(each))) return undefined;
  // The hold of an active instance costs it no node, so it is not the cause if the instance has none.
  const isCause = (each: ResourceInstance) =>
    isObstacle(each) &&
    (instance.assignedTo !== undefined || each.obstacle !== undefined || !isHealthy(each));
  return chain.find(isCause) ?? (barrier && anchors.get(barrier));
}

/** Returns whether the service of an instance will be available again. In a clone, another instance may provide it. */
function comesBack(instance: ResourceInstance): boolean {
  if (isBlockedFrom(instance, 'stop')) return false;
  const { role, unique, assignedTo, configured, parent } = instance;
  const staysInPart =
    parent?.isGroup === true && parent.children.some(({ obstacle }) => obstacle !== undefined);
  if (role !== Role.promoted && (unique || staysInPart || assignedTo !== undefined)) return willRun(instance);
  const siblings = instance
    .top()
    .primitives()
    .filter((each) => each.configured === configured && !each.isLost);
  return siblings.some(role === Role.promoted ? willBePromoted : willRun);
}

function isDisabled({ meta, role, removed }: ResourceInstance): boolean {
  const wanted = parseRole(meta.get('target-role'));
  return removed || wanted === Role.stopped || (wanted === Role.unpromoted && role === Role.promoted);
}

function mustStop(
  state: ClusterState,
  { runningOn: [node] }: ResourceInstance,
  chain: readonly ResourceInstance[],
  cause: ResourceInstance,
): boolean {
  // A node cannot finish its shutdown while the obstacle is on it.
  const isShuttingDown = node?.shutdown === true && !(cause.obstacle && cause.runningOn.includes(node));
  return state.options.stopAllResources || isShuttingDown || chain.some(lacksTicket);
}

function isRecovered(instance: ResourceInstance): boolean {
  const { managed, failed, runningOn } = instance;
  return (
    managed &&
    (failed || runningOn.some(({ unclean }) => unclean) || (runningOn.length === 0 && willRun(instance)))
  );
}

function isRecoveredElsewhere(instance: ResourceInstance): boolean {
  const { failed, managed, runningOn, assignedTo } = instance;
  const isElsewhere = assignedTo !== undefined && !runningOn.includes(assignedTo);
  return failed && managed && runningOn.length === 1 && isElsewhere && !instance.top(true).isCollective;
}

/** Records why a failed instance cannot be stopped, if that is because of a dependent. */
export function explainBlockedRecoveries({ allResources }: ClusterState, dependencies: Dependencies): void {
  const stuck = allResources.filter((each) => each.failed && each.managed && isBlockedFrom(each, 'stop'));
  if (stuck.length === 0) return;
  const instances = allResources.filter(({ isPrimitive }) => isPrimitive);
  for (const [instance, anchor] of anchorsOf(instances, dependencies))
    if (stuck.includes(instance)) instance.recoveryObstacle = describeAnchor(anchor);
}

function describe(instance: ResourceInstance, cause: ResourceInstance, barrier?: ResourceInstance): string {
  if (barrier && cause.obstacle)
    return `it depends on ${barrier.configured.id}, and ${describeAnchor(cause)}`;
  const reason = cause.obstacle ?? cause.startHold ?? cause.promoteHold ?? '';
  return cause === instance ? reason : `it depends on ${cause.configured.id}: ${reason}`;
}

function describeAnchor({ configured, obstacle }: ResourceInstance): string {
  return `${configured.id} depends on it: ${obstacle}`;
}
