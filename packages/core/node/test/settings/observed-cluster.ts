import { CrmCluster } from '@holdfast/in-memory-cluster';
import type { AgentRun, FenceRun } from '@holdfast/ports';
import { expect, test } from 'vitest';

export const PAIR = ['n1', 'n2'];
export const DEVICE =
  'primitive power stonith:fence_test meta provides=power params pcmk_host_list="n1 n2 n3 n4 n5"';
/** The wall clock of the in-memory hosts at time 0, in epoch milliseconds. */
export const EPOCH_MS = 1_900_000_000_000;

/** An in-memory cluster that records the calls that its agents receive. */
export class ObservedCluster extends CrmCluster {
  readonly calls: (AgentRun & { readonly host: string; readonly atMs: number })[] = [];
  readonly fenceCalls: (FenceRun & { readonly host: string; readonly atMs: number })[] = [];

  /** @param prepare runs before the configuration is loaded */
  constructor(text: string, nodes?: readonly string[], prepare?: (cluster: ObservedCluster) => void) {
    super('', nodes);
    this.onRun = (host, run) => this.calls.push({ ...run, host, atMs: this.nowMs });
    this.onFence = (host, run) => this.fenceCalls.push({ ...run, host, atMs: this.nowMs });
    prepare?.(this);
    this.load(text, 3000);
  }

  callsOf(operation: string, resource?: string): ObservedCluster['calls'] {
    return this.calls.filter(
      (each) => each.operation === operation && each.resource === (resource ?? each.resource),
    );
  }

  /** Returns the largest number of calls of an operation that began within half a second. */
  atOnce(operation: string): number {
    const times = this.callsOf(operation).map(({ atMs }) => atMs);
    return Math.max(
      0,
      ...times.map((atMs) => times.filter((each) => each >= atMs && each < atMs + 500).length),
    );
  }

  /** Makes an operation of these resources take this long on every host. */
  slowDown(operation: string, resources: readonly string[], forMs = 1000): void {
    for (const host of this.hosts.keys())
      for (const resource of resources) this.slow.set(`${host} ${operation} ${resource}`, forMs);
  }

  /** Runs the cluster for a while, and returns the hosts on which a resource is then active. */
  placeOf(resource: string, afterMs = 0): string {
    this.run(afterMs);
    return this.where(resource).join(' ');
  }

  /** Ends the process of a resource, and gives the cluster time to react. */
  crash(host: string, resource: string, settleMs = 4000): this {
    this.host(host).active.delete(resource);
    this.run(settleMs);
    return this;
  }

  /** Loads more statements. */
  with(text: string, settleMs = 3000): this {
    this.load(text, settleMs);
    return this;
  }
}

/** Returns a monitored primitive that prefers n1. `rest` follows the attributes of the monitor. */
export function web(rest = '', id = 'web'): string {
  return `primitive ${id} ocf:test:Dummy op monitor interval=1s ${rest}\nlocation ${id}-home ${id} 100: n1`;
}

/** A scenario that runs once without a setting and once with it, and the result of each run. */
export type Comparison = readonly [
  title: string,
  setting: string,
  scenario: (setting: string) => unknown,
  results: readonly [without: unknown, withIt: unknown],
];

/** Defines one test for each comparison. `wrap` turns the setting into what the scenario receives. */
export function compare(wrap: (setting: string) => string, comparisons: readonly Comparison[]): void {
  for (const [title, setting, scenario, results] of comparisons)
    test(title, async () => {
      expect(results[0]).not.toEqual(results[1]);
      expect([await scenario(''), await scenario(wrap(setting))]).toEqual(results);
    });
}
