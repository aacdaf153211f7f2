/**
 * The reasons that faults and operators have given the cluster to reset a node or to stop a service. A cause does not
 * expire, because the cluster may be unable to react for a long time. All causes end when the cluster has settled.
 */
export class Causes {
  /** Nodes whose daemon has crashed or hung, or that have lost power, with the time at which that first happened. */
  readonly failed = new Map<string, number>();
  /** Nodes that have been out of contact with a majority, with the time at which that first happened. */
  readonly isolated = new Map<string, number>();
  /** Nodes that an operator has put in standby, shut down or removed. */
  readonly evacuated = new Set<string>();
  /** Nodes that an operator has asked the cluster to fence. */
  readonly fenceRequests = new Set<string>();
  /** Services that have failed, or that an operator's command stops, moves or redefines. */
  readonly services = new Set<string>();
  /** Services that have not been running at some time. */
  readonly interrupted = new Set<string>();
  /** An operator's command concerns every service. */
  affectsAll = false;
  /** A fence device or the object store has failed, so either node may win a tie. */
  arbiterFailed = false;

  /** Returns the time since which a node has been failed or isolated, or undefined if it has been healthy. */
  troubleSinceMs(host: string): number | undefined {
    const times = [this.failed.get(host), this.isolated.get(host)].filter((each) => each !== undefined);
    return times.length === 0 ? undefined : Math.min(...times);
  }

  get hasTrouble(): boolean {
    return this.failed.size > 0 || this.isolated.size > 0;
  }

  clear(): void {
    const { failed, isolated, evacuated, fenceRequests, services, interrupted } = this;
    for (const each of [failed, isolated, evacuated, fenceRequests, services, interrupted]) each.clear();
    this.affectsAll = false;
    this.arbiterFailed = false;
  }
}
