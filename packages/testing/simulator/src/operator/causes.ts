/**
 * The faults and operator commands that justify resetting a node or stopping a service. A cause does not expire,
 * because the cluster may be unable to react for a long time. All are cleared once the cluster has settled.
 */
export class Causes {
  /** Nodes that have crashed, hung or lost power, with the time of the first occurrence. */
  readonly failed = new Map<string, number>();
  /** Nodes that have lost contact with a majority, with the time of the first occurrence. */
  readonly isolated = new Map<string, number>();
  /** Nodes that an operator has put in standby, shut down or removed. */
  readonly evacuated = new Set<string>();
  /** Nodes whose fencing an operator has requested. */
  readonly fenceRequests = new Set<string>();
  /** Services that have failed, or that an operator's command stops, moves or redefines. */
  readonly services = new Set<string>();
  /** Services that have been down at some point. */
  readonly interrupted = new Set<string>();
  /** Whether an operator's command affects every service. */
  affectsAll = false;
  /** Whether a fence device or the object store has failed, so that either node may win a tie. */
  arbiterFailed = false;

  /** Returns when a node first failed or was isolated, or undefined if it has been healthy. */
  faultySinceMs(host: string): number | undefined {
    const times = [this.failed.get(host), this.isolated.get(host)].filter((each) => each !== undefined);
    return times.length === 0 ? undefined : Math.min(...times);
  }

  get hasFaultyNode(): boolean {
    return this.failed.size > 0 || this.isolated.size > 0;
  }

  clear(): void {
    const { failed, isolated, evacuated, fenceRequests, services, interrupted } = this;
    for (const each of [failed, isolated, evacuated, fenceRequests, services, interrupted]) each.clear();
    this.affectsAll = false;
    this.arbiterFailed = false;
  }
}
