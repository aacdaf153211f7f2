import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { Dependencies, Need } from './dependencies.ts';
import { InevitableStops } from './inevitable-stops.ts';
import {
  fixpoint,
  isActive,
  isDisabled,
  isUnaccounted,
  mayRunOn,
  type Service,
  workingNode,
} from './services.ts';
import { describeHindrance, type Hindrance } from './unstartable.ts';

/*
 * Finds the working services that must stay as they are (L13), unless their stop is inevitable:
 *
 * 1. An instance that cannot be acted on, or that may be active on a lost node, relies on the service.
 * 2. The service could not start again.
 * 3. It must leave its node, but is colocated with a service that stays, and so has nowhere to go.
 * 4. It depends on a service that refuses a stop, and so would not come back.
 * 5. A service that stays for one of these reasons relies on it.
 */

export interface Stay {
  readonly reason: string;
  /** Whether it is known already that the plan would otherwise stop the service. */
  readonly isUnderPressure?: boolean;
  /** Whether colocations tie the service to an instance that cannot be acted on. */
  readonly followsObstacle?: boolean;
}

export interface Immovable {
  readonly staying: ReadonlyMap<Service, Stay>;
  /** The reasons of the first kind, also for services that do not work. */
  readonly anchored: ReadonlyMap<Service, string>;
  /** The active services on top of which nothing can start, because a recovery at or below them is stuck. */
  readonly jammed: ReadonlySet<Service>;
}

export function findImmovable(
  state: ClusterState,
  dependencies: Dependencies,
  unstartable: ReadonlyMap<Service, Hindrance>,
): Immovable {
  const anchored = anchoredByObstacles(dependencies);
  const working = dependencies.services.filter((each) => each.instance.managed && workingNode(each));
  const stops = new InevitableStops({ state, dependencies, unstartable, anchored }, working);
  const candidates = working.filter((each) => !stops.has(each));
  const staying = fixpoint<Stay>(candidates, (service, found) => {
    if (stops.isRefusedBy(service)) return { reason: anchored.get(service) ?? '', isUnderPressure: true };
    if (isCloneInstance(service) && !mayRunOn(service, workingNode(service) as NodeInstance))
      return undefined;
    const need = dependencies.needsOf(service).find(({ provider }) => found.has(provider));
    const refusal = need && found.get(need.provider);
    return refusal && { reason: describeNeed(need, refusal.reason), isUnderPressure: true };
  });
  const jammed = new Set([
    ...staying.keys(),
    ...dependencies.services.filter((each) => stops.blocksRecoveryOf(each)),
  ]);
  for (const service of candidates) {
    const need = dependencies.needsOf(service).find((each) => stops.isShielded(each));
    if (need && !staying.has(service) && mayRunOn(service, workingNode(service) as NodeInstance))
      staying.set(service, {
        reason: describeNeed(need, anchored.get(need.provider) ?? ''),
        isUnderPressure: true,
      });
  }
  const reasons = new Map(anchored);
  for (let size = -1; size < staying.size + reasons.size;) {
    size = staying.size + reasons.size;
    for (const service of candidates) {
      if (staying.has(service)) continue;
      const reason = reasons.get(service);
      const stay =
        asFollower(state, dependencies, service, staying) ??
        (reason === undefined ? asStranded(state, service, unstartable) : { reason });
      if (stay === undefined) continue;
      staying.set(service, { ...stay, isUnderPressure: isDisabled(service) });
      anchorProviders(dependencies, reasons, dependencies.needsOf(service), service, stay.reason);
    }
  }
  return { staying, anchored, jammed };
}

/** An instance of a clone that must leave its node only stops, so it does not matter that it could not start again. */
function isCloneInstance({ instance, isRole }: Service): boolean {
  return !isRole && instance.top(true).isCollective;
}

function anchoredByObstacles(dependencies: Dependencies): Map<Service, string> {
  const anchored = new Map<Service, string>();
  for (const service of dependencies.services) {
    const { obstacle, startHold = '' } = service.instance;
    if (obstacle !== undefined && isActive(service))
      anchorProviders(dependencies, anchored, dependencies.needsOf(service), service, obstacle);
    // Such an instance is not beside a provider on a healthy node, so only its orders count.
    else if (isUnaccounted(service) && !service.isRole) {
      const ordered = dependencies.needsOf(service).filter(({ dependency }) => dependency.kind === 'order');
      anchorProviders(dependencies, anchored, ordered, service, startHold);
    }
  }
  return anchored;
}

/** Adds a reason for the providers of some needs, for what those need, and so on. */
function anchorProviders(
  dependencies: Dependencies,
  reasons: Map<Service, string>,
  needs: readonly Need[],
  service: Service,
  reason: string,
): void {
  const { instance } = service;
  const counts = (need: Need, dependent: Service) =>
    !reasons.has(need.provider) && !hasParted(need, dependent);
  const providers = needs.filter((need) => counts(need, service)).map(({ provider }) => provider);
  for (const each of dependencies.closureOf(providers, counts))
    reasons.set(
      each,
      each.instance === instance ? reason : `${instance.configured.id} depends on it: ${reason}`,
    );
}

/** Returns whether a service has left the one that it is colocated with, and will not return to its node. */
function hasParted({ provider, dependency }: Need, dependent: Service): boolean {
  const node = workingNode(provider);
  if (dependency.kind !== 'colocation' || node === undefined || !dependent.instance.managed) return false;
  if (isActive(dependent)) return !dependency.isByAttribute && !dependent.instance.runningOn.includes(node);
  return !isUnaccounted(dependent) && !mayRunOn(dependent, node);
}

function asStranded(
  { nodes }: ClusterState,
  service: Service,
  unstartable: ReadonlyMap<Service, Hindrance>,
): Stay | undefined {
  const hindrance = unstartable.get(service);
  // A service that no node may run would stop without the hindrance too.
  if (hindrance === undefined || !nodes.some((node) => mayRunOn(service, node))) return undefined;
  return { reason: describeHindrance(service, hindrance) };
}

function asFollower(
  state: ClusterState,
  dependencies: Dependencies,
  service: Service,
  staying: ReadonlyMap<Service, Stay>,
): Stay | undefined {
  const node = workingNode(service) as NodeInstance;
  if (mayRunOn(service, node)) return undefined;
  for (const need of dependencies.needsOf(service)) {
    const { provider, dependency } = need;
    if (dependency.kind !== 'colocation' || dependency.isByAttribute) continue;
    const { obstacle, runningOn } = provider.instance;
    const stay = obstacle === undefined ? staying.get(provider) : { reason: obstacle, followsObstacle: true };
    if (stay === undefined || !runningOn.includes(node)) continue;
    // A clone normally serves elsewhere too. If it does not, the node would have lost the service without an obstacle.
    const isReplica = !provider.isRole && provider.instance.top(true).isCollective;
    if (isReplica && (!stay.followsObstacle || hasAlternative(state, dependencies, service, need))) continue;
    return { reason: describeNeed(need, stay.reason), followsObstacle: stay.followsObstacle === true };
  }
  return undefined;
}

/** Returns whether a service could move to another instance of the clone that it needs. An instance cannot. */
function hasAlternative(
  { nodes }: ClusterState,
  dependencies: Dependencies,
  service: Service,
  { provider }: Need,
): boolean {
  if (isCloneInstance(service)) return false;
  const others = dependencies.servicesOf(provider.instance.top(true)).filter((each) => each !== provider);
  const served = new Set(others.map(workingNode));
  return nodes.some((node) => served.has(node) && mayRunOn(service, node));
}

function describeNeed({ provider, dependency }: Need, reason: string): string {
  if (dependency.dependent === provider.instance) return reason;
  return `it depends on ${provider.instance.configured.id}: ${reason}`;
}
