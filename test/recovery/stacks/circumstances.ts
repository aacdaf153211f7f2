/** A service on a node. */
export interface Instance {
  readonly id: string;
  readonly node: string;
}

/** A set of instances, compared by value. */
export class Instances implements Iterable<Instance> {
  readonly #byKey = new Map<string, Instance>();

  constructor(instances: Iterable<Instance> = []) {
    for (const each of instances) this.add(each);
  }

  add({ id, node }: Instance): void {
    this.#byKey.set(`${id} ${node}`, { id, node });
  }

  delete({ id, node }: Instance): void {
    this.#byKey.delete(`${id} ${node}`);
  }

  has({ id, node }: Instance): boolean {
    return this.#byKey.has(`${id} ${node}`);
  }

  nodesOf(id: string): string[] {
    return [...this].flatMap((each) => (each.id === id ? each.node : []));
  }

  on(node: string): Instance[] {
    return [...this].filter((each) => each.node === node);
  }

  [Symbol.iterator](): Iterator<Instance> {
    return this.#byKey.values();
  }
}

/** What has been done to a cluster. The script records it, and nothing in it comes from the product. */
export class Circumstances {
  readonly dataNodes: readonly string[];
  /** Hosts that the script has switched off, and that can be fenced. */
  readonly off = new Set<string>();
  readonly standby = new Set<string>();
  /** The node that is lost together with its fence device. */
  lost: string | undefined;
  /** What the lost node ran, and what has been added since it last looked. */
  readonly held = new Instances();
  /** Services that were refreshed while a node is lost. That node may hold them too, though they may run elsewhere. */
  readonly refreshed = new Set<string>();
  readonly unstartable = new Instances();
  /** Where the agent of a service is broken. */
  readonly broken = new Instances();
  /** Instances that ran when their agent broke. Nothing can stop them, or tell whether they still run. */
  readonly stuck = new Instances();
  hasTicket = true;

  constructor(dataNodes: readonly string[]) {
    this.dataNodes = dataNodes;
  }

  healthyNodes(): string[] {
    return this.dataNodes.filter((node) => node !== this.lost && !this.off.has(node));
  }

  powerLost(node: string): void {
    for (const each of this.stuck.on(node)) this.stuck.delete(each);
  }
}
