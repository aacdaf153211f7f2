import { type ChildProcess, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { StatusReport } from '../../../packages/libraries/client/src/index.ts';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { ROOT } from '../../harness/paths.ts';
import { CLIENT_ADDRESS, NETWORKS } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { until } from '../../harness/timing.ts';

/** The shape of a cluster. With `witness`, watchdogs and a witness object replace the fence device. */
export interface ClusterSetup {
  readonly nodes: number;
  readonly witness: boolean;
}

/** The detection timeout, long enough for a busy host that runs several of these clusters. Milliseconds. */
export const DETECTION_MS = 3000;
/** The locks of the services: each is held by exactly one process while the cluster is healthy. */
const LOCKS = ['db', 'web', 'one', 'primary', 'site'];
const STORE_PORT = 9000;

const inHarness = (path: string) => fileURLToPath(new URL(`../../harness/${path}`, import.meta.url));

/** A cluster whose services hold kernel locks, so that a second instance is detected from outside. */
export class LockCheckedCluster extends NamespaceCluster {
  /** The nodes that were reset by their watchdog. */
  readonly #selfFenced: string[] = [];
  readonly #watchdogs = new Map<Machine, WatchdogDevice>();
  readonly #shared = join(this.directory, 'shared');
  #store: ChildProcess | undefined;

  /** @param root the build directory of the version to run */
  async start({ nodes, witness }: ClusterSetup, root = ROOT): Promise<void> {
    mkdirSync(this.#shared);
    this.equip = (machine) => this.#equip(machine, witness);
    await this.open(
      nodes,
      {
        heartbeatIntervalMs: 500,
        detectionTimeoutMs: DETECTION_MS,
        agentDirs: [inHarness('resource-agents')],
        ...(witness ? { watchdog: WatchdogDevice.path } : {}),
      },
      root,
    );
    await this.configure(this.#configuration(witness));
    if (witness) {
      const words = [inHarness('rack/object-server.mjs'), CLIENT_ADDRESS, String(STORE_PORT)];
      this.#store = this.network.spawnInteractive(process.execPath, ...words);
      await once(this.#store.stdout!, 'data');
      await this.machines[0]?.holdfast(`cluster tiebreaker http://${CLIENT_ADDRESS}:${STORE_PORT}/shop/ha`);
    }
  }

  override async close(): Promise<void> {
    this.#store?.kill();
    for (const device of this.#watchdogs.values()) device.stop();
    await super.close();
  }

  /** Returns the nodes that have been reset so far by the fence device or by a watchdog. */
  resets(): { readonly fenced: string[]; readonly selfFenced: string[] } {
    return { fenced: this.power.executed.map(({ machine }) => machine), selfFenced: [...this.#selfFenced] };
  }

  /** Reads `violations` (duplicate instances) or `journal` (starts, stops, promotions and demotions). */
  lines(file: 'violations' | 'journal'): string[] {
    const path = join(this.#shared, file);
    return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  }

  /** Returns the services whose lock no process holds. */
  unheldLocks(): string[] {
    return LOCKS.filter(
      (place) => spawnSync('flock', ['-n', join(this.#shared, `${place}.lock`), 'true']).status === 0,
    );
  }

  /** Deletes all witness objects from the object store, as a lifecycle rule would. */
  async expireWitnessObjects(): Promise<void> {
    if (this.#store)
      await this.network.run('curl', '-sX', 'DELETE', `http://${CLIENT_ADDRESS}:${STORE_PORT}/`);
  }

  /** Repairs links, power and daemons, and waits until every node is an online voter. */
  async repair(): Promise<StatusReport> {
    return until('every node to be online', 180_000, async () => {
      for (const machine of this.machines) await this.#repair(machine);
      const statuses = await Promise.all(
        this.machines.map(({ client }) => client.status({ timeoutMs: 2000 })),
      );
      const isWhole = ({ leader, nodes }: StatusReport) =>
        leader !== null && nodes.every(({ state, voter }) => state === 'online' && voter);
      if (this.power.pending === 0 && statuses.every(isWhole)) return statuses[0];
      throw new Error(JSON.stringify(statuses.map(({ nodes, warnings }) => ({ nodes, warnings }))));
    });
  }

  async #repair(machine: Machine): Promise<void> {
    await this.boot(machine);
    await this.network.heal(machine, NETWORKS);
    if (await this.isDaemonAlive(machine)) return;
    machine.startDaemon();
    await machine.awaitDaemon(30_000);
  }

  async isDaemonAlive(machine: Machine): Promise<boolean> {
    if (!machine.poweredOn) return false;
    const found = await machine.exec('pgrep', '-f', 'holdfastd.*--config').catch(() => '');
    return found !== '';
  }

  async #equip(machine: Machine, hasWatchdog: boolean): Promise<void> {
    if (!hasWatchdog) return;
    this.#watchdogs.get(machine)?.stop();
    const device = new WatchdogDevice(machine, async () => {
      if (!machine.poweredOn) return;
      this.#selfFenced.push(machine.name);
      await this.powerOff(machine);
      await this.boot(machine);
    });
    this.#watchdogs.set(machine, device);
    await device.install();
  }

  #configuration(witness: boolean): string {
    const names = this.machines.map(({ name }) => name).join(' ');
    const agent = (id: string, place: string, more = '') =>
      `primitive ${id} ocf:test:locked params place=${place} shared=${this.#shared} ${more} op monitor interval=4s`;
    const socket = join(this.directory, 'power.sock');
    return [
      witness
        ? `property fencing-watchdog-timeout=${WatchdogDevice.timeoutMs / 1000}s`
        : `primitive fence stonith:fence_rack meta provides=power params socket="${socket}" pcmk_host_list="${names}"`,
      'property no-quorum-policy=stop fencing-timeout=10s',
      'rsc_defaults resource-stickiness=1',
      agent('db', 'db'),
      agent('web', 'web'),
      'order db-then-web Mandatory: db web',
      agent('one', 'one'),
      'clone one-clone one meta clone-max=1',
      agent('pg', 'primary', 'stateful=true op monitor interval=3s role=Promoted'),
      'clone pg-clone pg meta promotable=true',
      'location pg-may-lead pg-clone rule role=Promoted 10: defined #uname',
      agent('site', 'site'),
      'rsc_ticket site-needs-main main: site loss-policy=stop',
    ].join('\n');
  }
}
