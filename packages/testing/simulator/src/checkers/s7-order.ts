import type { Report } from './finding.ts';

/**
 * S7: a dependent resource does not start before its dependency is actually active. A start is judged by what the
 * leader could know when it first sent the command (see `LeaderKnowledge`). A dependency that stopped later, or whose failure
 * had not been reported yet, is no violation. There is no grace period.
 */
export class OrderChecker {
  readonly #dependencies: ReadonlyMap<string, readonly string[]>;
  readonly #isActive: (resource: string) => boolean;
  readonly #mayBelieve: (leader: string, resource: string) => boolean;
  readonly #report: Report;
  /** For each start command sent as a message, the dependencies that were missing at that time. */
  readonly #ordered = new Map<string, readonly string[]>();

  constructor(options: {
    /** The resources that must be active before each dependent starts. */
    dependencies: ReadonlyMap<string, readonly string[]>;
    isActive: (resource: string) => boolean;
    /** Returns true if a leader may consider a resource active. */
    mayBelieve: (leader: string, resource: string) => boolean;
    report: Report;
  }) {
    this.#dependencies = options.dependencies;
    this.#isActive = options.isActive;
    this.#mayBelieve = options.mayBelieve;
    this.#report = options.report;
  }

  /** Records a start command sent to another host. @param order identifies it across retransmissions */
  startOrdered(leader: string, resource: string, order: string): void {
    if (!this.#dependencies.has(resource) || this.#ordered.has(order)) return;
    this.#ordered.set(order, this.#lacking(leader, resource));
  }

  /** Checks a start. `order` is the id of its command, or undefined if the host is the leader and issued it locally. */
  startCommanded(host: string, resource: string, order: string | undefined): void {
    const known = order === undefined ? undefined : this.#ordered.get(order);
    for (const dependency of known ?? this.#lacking(host, resource)) {
      if (this.#isActive(dependency)) continue;
      this.#report('S7-order', `start of ${resource} on ${host} although ${dependency} is not active`);
    }
  }

  #lacking(leader: string, resource: string): readonly string[] {
    const needed = this.#dependencies.get(resource) ?? [];
    return needed.filter((each) => !this.#isActive(each) && !this.#mayBelieve(leader, each));
  }
}
