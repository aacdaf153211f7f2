import { bundleOfPart, type Definition, ownershipSubject } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { Owner, OwnershipRecord } from '@holdfast/protocol/log';

/** The ownership records: the node incarnations that may be running each instance and promoted role (S2). */
export class OwnershipRecords {
  /** Per instance, the incarnations that may be running it. An instance without owners has no entry. */
  readonly owners = new Map<string, readonly Owner[]>();
  /** Exclusive instances that an owner may receive by live migration. */
  readonly arriving = new Set<string>();
  /** Per resource, its instances and roles that have owners. */
  readonly #instances = new Map<string, Set<string>>();
  /** Per node, the instances that any of its incarnations owns. */
  readonly #heldAt = new Map<string, Set<string>>();

  restore(owners: Iterable<readonly [string, readonly Owner[]]>): void {
    for (const instance of [...this.owners.keys()]) this.#set(instance, []);
    for (const [instance, each] of owners) {
      this.#set(instance, each);
    }
  }

  /** Returns true if a node owns any instance other than the listed ones. */
  mayHold(node: string, otherThan: readonly string[] = []): boolean {
    for (const instance of this.heldAt(node)) if (!otherThan.includes(instance)) return true;
    return false;
  }

  /** Returns the instances and roles of a resource that have owners. */
  instancesOf(resource: string): Iterable<string> {
    return this.#instances.get(resource) ?? [];
  }

  /** Returns the ownership records of a primitive's instances and roles, or of a bundle's containers and IPs. */
  of({ kind, id }: Definition): OwnershipRecord[] {
    const instances =
      kind === 'bundle'
        ? [...this.owners.keys()].filter((each) => bundleOfPart(each) === id)
        : [...this.instancesOf(id)];
    return instances
      .sort()
      .flatMap((instance) => (this.owners.get(instance) ?? []).map((each) => ({ instance, ...each })));
  }

  /** Returns the instances that any incarnation of this node owns. */
  heldAt(node: string): Iterable<string> {
    return this.#heldAt.get(node) ?? [];
  }

  /** Returns true if the given or a later incarnation of a node owns any instance of a resource. */
  wasGranted(resource: string, node: string, sinceIncarnation: number): boolean {
    for (const instance of this.instancesOf(resource)) {
      const owners = this.owners.get(instance) ?? [];
      if (owners.some((each) => each.node === node && each.incarnation >= sinceIncarnation)) return true;
    }
    return false;
  }

  /** Adds an ownership record. `index` is the log index of the grant. */
  add(index: number, { instance, node, incarnation, arriving, from }: OwnershipRecord): void {
    const owners = this.owners.get(instance) ?? [];
    const [known, twin] = owners.filter((each) => each.node === node && each.incarnation === incarnation);
    assert(twin === undefined, 'an incarnation must own an instance only once', { instance, node });
    if (known && !from && (known.arriving || !arriving)) return;
    const owner: Owner = {
      node,
      incarnation,
      ...(arriving ? { arriving, since: index } : {}),
      ...(from ? { from } : {}),
    };
    this.#set(instance, [...owners.filter((each) => each !== known), owner]);
  }

  remove({ instance, node, incarnation }: OwnershipRecord): void {
    this.#keep(instance, (each) => each.node !== node || each.incarnation !== incarnation);
  }

  /** Releases a node's ownership records up to an incarnation, except for the instances in `keeps`. */
  releaseNode(node: string, upToIncarnation: number, keeps: readonly string[] = []): void {
    for (const instance of [...this.owners.keys()]) {
      if (keeps.includes(instance)) continue;
      this.#keep(instance, (each) => each.node !== node || each.incarnation > upToIncarnation);
    }
  }

  #keep(instance: string, stays: (owner: Owner) => boolean): void {
    const owners = this.owners.get(instance);
    if (!owners) return;
    const kept = owners.filter(stays);
    if (kept.length < owners.length) this.#set(instance, kept);
  }

  #set(instance: string, owners: readonly Owner[]): void {
    const { resource } = ownershipSubject(instance);
    for (const { node } of this.owners.get(instance) ?? []) take(this.#heldAt, node, instance);
    for (const { node } of owners) put(this.#heldAt, node, instance);
    if (owners.some(({ arriving }) => arriving)) this.arriving.add(instance);
    else this.arriving.delete(instance);
    if (owners.length > 0) {
      this.owners.set(instance, owners);
      put(this.#instances, resource, instance);
    } else {
      this.owners.delete(instance);
      take(this.#instances, resource, instance);
    }
  }
}

function put(index: Map<string, Set<string>>, key: string, instance: string): void {
  const instances = index.get(key) ?? new Set<string>();
  index.set(key, instances.add(instance));
}

function take(index: Map<string, Set<string>>, key: string, instance: string): void {
  const instances = index.get(key);
  if (instances?.delete(instance) && instances.size === 0) index.delete(key);
}
