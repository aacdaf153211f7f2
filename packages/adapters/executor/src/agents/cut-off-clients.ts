import {
  type Configuration,
  OCF,
  parseBoolean,
  ResolvedResources,
  resourceIdOf,
  virtualIpsOf,
} from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { foreignAddressOf } from './address-link.ts';
import { HostLinks, LINK_QUERY } from './host-links.ts';
import type { InvocationHost } from './invocation.ts';

/** The kernel limits the size of a filter. */
const ADDRESSES_PER_CALL = 50;
const LIMITS = { env: {}, graceMs: 100, killWaitMs: 1000 } as const;

/**
 * Ends the connections of addresses whose link has failed, when a stop begins on this node. A server stops before its
 * address, and would wait for clients that cannot reach it any more.
 */
export class CutOffClients {
  readonly #spawner: SpawnerClient;
  readonly #applied: InvocationHost['applied'];
  /** The addresses of each resource whose last monitor has found a link down. */
  readonly #failed = new Map<string, readonly string[]>();

  constructor(spawner: SpawnerClient, applied: InvocationHost['applied']) {
    this.#spawner = spawner;
    this.#applied = applied;
  }

  operationFinished(run: AgentRun, rcCode: number): void {
    this.#failed.delete(run.resource);
    if (run.intervalMs === 0 || rcCode !== OCF.invalidParameter) return;
    const { reset_connections: resets = '', CRM_meta_on_fail: onFail = '' } = run.attributes;
    if (parseBoolean(resets) === false || ['ignore', 'block'].includes(onFail)) return;
    const own = virtualIpsOf(run, run.attributes).map(({ address }) => address);
    this.#failed.set(run.resource, [foreignAddressOf(run) ?? own].flat());
  }

  /** The stop does not wait for this, and a failure costs only time. */
  async stopBegins({ resource }: AgentRun): Promise<void> {
    this.#failed.delete(resource);
    const configuration = this.#applied?.();
    if (this.#failed.size === 0 || configuration === undefined) return;
    const addresses = managedOf(configuration, this.#failed);
    this.#failed.clear();
    if (addresses.length === 0) return;
    // The link may have returned, and a set of addresses can be on several.
    const links = HostLinks.from(await this.#run(LINK_QUERY.file, LINK_QUERY.args));
    const dead = addresses.filter((address) => links?.problemOf(address));
    for (const some of Map.groupBy(dead, (_, at) => Math.floor(at / ADDRESSES_PER_CALL)).values()) {
      // A client on this host is not cut off.
      const filters = some.map((each) => (each.includes(':') ? `[${each}]` : each));
      const filter = filters.map((each) => `( src ${each} and not dst ${each} )`).join(' or ');
      await this.#run('ss', ['--kill', '--tcp', '--numeric', 'state', 'connected', `( ${filter} )`]);
    }
  }

  #run(file: string, args: readonly string[]): Promise<SpawnReport> {
    return new Promise((resolve) => this.#spawner.run({ ...LINK_QUERY, ...LIMITS, file, args }, resolve));
  }
}

/** An unmanaged address stays, and its clients can go on when the link returns. */
function managedOf(configuration: Configuration, failed: ReadonlyMap<string, readonly string[]>): string[] {
  const resolved = ResolvedResources.of(configuration);
  return [...failed].flatMap(([instance, addresses]) => {
    const flag = (name: string) => parseBoolean(resolved.meta(resourceIdOf(instance)).get(name) ?? '');
    return flag('is-managed') === false || flag('maintenance') ? [] : addresses;
  });
}
