import type { Holder, Holding } from './command.ts';
import { holdingSubject } from './configuration-facts.ts';
import { bundleOfPart, type Definition } from './service-identity.ts';

/** Lives that may hold each exclusive instance (S2). */
export class Holdings {
  /** Exclusive instance -> lives that may hold it. No entry: nobody. */
  readonly holders = new Map<string, readonly Holder[]>();
  /** Exclusive instances of which a holder may get its copy by a live migration. */
  readonly arriving = new Set<string>();
  /** Resource -> instances and roles of it that have an entry. */
  readonly #instances = new Map<string, Set<string>>();
  /** Member -> instances that a life of it may hold. */
  readonly #heldAt = new Map<string, Set<string>>();

  restore(holders: Iterable<readonly [string, readonly Holder[]]>): void {
    for (const instance of [...this.holders.keys()]) this.#set(instance, []);
    for (const [instance, each] of holders) {
      this.#set(instance, each);
    }
  }

  /** True if a member may have an exclusive instance, other than those named. */
  mayHold(node: string, otherThan: readonly string[] = []): boolean {
    for (const [instance, holders] of this.holders)
      if (holders.some((each) => each.node === node) && !otherThan.includes(instance)) return true;
    return false;
  }

  /** Instances and roles of a resource that somebody may hold. */
  instancesOf(resource: string): Iterable<string> {
    return this.#instances.get(resource) ?? [];
  }

  /** The holdings of every instance and role of a primitive, or of every container and address of a bundle. */
  of({ kind, id }: Definition): Holding[] {
    const instances =
      kind === 'bundle'
        ? [...this.holders.keys()].filter((each) => bundleOfPart(each) === id)
        : [...this.instancesOf(id)];
    return instances
      .sort()
      .flatMap((instance) => (this.holders.get(instance) ?? []).map((each) => ({ instance, ...each })));
  }

  /** Instances that a life of this member may hold. */
  heldAt(node: string): Iterable<string> {
    return this.#heldAt.get(node) ?? [];
  }

  /** True if a life of a member, from this one on, may have any copy of a resource. */
  wasGranted(resource: string, node: string, sinceIncarnation: number): boolean {
    for (const instance of this.instancesOf(resource)) {
      const holders = this.holders.get(instance) ?? [];
      if (holders.some((each) => each.node === node && each.incarnation >= sinceIncarnation)) return true;
    }
    return false;
  }

  /** `index`: of the log entry that grants it. */
  add(index: number, { instance, node, incarnation, arriving, from }: Holding): void {
    const holders = this.holders.get(instance) ?? [];
    const known = holders.find((each) => each.node === node && each.incarnation === incarnation);
    if (known && !from && (known.arriving || !arriving)) return;
    const holder: Holder = {
      node,
      incarnation,
      ...(arriving ? { arriving, since: index } : {}),
      ...(from ? { from } : {}),
    };
    this.#set(instance, [...holders.filter((each) => each !== known), holder]);
  }

  remove({ instance, node, incarnation }: Holding): void {
    this.#keep(instance, (each) => each.node !== node || each.incarnation !== incarnation);
  }

  /** Everything that a member held up to one of its lives, but for the instances in `keeps`. */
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
    const { resource } = holdingSubject(instance);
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
