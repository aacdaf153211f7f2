import type { ClusterState } from '../state/cluster-state.ts';
import type { Dependencies, Dependency, Need } from './dependencies.ts';
import { lacksTicket } from './lost-tickets.ts';
import {
  fixpoint,
  isActive,
  isDisabled,
  isUnaccounted,
  mayRunOn,
  type Service,
  workingNode,
} from './services.ts';
import type { Hindrance } from './unstartable.ts';

export interface Circumstances {
  readonly state: ClusterState;
  readonly dependencies: Dependencies;
  readonly unstartable: ReadonlyMap<Service, Hindrance>;
  /** The services on which an instance that cannot be acted on relies. */
  readonly anchored: ReadonlyMap<Service, unknown>;
}

/**
 * The working services that must end whatever that costs: for a recovery, a lost ticket or a shutdown, or because the
 * operator has disabled them or a provider. Keeping them would break an order, or hold up the recovery.
 */
export class InevitableStops {
  readonly #circumstances: Circumstances;
  /** The services whose stop would have to follow that of an instance with a broken agent. */
  readonly #unstoppable: ReadonlySet<Service>;
  readonly #ending: ReadonlyMap<Service, true>;

  /** @param working the managed services that need no recovery themselves */
  constructor(circumstances: Circumstances, working: readonly Service[]) {
    const { dependencies } = circumstances;
    this.#circumstances = circumstances;
    this.#unstoppable = dependencies.closureOf(
      dependencies.services.filter(
        (each) => each.instance.hasBrokenAgent && each.instance.obstacle && isActive(each),
      ),
      ({ dependency }) => dependency.kind === 'order',
    );
    const ticketless = fixpoint<true>(
      dependencies.services,
      (service, found) =>
        lacksTicket(service.instance) ||
        dependencies.needsOf(service).some(({ provider }) => found.has(provider)) ||
        undefined,
    );
    this.#ending = fixpoint<true>(
      working,
      (service, ending) =>
        ticketless.has(service) ||
        this.#isToldToEnd(service) ||
        (!this.#unstoppable.has(service) && this.#losesProvider(service, ending)) ||
        undefined,
    );
  }

  has(service: Service): boolean {
    return this.#ending.has(service);
  }

  /** Returns whether a service would have to stop for a provider, but cannot. The stops end at such a service. */
  isRefusedBy(service: Service): boolean {
    return this.#unstoppable.has(service) && !this.has(service) && this.#losesProvider(service, this.#ending);
  }

  /** Returns whether a service has failed, and its recovery would have to begin with a stop that cannot run. */
  blocksRecoveryOf(service: Service): boolean {
    const { managed } = service.instance;
    return (
      managed && this.#unstoppable.has(service) && isActive(service) && workingNode(service) === undefined
    );
  }

  /** Returns whether a need concerns a failed member of a group whose last member cannot be stopped, and may work. */
  isShielded({ provider, dependency }: Need): boolean {
    if (!dependency.provider.isGroup || !this.blocksRecoveryOf(provider)) return false;
    const last = this.#circumstances.dependencies.servicesOf(dependency.provider).at(-1);
    return (
      last !== undefined && this.#unstoppable.has(last) && (!last.instance.managed || !!workingNode(last))
    );
  }

  #isToldToEnd(service: Service): boolean {
    const { state, anchored } = this.#circumstances;
    if (state.options.stopAllResources || (isDisabled(service) && !anchored.has(service))) return true;
    if (!state.quorate && !['ignore', 'freeze'].includes(state.options.noQuorumPolicy)) return true;
    // A node cannot finish its shutdown while an obstacle is on it.
    const node = workingNode(service);
    return node?.shutdown === true && !node.running.some(({ obstacle }) => obstacle !== undefined);
  }

  #losesProvider(service: Service, ending: ReadonlyMap<Service, true>): boolean {
    const { dependencies } = this.#circumstances;
    const isLost = (need: Need) =>
      this.#ends(need.provider, ending) && !this.isShielded(need) && !this.#returns(need, service, ending);
    return (
      dependencies.needsOf(service).some(isLost) ||
      dependencies.of(service).some((each) => this.#losesClone(each, ending))
    );
  }

  /** A service that relies on no particular instance of a clone still needs one. */
  #losesClone({ provider, kind, needsPromoted }: Dependency, ending: ReadonlyMap<Service, true>): boolean {
    if (!provider.isCollective || (kind !== 'order' && kind !== 'colocation')) return false;
    const all = this.#circumstances.dependencies.servicesOf(provider, needsPromoted);
    const active = all.filter(isActive);
    return active.length === 0 ? !all.some(isUnaccounted) : active.every((each) => this.#ends(each, ending));
  }

  /** A provider that is down counts too. One that may be active on an absent node demands no stop. */
  #ends(provider: Service, ending: ReadonlyMap<Service, true>): boolean {
    if (!provider.instance.managed) return false;
    if (workingNode(provider) !== undefined) return ending.has(provider);
    return !isUnaccounted(provider);
  }

  /** Returns whether a provider that ends can be restarted beside a dependent that is only colocated with it. */
  #returns({ provider, dependency }: Need, dependent: Service, ending: ReadonlyMap<Service, true>): boolean {
    const { dependencies, unstartable } = this.#circumstances;
    const node = workingNode(dependent);
    if (dependency.kind !== 'colocation' || node === undefined) return false;
    // A provider that cannot be stopped does not leave either.
    if (this.blocksRecoveryOf(provider)) return true;
    const canReturn = (each: Service) =>
      !this.#isToldToEnd(each) &&
      !isDisabled(each) &&
      !unstartable.has(each) &&
      mayRunOn(each, node) &&
      !(ending.has(each) && dependencies.of(each).some((other) => this.#losesClone(other, ending)));
    return [...dependencies.closureOf([provider])].every(
      (each) => !this.#ends(each, ending) || canReturn(each),
    );
  }
}
