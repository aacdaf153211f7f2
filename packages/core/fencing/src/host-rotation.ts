/**
 * Chooses the node that runs a fencing step, round robin. Every eligible node is tried once, best first, because often
 * only some nodes can reach a device. The rotation repeats while attempts remain, skipping nodes that timed out.
 */
export class HostRotation {
  readonly #timedOut = new Set<string>();
  #tried = new Set<string>();
  #runs = 0;

  /** Returns the next node from `hosts` (best first). Nodes are repeated until `attempts` runs are made. */
  next(hosts: readonly string[], attempts: number): string | undefined {
    const responsive = hosts.filter((host) => !this.#timedOut.has(host));
    const fresh = responsive.find((host) => !this.#tried.has(host));
    return fresh ?? (this.#runs < attempts ? responsive[0] : undefined);
  }

  markStarted(host: string): void {
    this.#runs++;
    if (this.#tried.has(host)) this.#tried = new Set();
    this.#tried.add(host);
  }

  markTimedOut(host: string): void {
    this.#timedOut.add(host);
  }
}
