import { type Circumstances, type Instance, Instances } from './circumstances.ts';
import { roleOf, type Service, type Stack } from './services.ts';

/**
 * Decides what can run, from the configuration, the faults and what really runs on the healthy nodes.
 *
 * It does not search for the best placement. It asks whether one more service could run at the cost of no other, and a
 * cluster is at rest only when none can. A chain of dependencies is thus judged link by link, to its end.
 */
export class Possibilities {
  readonly #stack: Stack;
  readonly #facts: Circumstances;
  readonly #running: Instances;

  constructor(stack: Stack, facts: Circumstances, running: Instances) {
    this.#stack = stack;
    this.#facts = facts;
    this.#running = running;
  }

  /** Returns a node on which a missing instance can start, if need be together with what it is colocated with. */
  nodeToStart(id: string): string | undefined {
    if (!this.isMissing(id) || this.#awaitsLostNode(id) || this.lacksTicket(id)) return undefined;
    return this.#facts
      .healthyNodes()
      .find((node) => !this.#running.has({ id, node }) && this.#canArrive({ id, node }));
  }

  isMissing(id: string): boolean {
    const { held, stuck } = this.#facts;
    const nodes = new Set([this.#running, held, stuck].flatMap((each) => each.nodesOf(id)));
    return nodes.size < this.#service(id).limit;
  }

  /** Returns whether an instance that is no longer running could have stayed on its node. */
  couldHaveStayed(instance: Instance): boolean {
    const isExpelled = this.#facts.standby.has(instance.node) && !this.#isAnchored(instance);
    return !isExpelled && !this.#lacksSibling(instance) && this.objectionTo(instance) === undefined;
  }

  /**
   * Returns the possibilities after some instances have gone back to their earlier nodes, if they all can, together
   * with what is now colocated with them.
   */
  afterReturnOf(movers: readonly Instance[]): Possibilities | undefined {
    const earlier = movers.flatMap(({ id, node }) =>
      this.#siteOf(id).flatMap((each) => (this.#running.nodesOf(each).length > 0 ? { id: each, node } : [])),
    );
    const moved = this.#after(earlier);
    return earlier.every((each) => moved.#canStart(each)) ? moved : undefined;
  }

  /** Returns the constraint that an instance breaks. A provider that cannot be examined counts as there. */
  objectionTo({ id, node }: Instance): string | undefined {
    const { held, stuck, hasTicket } = this.#facts;
    const service = this.#service(id);
    const isHere = (other: string) =>
      this.#running.has({ id: other, node }) || stuck.has({ id: other, node });
    const isAnywhere = (other: string) =>
      [this.#running, held, stuck].some((each) => each.nodesOf(other).length > 0);
    if (service.needsTicket && !hasTicket) return 'without its ticket';
    if (service.bannedFrom.has(node)) return 'against a location';
    const absent =
      [...service.colocated].find((each) => !isHere(each)) ??
      [...service.after].find((each) => !isAnywhere(each));
    if (absent !== undefined) return `without ${absent}`;
    const rival = [...service.apart].find(isHere);
    if (rival !== undefined) return `together with ${rival}`;
    return this.#hasRoom({ id, node }) ? undefined : 'beyond the capacity';
  }

  /** Returns whether a running instance has a reason not to leave a node in standby. */
  mayIgnoreStandby(instance: Instance): boolean {
    const dependents = this.#running
      .on(instance.node)
      .filter(({ id }) => this.#reach(id, ({ colocated }) => colocated).includes(instance.id));
    const site = [instance, ...dependents]
      .flatMap(({ id }) => this.#siteOf(id))
      .map((id) => ({ id, node: instance.node }));
    const hasStuckProvider = this.chainOf(instance.id).some((id) =>
      this.#facts.stuck.has({ ...instance, id }),
    );
    if (hasStuckProvider || site.some((each) => this.#running.has(each) && this.#isPinned(each))) return true;
    // A dependent that must stay on this node could not start here again, if its provider made it stop.
    return this.#running
      .on(instance.node)
      .some((each) => this.#mustStopBefore(each, instance) && this.mayIgnoreStandby(each));
  }

  /** Returns a dependent that may be running, and that nothing can stop before this instance (S7). */
  unstoppableDependentOf(instance: Instance): Instance | undefined {
    const { held, stuck } = this.#facts;
    return [...held, ...stuck].find((each) => this.#mustStopBefore(each, instance));
  }

  /** Returns a provider that the lost node may hold. What needs such a provider must not start. */
  heldProviderOf(id: string): string | undefined {
    const { colocated, after } = this.#service(id);
    return [...colocated, ...after].find((each) => this.isHeld(each));
  }

  /** Returns whether a service that runs only once may be running on the lost node. */
  isHeld(id: string): boolean {
    return !this.#service(id).isClone && this.#facts.held.nodesOf(id).length > 0;
  }

  /** Returns whether a service, or something that it needs, has lost its ticket. */
  lacksTicket(id: string): boolean {
    return !this.#facts.hasTicket && this.chainOf(id).some((each) => this.#service(each).needsTicket);
  }

  /**
   * Returns whether the configuration draws a service away from a node. A dependent of a database that names no role
   * draws the primary. A dependent that is down draws its providers from a node on which it cannot run.
   */
  isDrawnFrom({ id, node }: Instance): boolean {
    const dependentsOf = (provider: string) =>
      [...this.#stack.services.values()].filter(
        (each) =>
          !each.isClone &&
          each.isCritical &&
          this.#reach(each.id, ({ colocated }) => colocated).includes(provider),
      );
    const database = [...this.#service(id).colocated].find((each) => roleOf(each) === id);
    const [target = node] = this.#running.nodesOf(id);
    const isBeside = (each: Service) =>
      each.id !== id &&
      each.colocated.has(database ?? '') &&
      this.#running.has({ id: each.id, node: target });
    if (target === node) return false;
    if (database !== undefined && dependentsOf(database).some(isBeside)) return true;
    const { unstartable, broken } = this.#facts;
    const isBarred = (each: Service) =>
      each.bannedFrom.has(node) || [unstartable, broken].some((set) => set.has({ id: each.id, node }));
    return dependentsOf(id).some((each) => this.isMissing(each.id) && isBarred(each));
  }

  /** Capacity is assigned greedily: a provider is placed first, and others may take the room that is left beside it. */
  lacksRoomBesideProvider(id: string): boolean {
    return this.#reach(id, ({ colocated }) => colocated)
      .filter((each) => each !== id && !this.#service(each).isClone)
      .some((each) => this.#running.nodesOf(each).some((node) => !this.#hasRoom({ id, node })));
  }

  /** Returns a service and everything that it needs, directly or not. */
  chainOf(id: string): string[] {
    return this.#reach(id, ({ colocated, after }) => [...colocated, ...after]);
  }

  /** Returns the services whose placement can affect that of this one. */
  neighboursOf(id: string): string[] {
    const loaded = [...this.#stack.services.values()].flatMap((each) => (each.load > 0 ? each.id : []));
    return this.#reach(id, ({ related, load }) => [...related, ...(load > 0 ? loaded : [])]);
  }

  #canArrive(instance: Instance): boolean {
    if (this.#canStart(instance) && !this.#hasStuckDependent(instance)) return true;
    const { isClone, isCritical } = this.#service(instance.id);
    if (isClone || !isCritical || this.#hasStuckDependent(instance)) return false;
    const site = this.#siteOf(instance.id);
    const companions = [...this.#running].filter(({ id }) => site.includes(id));
    if (companions.some((each) => this.#isPinned(each))) return false;
    if (this.lacksRoomBesideProvider(instance.id)) return false;
    const arrivals = [...companions.map(({ id }) => ({ id, node: instance.node })), instance];
    const moved = this.#after(arrivals);
    return arrivals.every((each) => moved.#canStart(each));
  }

  #canStart(instance: Instance): boolean {
    const { standby, unstartable, broken, stuck } = this.#facts;
    const { id, node } = instance;
    if (!this.#facts.healthyNodes().includes(node) || standby.has(node)) return false;
    if (unstartable.has(instance) || broken.has(instance) || this.#lacksSibling(instance)) return false;
    const { colocated, after, apart } = this.#service(id);
    const hasDied = (each: Instance) =>
      (colocated.has(each.id) || after.has(each.id)) && !this.#running.has(each);
    const isServed = this.chainOf(id).every((each) => each === id || this.#running.nodesOf(each).length > 0);
    const isServedHere = this.#reach(id, (each) => each.colocated).every(
      (each) => each === id || this.#running.has({ id: each, node }),
    );
    const hasRival = this.#unstoppedOn(node).some((each) => apart.has(each));
    return (
      isServed &&
      isServedHere &&
      !hasRival &&
      !stuck.on(node).some(hasDied) &&
      this.objectionTo(instance) === undefined
    );
  }

  #lacksSibling({ id, node }: Instance): boolean {
    const { unstartable, broken, stuck } = this.#facts;
    const siblings = [...this.#service(id).copy].map((each) => ({ id: each, node }));
    return siblings.some((each) => (unstartable.has(each) || broken.has(each)) && !stuck.has(each));
  }

  /** Rule 8: the lost node blocks what it may hold, and what depends on that. */
  #awaitsLostNode(id: string): boolean {
    return this.chainOf(id).some((each) => this.isHeld(each) || this.#facts.refreshed.has(each));
  }

  /** A restart begins with a stop, which must wait for the stop of every dependent. */
  #hasStuckDependent(instance: Instance): boolean {
    return [...this.#facts.stuck].some((each) => this.#mustStopBefore(each, instance));
  }

  /** Returns whether an instance cannot be stopped, or has a dependent that could not be stopped and started again. */
  #isPinned(instance: Instance): boolean {
    if (this.#facts.stuck.has(instance) || this.unstoppableDependentOf(instance)) return true;
    const { lost = '', refreshed } = this.#facts;
    const unprobed = [...refreshed].filter((id) => this.#running.nodesOf(id).length === 0);
    if (unprobed.some((id) => this.#mustStopBefore({ id, node: lost }, instance))) return true;
    const waiting = [...this.#running].filter(({ id }) => this.#awaitsLostNode(id));
    if (waiting.some((each) => each.id === instance.id || this.#mustStopBefore(each, instance))) return true;
    return [...this.#facts.stuck.on(instance.node)].some(({ id }) => this.chainOf(id).includes(instance.id));
  }

  /** Returns whether an instance is colocated with one that a broken agent keeps there, and with none that has died. */
  #isAnchored({ id, node }: Instance): boolean {
    const providers = this.#reach(id, ({ colocated }) => colocated).map((each) => ({ id: each, node }));
    const { stuck } = this.#facts;
    return (
      providers.some((each) => stuck.has(each)) &&
      providers.every((each) => each.id === id || stuck.has(each) || this.#running.has(each))
    );
  }

  /** Of a clone, a dependent needs only the instance on its own node, unless it is a clone without `interleave`. */
  #mustStopBefore(dependent: Instance, provider: Instance): boolean {
    const { held, stuck } = this.#facts;
    const { after, copy, needsWholeClones } = this.#service(dependent.id);
    return [...after].some((id) => {
      const { isClone } = this.#service(id);
      const isLocal = isClone && (!needsWholeClones || copy.has(id));
      if (id === provider.id) return !isLocal || dependent.node === provider.node;
      const [node = dependent.node] = isClone
        ? []
        : [this.#running, held, stuck].flatMap((each) => each.nodesOf(id));
      const nodes = isClone && !isLocal ? this.#facts.dataNodes : [node];
      return nodes.some((each) => this.#mustStopBefore({ id, node: each }, provider));
    });
  }

  /** An instance that has died keeps its capacity, and repels its rivals, until it can be stopped. */
  #unstoppedOn(node: string): string[] {
    return this.#facts.stuck
      .on(node)
      .flatMap((stuck) =>
        this.#reach(stuck.id, ({ colocated, after }) => [...colocated].filter((each) => after.has(each))),
      );
  }

  #hasRoom({ id, node }: Instance): boolean {
    const ids = new Set([...this.#running.on(node).map((each) => each.id), ...this.#unstoppedOn(node), id]);
    const load = [...ids].reduce((sum, each) => sum + this.#service(each).load, 0);
    return this.#service(id).load === 0 || load <= (this.#stack.capacities.get(node) ?? load);
  }

  /** Returns the services that can only move together with this one. The instances of a clone never move. */
  #siteOf(id: string): string[] {
    const singles = [...this.#stack.services.values()].filter(({ isClone }) => !isClone);
    const areColocated = (one: Service, other: Service) =>
      one.colocated.has(other.id) || other.colocated.has(one.id);
    return this.#reach(id, (service) =>
      service.isClone ? [] : singles.flatMap((each) => (areColocated(service, each) ? each.id : [])),
    );
  }

  #after(arrivals: readonly Instance[]): Possibilities {
    const staying = [...this.#running].filter(({ id }) => !arrivals.some((each) => each.id === id));
    return new Possibilities(this.#stack, this.#facts, new Instances([...staying, ...arrivals]));
  }

  #reach(start: string, next: (service: Service) => Iterable<string>): string[] {
    const found = new Set([start]);
    for (const id of found) for (const each of next(this.#service(id))) found.add(each);
    return [...found];
  }

  #service(id: string): Service {
    const service = this.#stack.services.get(id);
    if (!service) throw new Error(`the judge does not know the service "${id}"`);
    return service;
  }
}
