import type { ClusterState } from '../state/cluster-state.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import type { Dependencies, Dependency } from './dependencies.ts';
import { fixpoint, isActive, isDisabled, mayRunOn, type Service, workingNode } from './services.ts';

/** Why a service could not be started or promoted on any node. */
export interface Hindrance {
  /** The instance that a hold or a lost provider concerns directly. */
  readonly cause: ResourceInstance;
  readonly reason: string;
  /** Whether a provider is down. The orderings then block the dependents of the service too, even while it runs. */
  readonly lacksProvider: boolean;
}

type Found = ReadonlyMap<Service, Hindrance>;

/** Finds the services, active or not, whose start a hold or a lost node prevents, directly or through a provider. */
export function findUnstartable(state: ClusterState, dependencies: Dependencies): Found {
  const candidates = dependencies.services.filter((each) => each.instance.managed && !isDisabled(each));
  const search = new HindranceSearch(state, dependencies);
  return fixpoint<Hindrance>(candidates, (service, found) => search.find(service, found));
}

export function describeHindrance({ instance }: Service, { cause, reason }: Hindrance): string {
  return cause === instance ? reason : `it depends on ${cause.configured.id}: ${reason}`;
}

export function describeLostProvider({ configured, runningOn }: ResourceInstance): string {
  return `it depends on ${configured.id}, which waits for ${runningOn.at(-1)?.name} to be fenced`;
}

class HindranceSearch {
  readonly #state: ClusterState;
  readonly #dependencies: Dependencies;

  constructor(state: ClusterState, dependencies: Dependencies) {
    this.#state = state;
    this.#dependencies = dependencies;
  }

  find(service: Service, found: Found): Hindrance | undefined {
    const { instance, isRole } = service;
    const own = this.#dependencies.of(service);
    for (const dependency of own) {
      const missing = this.#missingProvider(dependency, found);
      if (missing) return { ...missing, lacksProvider: dependency.kind !== 'asymmetric' };
    }
    const [lost] = [
      ...own.flatMap((each) => this.#lostProvider(each, found) ?? []),
      ...this.#dependencies.choicesOf(service).flatMap(({ providers, minimum }) => {
        const options = providers.map((each) =>
          this.#dependencies.servicesOf(each.provider, each.needsPromoted),
        );
        return this.#lostAmong(options, minimum, found) ?? [];
      }),
    ];
    const reason =
      (isRole ? instance.promoteHold : instance.startHold) ?? (lost && describeLostProvider(lost));
    return reason === undefined ? undefined : { cause: instance, reason, lacksProvider: false };
  }

  /** Returns what keeps a provider down. A clone is down only if all of its instances are. */
  #missingProvider(dependency: Dependency, found: Found): Hindrance | undefined {
    if (dependency.kind === 'after-end') return undefined;
    let first: Hindrance | undefined;
    for (const members of this.#optionsOf(dependency)) {
      if (members.some(({ instance }) => instance.isLost || instance.removed)) continue;
      const hindrance = members.map((each) => keptDownBy(each, found)).find((each) => each !== undefined);
      if (hindrance === undefined) return undefined;
      first ??= hindrance;
    }
    return first;
  }

  /** Nothing is known of an instance on a lost node, so it permits no start (S7). */
  #lostProvider(dependency: Dependency, found: Found): ResourceInstance | undefined {
    const { provider, kind, needsPromoted, isByAttribute } = dependency;
    if (isByAttribute) return undefined;
    if (!this.#dependencies.servicesOf(provider, needsPromoted).some(isLost)) return undefined;
    const options = this.#optionsOf(dependency);
    const lost = options.flatMap((members) => members.find(isLost) ?? []);
    const takesAllRoles = needsPromoted && lost.length >= (provider.clone?.promotedMax ?? Infinity);
    return kind === 'after-end' || takesAllRoles ? lost[0]?.instance : this.#lostAmong(options, 1, found);
  }

  /** Returns a lost instance if the other options cannot make up the minimum. */
  #lostAmong(
    options: readonly (readonly Service[])[],
    minimum: number,
    found: Found,
  ): ResourceInstance | undefined {
    const lost = options.flat().find(isLost);
    if (lost === undefined) return undefined;
    const mayServe = (service: Service) =>
      !service.instance.isLost &&
      keptDownBy(service, found) === undefined &&
      (service.instance.managed && workingNode(service) === undefined
        ? !isDisabled(service) && this.#state.nodes.some((node) => mayRunOn(service, node))
        : isActive(service));
    let serving = 0;
    for (const members of options) if (members.every(mayServe) && ++serving >= minimum) return undefined;
    return lost.instance;
  }

  /** Returns the sets of services of which each would satisfy a dependency. */
  #optionsOf({ provider, needsPromoted }: Dependency): (readonly Service[])[] {
    return (provider.isCollective ? provider.children : [provider]).map((each) =>
      this.#dependencies.servicesOf(each, needsPromoted),
    );
  }
}

function isLost(service: Service): boolean {
  return service.instance.isLost && isActive(service);
}

function keptDownBy(service: Service, found: Found): Hindrance | undefined {
  const hindrance = found.get(service);
  return hindrance?.lacksProvider || workingNode(service) === undefined ? hindrance : undefined;
}
