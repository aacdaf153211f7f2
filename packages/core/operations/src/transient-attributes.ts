import { INFINITY_SCORE, nextAttributeValue, scoreOr } from '@holdfast/model';

/**
 * This node's attributes that last until its host reboots: fail counts, and those set with the `reboot` lifetime. They
 * survive a restart of the daemon (see `PersistedNodeState`).
 */
export class TransientAttributes {
  readonly #values: Map<string, string>;
  /** Incremented on every change. */
  version = 0;
  readonly #dampeningMs = new Map<string, number>();

  /** @param restored the attributes of an earlier incarnation on the same boot */
  constructor(restored: Readonly<Record<string, string>>) {
    this.#values = new Map(Object.entries(restored));
  }

  clear(): void {
    if (this.#values.size > 0) this.version++;
    this.#values.clear();
  }

  get(name: string): string | undefined {
    return this.#values.get(name);
  }

  /** The dampening delay per attribute name, in milliseconds; undefined if no attribute is dampened. */
  get dampening(): Readonly<Record<string, number>> | undefined {
    return this.#dampeningMs.size === 0 ? undefined : Object.fromEntries(this.#dampeningMs);
  }

  /** Sets the dampening delay of an attribute. With 0, changes take effect at once. */
  dampen(name: string, forMs: number): void {
    if (forMs > 0) this.#dampeningMs.set(name, forMs);
    else this.#dampeningMs.delete(name);
  }

  /** Sets an attribute for an agent or operator. `value++` and `value+=N` add to it; a non-number counts as 0. */
  update(name: string, text: string | null): void {
    this.set(name, text === null ? null : nextAttributeValue(text, this.#values.get(name)));
  }

  set(name: string, value: string | null): void {
    if (value === null) {
      if (this.#values.delete(name)) this.version++;
    } else if (this.#values.get(name) !== value) {
      this.#values.set(name, value);
      this.version++;
    }
  }

  /** Increments an operation's fail count. A fatal failure sets it to INFINITY. */
  countFailure(options: {
    resource: string;
    operation: string;
    intervalMs: number;
    fatal: boolean;
    wallSeconds: number;
  }): void {
    const { resource, operation, intervalMs, fatal, wallSeconds } = options;
    const suffix = `${resource}#${operation}_${intervalMs}`;
    const known = this.#values.get(`fail-count-${suffix}`);
    const next = fatal ? INFINITY_SCORE : scoreOr(known, 0) + 1;
    this.set(`fail-count-${suffix}`, next >= INFINITY_SCORE ? 'INFINITY' : String(next));
    this.set(`last-failure-${suffix}`, String(wallSeconds));
  }

  hasFailures(resource: string): boolean {
    return [...this.#values.keys()].some((name) => name.startsWith(`fail-count-${resource}#`));
  }

  /** Clears the fail counts that match the given filters, or all of them. Returns whether there were any. */
  clearFailures(resource?: string, operation?: string, intervalMs?: number): boolean {
    const before = this.version;
    for (const name of [...this.#values.keys()]) {
      const match = /^(?:fail-count|last-failure)-(.+)#(.+)_(\d+)$/.exec(name);
      if (!match) continue;
      if (resource !== undefined && match[1] !== resource) continue;
      if (operation !== undefined && match[2] !== operation) continue;
      if (intervalMs !== undefined && Number(match[3]) !== intervalMs) continue;
      this.set(name, null);
    }
    return this.version !== before;
  }

  toRecord(): Record<string, string> {
    return Object.fromEntries([...this.#values].sort(([left], [right]) => (left < right ? -1 : 1)));
  }
}
