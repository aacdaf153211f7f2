import { bundleOfPart, type Definition, ownershipSubject } from '@holdfast/model';
import { assert } from '@holdfast/ports';
import type { Holder, OwnershipRecord } from '@holdfast/protocol/log';

/** The ownership records: the node incarnations that may be running each instance and promoted role (S2). */
export class OwnershipRecords {
  /** Per instance, the incarnations that may be running it. An instance without owners has no entry. */
  readonly holders = new Map<string, readonly Holder[]>();
  /** Exclusive instances that an owner may receive by live migration. */
  readonly arriving = new Set<string>();
  /** Per resource, its instances and roles that have owners. */
  readonly #instances = new Map<string, Set<string>>();
  /** Per node, the instances that any of its incarnations owns. */
  readonly #heldAt = new Map<string, Set<string>>();

  restore(holders: Iterable<readonly [string, readonly Holder[]]>): void {
    for (const instance of [...this.holders.keys()]) this.#set(instance, []);
    for (const [instance, each] of holders) {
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
        ? [...this.holders.keys()].filter((each) => bundleOfPart(each) === id)
        : [...this.instancesOf(id)];
    return instances
      .sort()
      .flatMap((instance) => (this.holders.get(instance) ?? []).map((each) => ({ instance, ...each })));
  }

  /** Returns the instances that any incarnation of this node owns. */
  heldAt(node: string): Iterable<string> {
    return this.#heldAt.get(node) ?? [];
  }

  /** Returns true if the given or a later incarnation of a node owns any instance of a resource. */
  wasGranted(resource: string, node: string, sinceIncarnation: number): boolean {
    for (const instance of this.instancesOf(resource)) {
      const holders = this.holders.get(instance) ?? [];
      if (holders.some((each) => each.node === node && each.incarnation >= sinceIncarnation)) return true;
    }
    return false;
  }

  /** Adds an ownership record. `index` is the log index of the grant. */
  add(index: number, { instance, node, incarnation, arriving, from }: OwnershipRecord): void {
    const holders = this.holders.get(instance) ?? [];
    const [known, twin] = holders.filter((each) => each.node === node && each.incarnation === incarnation);
    assert(twin === undefined, 'an incarnation must own an instance only once', { instance, node });
    if (known && !from && (known.arriving || !arriving)) return;
    const holder: Holder = {
      node,
      incarnation,
      ...(arriving ? { arriving, since: index } : {}),
      ...(from ? { from } : {}),
    };
    this.#set(instance, [...holders.filter((each) => each !== known), holder]);
  }

  remove({ instance, node, incarnation }: OwnershipRecord): void {
    this.#keep(instance, (each) => each.node !== node || each.incarnation !== incarnation);
  }

  /** Releases a node's ownership records up to an incarnation, except for the instances in `keeps`. */
  releaseNode(node: string, upToIncarnation: number, keeps: readonly string[] = []): void {
    for (const instance of [...this.holders.keys()]) {
      if (keeps.includes(instance)) continue;
      this.#keep(instance, (each) => each.node !== node || each.incarnation > upToIncarnation);
    }
  }

  #keep(instance: string, stays: (holder: Holder) => boolean): void {
    const holders = this.holders.get(instance);
    if (!holders) return;
    const kept = holders.filter(stays);
    if (kept.length < holders.length) this.#set(instance, kept);
  }

  #set(instance: string, holders: readonly Holder[]): void {
    const { resource } = ownershipSubject(instance);
    for (const { node } of this.holders.get(instance) ?? []) take(this.#heldAt, node, instance);
    for (const { node } of holders) put(this.#heldAt, node, instance);
    if (holders.some(({ arriving }) => arriving)) this.arriving.add(instance);
    else this.arriving.delete(instance);
    if (holders.length > 0) {
      this.holders.set(instance, holders);
      put(this.#instances, resource, instance);
    } else {
      this.holders.delete(instance);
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
