import type { AttributeChanges } from '@holdfast/protocol/log';

/** A node's transient attributes by name. */
export type OwnAttributes = Readonly<Record<string, string>>;

const NOTHING: OwnAttributes = {};

/**
 * The replicated transient attributes of the admitted nodes, which let agents on any node read them. Each node's own
 * `TransientAttributes` are authoritative; these are the values last committed to the log.
 */
export class ReplicatedAttributes {
  readonly #byNode = new Map<string, OwnAttributes>();

  of(node: string): OwnAttributes {
    return this.#byNode.get(node) ?? NOTHING;
  }

  change(node: string, changes: AttributeChanges): void {
    const values = { ...this.of(node) };
    for (const [name, value] of Object.entries(changes)) {
      if (value === null) delete values[name];
      else values[name] = value;
    }
    if (Object.keys(values).length === 0) this.#byNode.delete(node);
    else this.#byNode.set(node, values);
  }

  /** Drops a node's attributes because its incarnation has ended or is unreachable. */
  forget(node: string): void {
    this.#byNode.delete(node);
  }

  /** Returns the snapshot form; undefined if empty. */
  entries(): readonly (readonly [string, OwnAttributes])[] | undefined {
    return this.#byNode.size === 0 ? undefined : [...this.#byNode];
  }

  restore(entries: readonly (readonly [string, OwnAttributes])[] = []): void {
    this.#byNode.clear();
    for (const [node, values] of entries) this.#byNode.set(node, values);
  }
}

/** Returns the changes that turn `before` into `after`, or undefined if there are none. */
export function attributeChanges(before: OwnAttributes, after: OwnAttributes): AttributeChanges | undefined {
  const changes: Record<string, string | null> = {};
  for (const [name, value] of Object.entries(after)) if (before[name] !== value) changes[name] = value;
  for (const name of Object.keys(before)) if (after[name] === undefined) changes[name] = null;
  return Object.keys(changes).length === 0 ? undefined : changes;
}
