import { INFINITY_SCORE } from '@holdfast/model';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { parseRole, Role } from '../state/role.ts';
import { isAvailable } from '../steps/node-available.ts';

/** An instance of a primitive, or its promoted role. Each has its own dependencies, and a role can leave alone. */
export interface Service {
  readonly instance: ResourceInstance;
  readonly isRole: boolean;
}

export function isActive({ instance, isRole }: Service): boolean {
  return instance.runningOn.length > 0 && (!isRole || instance.role === Role.promoted);
}

/** Returns whether a service is not known to be active, but may be so on an absent node. */
export function isUnaccounted(service: Service): boolean {
  const { unaccounted } = service.instance;
  return !isActive(service) && (unaccounted === 'instance' || (unaccounted === 'role' && service.isRole));
}

/** Returns the node on which a service is known to be active, unless it needs a recovery. */
export function workingNode(service: Service): NodeInstance | undefined {
  const { runningOn, failed, stopByFailure } = service.instance;
  if (!isActive(service) || runningOn.length > 1 || (failed && (stopByFailure || service.isRole)))
    return undefined;
  return runningOn.find(({ online, unclean }) => online && !unclean);
}

export function hasStarted({ runningOn, startPending, failed, stopByFailure }: ResourceInstance): boolean {
  return runningOn.length > 0 && !startPending && !(failed && stopByFailure);
}

/** Returns whether the operator wants a service to end. */
export function isDisabled({ instance: { meta, removed }, isRole }: Service): boolean {
  const wanted = parseRole(meta.get('target-role'));
  return removed || wanted === Role.stopped || (isRole && wanted === Role.unpromoted);
}

/** Returns whether the state of a node, the locations and the failures allow a service there. */
export function mayRunOn({ instance, isRole }: Service, node: NodeInstance): boolean {
  const { index } = node;
  if (!isAvailable(node) || !instance.allowed.has(index) || instance.allowed.score(index) < 0) return false;
  // The locations of a group are applied to the group and its first member only.
  if (instance.parent?.isGroup && instance.parent.allowed.score(index) <= -INFINITY_SCORE) return false;
  return !isRole || promotedLocationScores(instance, node).every((score) => score > -INFINITY_SCORE);
}

export function promotedLocationScores(instance: ResourceInstance, { index }: NodeInstance): number[] {
  return [...instance.locations, ...instance.top().locations]
    .flatMap(({ role, nodes }) => (role === Role.promoted ? nodes : []))
    .flatMap((each) => (each.index === index ? each.score : []));
}

/** Returns the smallest map that has every service for which `find`, given that map, returns a value. */
export function fixpoint<T>(
  services: readonly Service[],
  find: (service: Service, found: ReadonlyMap<Service, T>) => T | undefined,
): Map<Service, T> {
  const found = new Map<Service, T>();
  // The passes alternate in direction, so that a long chain takes few of them whichever way it is written.
  for (let size = -1, order = services; size < found.size; order = order.toReversed()) {
    size = found.size;
    for (const service of order) {
      const value = found.has(service) ? undefined : find(service, found);
      if (value !== undefined) found.set(service, value);
    }
  }
  return found;
}
