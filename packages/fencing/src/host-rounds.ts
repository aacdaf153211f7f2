/**
 * Chooses the node that runs a fencing step, round robin. Every eligible node is tried once, best first, because often
 * only some nodes can reach a device. The rotation repeats while attempts remain, skipping nodes that timed out.
 */
export class HostRounds {
  readonly #silent = new Set<string>();
  #asked = new Set<string>();
  #runs = 0;

  /** Returns the next node from `hosts` (best first). Nodes are repeated until `attempts` runs are made. */
  next(hosts: readonly string[], attempts: number): string | undefined {
    const answering = hosts.filter((host) => !this.#silent.has(host));
    const fresh = answering.find((host) => !this.#asked.has(host));
    return fresh ?? (this.#runs < attempts ? answering[0] : undefined);
  }

  begun(host: string): void {
    this.#runs++;
    if (this.#asked.has(host)) this.#asked = new Set();
    this.#asked.add(host);
  }

  gaveNoAnswer(host: string): void {
    this.#silent.add(host);
  }
}
