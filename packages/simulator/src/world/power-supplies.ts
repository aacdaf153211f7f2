const SUPPLIES_PER_HOST = 2;

/** The outlets of hosts with redundant power supplies. A host loses power only while all of its outlets are off. */
export class PowerSupplies {
  readonly #off = new Map<string, Set<string>>();

  switchOff(host: string, supply: string): void {
    this.#off.set(host, (this.#off.get(host) ?? new Set()).add(supply));
  }

  switchOn(host: string, supply: string): void {
    this.#off.get(host)?.delete(supply);
  }

  switchAllOn(host: string): void {
    this.#off.delete(host);
  }

  areAllOff(host: string): boolean {
    return this.#off.get(host)?.size === SUPPLIES_PER_HOST;
  }
}
