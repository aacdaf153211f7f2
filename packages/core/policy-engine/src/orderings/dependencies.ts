import { INFINITY_SCORE } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag, type Ordering } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';

/** A mandatory order or colocation, as seen from its dependent. */
export interface Dependency {
  readonly dependent: ResourceInstance;
  readonly provider: ResourceInstance;
  /**
   * An `asymmetric` order does not make the dependent stop before its provider. With `after-end`, the dependent waits
   * for the stop or demotion of the other resource instead of its start.
   */
  readonly kind: 'order' | 'asymmetric' | 'after-end' | 'colocation';
  /** Whether only the promoted role of the dependent has the dependency. */
  readonly isOfPromoted: boolean;
  /** Whether only the promoted role of the provider satisfies it. */
  readonly needsPromoted: boolean;
}

const MANDATORY = OrderFlag.unrunnableFirstBlocks | OrderFlag.firstImpliesThen | OrderFlag.asymmetric;

/** The mandatory dependencies between resources. It must be built before the orderings are turned into relations. */
export class Dependencies {
  readonly #byDependent: ReadonlyMap<ResourceInstance, readonly Dependency[]>;
  readonly #providers = new Map<ResourceInstance, readonly ResourceInstance[]>();

  constructor({ orderings, colocations }: ClusterState) {
    const together = colocations
      .filter(({ score }) => score >= INFINITY_SCORE)
      .map(
        ({ dependent, primary, dependentRole, primaryRole }): Dependency => ({
          dependent,
          provider: primary,
          kind: 'colocation',
          isOfPromoted: dependentRole === Role.promoted,
          needsPromoted: primaryRole === Role.promoted,
        }),
      );
    this.#byDependent = Map.groupBy(
      [...orderings.flatMap(asDependency), ...together],
      (each) => each.dependent,
    );
  }

  /** Returns the dependencies of an instance, including those of its group, clone or bundle. */
  of(instance: ResourceInstance): readonly Dependency[] {
    const own = this.#byDependent.get(instance) ?? [];
    return instance.parent === undefined ? own : [...own, ...this.of(instance.parent)];
  }

  /** Returns the instances without which an active instance cannot keep its role. */
  providersOf(instance: ResourceInstance): readonly ResourceInstance[] {
    const found =
      this.#providers.get(instance) ??
      this.of(instance)
        .filter(
          ({ kind, isOfPromoted }) =>
            (kind === 'order' || kind === 'colocation') && (!isOfPromoted || isPromoted(instance)),
        )
        .flatMap((each) => serving(each, instance));
    this.#providers.set(instance, found);
    return found;
  }

  /** Returns the instances with their providers, the providers of those, and so on. */
  closureOf(instances: Iterable<ResourceInstance>): ReadonlySet<ResourceInstance> {
    const found = new Set(instances);
    for (const each of found) for (const provider of this.providersOf(each)) found.add(provider);
    return found;
  }
}

function asDependency({ firstResource, firstKey, thenResource, thenKey, flags }: Ordering): Dependency[] {
  if ((flags & MANDATORY) === 0 || firstResource === undefined || thenResource === undefined) return [];
  if (contains(firstResource, thenResource) || contains(thenResource, firstResource)) return [];
  const isOfPromoted = thenKey === thenResource.key('promote');
  const task = ['start', 'promote', 'stop', 'demote'].find((each) => firstKey === firstResource.key(each));
  if (task === undefined || (!isOfPromoted && thenKey !== thenResource.key('start'))) return [];
  const needsPromoted = task === 'promote' || task === 'demote';
  const order = (flags & OrderFlag.asymmetric) === 0 ? 'order' : 'asymmetric';
  const kind = task === 'stop' || task === 'demote' ? 'after-end' : order;
  return [{ dependent: thenResource, provider: firstResource, kind, isOfPromoted, needsPromoted }];
}

function contains(outer: ResourceInstance, inner: ResourceInstance | undefined): boolean {
  return inner !== undefined && (inner === outer || contains(outer, inner.parent));
}

function isPromoted({ role }: ResourceInstance): boolean {
  return role === Role.promoted;
}

/** Returns the instances of a provider on which an instance relies. Of a clone, that is usually the one beside it. */
function serving(
  { dependent, provider, kind, needsPromoted }: Dependency,
  { runningOn }: ResourceInstance,
): ResourceInstance[] {
  const all = provider.primitives();
  if (!provider.isCollective) return all;
  const active = all.filter((each) => each.runningOn.length > 0 && (!needsPromoted || isPromoted(each)));
  const needsAll = kind === 'order' && (needsPromoted || (dependent.isCollective && !dependent.interleave));
  return needsAll ? active : active.filter((each) => each.runningOn.some((node) => runningOn.includes(node)));
}
