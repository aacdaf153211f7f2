import { INFINITY_SCORE } from '@holdfast/model';
import { ActionFlag } from '../state/action.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { OrderFlag, type Ordering } from '../state/ordering.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { isActive, type Service } from './services.ts';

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
  /** Whether a colocation has a `node-attribute`, so that several nodes may satisfy it. */
  readonly isByAttribute?: boolean;
}

/** An order after any `minimum` of several resources, from `clone-min` or `require-all=false`. */
export interface Choice {
  readonly dependent: ResourceInstance;
  readonly isOfPromoted: boolean;
  readonly providers: readonly Pick<Dependency, 'provider' | 'needsPromoted'>[];
  readonly minimum: number;
}

/** A service without which another one cannot stay as it is. */
export interface Need {
  readonly provider: Service;
  readonly dependency: Dependency;
}

const MANDATORY = OrderFlag.unrunnableFirstBlocks | OrderFlag.firstImpliesThen | OrderFlag.asymmetric;

/** The mandatory dependencies between resources. It must be built before the orderings are turned into relations. */
export class Dependencies {
  readonly services: readonly Service[];
  readonly #byInstance: ReadonlyMap<ResourceInstance, readonly Service[]>;
  readonly #byDependent: ReadonlyMap<ResourceInstance, readonly Dependency[]>;
  readonly #choices: ReadonlyMap<ResourceInstance, readonly Choice[]>;
  readonly #instances = new Map<ResourceInstance, readonly Service[]>();
  readonly #roles = new Map<ResourceInstance, readonly Service[]>();
  readonly #ofService = new Map<Service, readonly Dependency[]>();
  readonly #needs = new Map<Service, readonly Need[]>();

  constructor({ allResources, orderings, colocations }: ClusterState) {
    this.services = allResources
      .filter(({ isPrimitive }) => isPrimitive)
      .flatMap((instance) =>
        (instance.top().promotable ? [false, true] : [false]).map((isRole) => ({ instance, isRole })),
      );
    this.#byInstance = Map.groupBy(this.services, ({ instance }) => instance);
    const together = colocations
      .filter(({ score }) => score >= INFINITY_SCORE)
      .map(
        ({ dependent, primary, dependentRole, primaryRole, nodeAttribute }): Dependency => ({
          dependent,
          provider: primary,
          kind: 'colocation',
          isOfPromoted: dependentRole === Role.promoted,
          needsPromoted: primaryRole === Role.promoted,
          isByAttribute: nodeAttribute !== undefined,
        }),
      );
    this.#byDependent = Map.groupBy(
      [...orderings.flatMap(asDependency), ...together],
      (each) => each.dependent,
    );
    this.#choices = Map.groupBy(choicesIn(orderings), (each) => each.dependent);
  }

  /** Returns the instances of a resource or, if they are promotable and `isRole` is set, their promoted roles. */
  servicesOf(resource: ResourceInstance, isRole = false): readonly Service[] {
    return remembered(isRole ? this.#roles : this.#instances, resource, () =>
      resource.primitives().flatMap((each) => this.#byInstance.get(each)?.at(isRole ? -1 : 0) ?? []),
    );
  }

  /** Returns the dependencies of a service, including those of its group, clone or bundle. */
  of(service: Service): readonly Dependency[] {
    return remembered(this.#ofService, service, () => {
      const { instance, isRole } = service;
      const own = inherited(this.#byDependent, instance).filter(
        ({ isOfPromoted }) => isOfPromoted === isRole,
      );
      if (!isRole) return own;
      const onInstance = {
        dependent: instance,
        provider: instance,
        isOfPromoted: true,
        needsPromoted: false,
      };
      return [...own, { ...onInstance, kind: 'order' }, { ...onInstance, kind: 'colocation' }];
    });
  }

  choicesOf({ instance, isRole }: Service): readonly Choice[] {
    return inherited(this.#choices, instance).filter(({ isOfPromoted }) => isOfPromoted === isRole);
  }

  needsOf(service: Service): readonly Need[] {
    return remembered(this.#needs, service, () =>
      this.of(service)
        .filter(({ kind }) => kind === 'order' || kind === 'colocation')
        .flatMap((dependency) =>
          this.#serving(dependency, service).map((provider) => ({ provider, dependency })),
        ),
    );
  }

  /** Returns the services of a provider on which a dependent relies. Of a clone, that is usually the one beside it. */
  #serving(
    { dependent, provider, kind, needsPromoted }: Dependency,
    { instance }: Service,
  ): readonly Service[] {
    const all = this.servicesOf(provider, needsPromoted);
    if (!provider.isCollective) return all;
    const needsAll = kind === 'order' && (needsPromoted || (dependent.isCollective && !dependent.interleave));
    const isBeside = ({ instance: { runningOn } }: Service) =>
      runningOn.some((node) => instance.runningOn.includes(node));
    return all.filter((each) => isActive(each) && (needsAll || isBeside(each)));
  }

  /** Returns the services with what they need, what those need, and so on. */
  closureOf(
    services: Iterable<Service>,
    counts: (need: Need, dependent: Service) => boolean = () => true,
  ): ReadonlySet<Service> {
    const found = new Set(services);
    for (const each of found)
      for (const need of this.needsOf(each)) if (counts(need, each)) found.add(need.provider);
    return found;
  }
}

function remembered<Key, Value>(cache: Map<Key, Value>, key: Key, compute: () => Value): Value {
  const value = cache.get(key) ?? compute();
  cache.set(key, value);
  return value;
}

function inherited<T>(
  byResource: ReadonlyMap<ResourceInstance, readonly T[]>,
  resource: ResourceInstance,
): readonly T[] {
  const own = byResource.get(resource) ?? [];
  return resource.parent === undefined ? own : [...own, ...inherited(byResource, resource.parent)];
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

/** Such an order leads from each provider to a pseudo-action, and from there to the dependent. */
function choicesIn(orderings: readonly Ordering[]): Choice[] {
  const inputs = Map.groupBy(
    orderings.filter(({ flags }) => (flags & OrderFlag.minRunnable) !== 0),
    ({ thenAction }) => thenAction,
  );
  return orderings.flatMap(({ firstAction, thenResource: dependent, thenKey }) => {
    if (!firstAction?.is(ActionFlag.minRunnable) || dependent === undefined) return [];
    const isOfPromoted = thenKey === dependent.key('promote');
    if (!isOfPromoted && thenKey !== dependent.key('start')) return [];
    const providers = (inputs.get(firstAction) ?? []).flatMap(({ firstResource: provider, firstKey }) =>
      provider ? { provider, needsPromoted: firstKey === provider.key('promote') } : [],
    );
    return { dependent, isOfPromoted, providers, minimum: Math.max(1, firstAction.requiredRunnableBefore) };
  });
}

function contains(outer: ResourceInstance, inner: ResourceInstance | undefined): boolean {
  return inner !== undefined && (inner === outer || contains(outer, inner.parent));
}
