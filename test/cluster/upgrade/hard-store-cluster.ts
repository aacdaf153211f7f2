import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusReport } from '@holdfast/client';
import { onTestFinished } from 'vitest';
import { Machine } from '../../harness/namespaces/machine.ts';
import { ROOT } from '../../harness/paths.ts';
import { Switch } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { until } from '../../harness/timing.ts';
import { unpack } from './released-stores.ts';

/** The hard stores need root for their network namespaces, and Pacemaker's test agents. */
export const CAN_RUN = process.getuid?.() === 0 && existsSync('/usr/lib/ocf/resource.d/pacemaker/Dummy');

/** Hosts with the state directories of one of the hard stores. They are removed at the end of the test. */
export class HardStoreCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-hard-'));
  readonly #released = join(this.#directory, 'released');
  readonly #network = new Switch();
  readonly #machines = new Map<string, Machine>();
  readonly #watchdogs: WatchdogDevice[] = [];

  /** Powers the named hosts on, without starting their daemons. */
  static async powerOn(archive: string, names: readonly string[]): Promise<HardStoreCluster> {
    const cluster = new HardStoreCluster();
    onTestFinished(() => cluster.#remove());
    unpack(archive, cluster.#released);
    await cluster.#network.start(join(cluster.#directory, 'switch'));
    for (const name of names) await cluster.#boot(name);
    return cluster;
  }

  get machines(): Machine[] {
    return [...this.#machines.values()];
  }

  /** What `configure show` printed before the power loss. */
  get recordedConfiguration(): string {
    return readFileSync(join(this.#released, 'configure-show.txt'), 'utf8');
  }

  machine(name: string): Machine {
    return this.#machines.get(name)!;
  }

  status(): Promise<StatusReport> {
    return this.machine('n1').client.status({ timeoutMs: 2000 });
  }

  /** Returns the state files of the agents, which exist while a resource runs, as `NODE:FILE`. */
  async stateFiles(): Promise<string[]> {
    const files: string[] = [];
    for (const machine of this.machines) {
      const found = await machine.exec(
        'find',
        '/run',
        '-name',
        '*.state',
        '-printf',
        `${machine.name}:%f\\n`,
      );
      files.push(...found.split('\n').filter(Boolean));
    }
    return files;
  }

  /** Waits until the status shows each of the resources on some node. */
  async awaitRunning(ids: readonly string[]): Promise<void> {
    await until('the resources', 60_000, async () => {
      const { resources, waits } = await this.status();
      const down = ids.filter((id) => !resources.some((each) => each.id === id && each.nodes.length > 0));
      if (down.length > 0)
        throw new Error(`not started: ${down.join(', ')}; waits: ${JSON.stringify(waits)}`);
      return true;
    });
  }

  async #boot(name: string): Promise<void> {
    const index = Number(name.slice(1));
    const state = join(this.#released, 'state', name);
    const { links: _, ...settings } = JSON.parse(readFileSync(`${state}.holdfast.json`, 'utf8'));
    const directory = join(this.#directory, name);
    const addresses = [`10.0.0.${index}`];
    const machine = new Machine({
      name,
      directory,
      addresses,
      root: ROOT,
      fenceAgents: this.#released,
      settings,
    });
    this.#machines.set(name, machine);
    await machine.powerOn();
    await this.#network.connect(machine, index);
    await machine.exec('ip', 'address', 'add', `10.0.0.${index}/24`, 'dev', 'eth0');
    cpSync(state, join(directory, 'state'), { recursive: true });
    if (settings.watchdog === undefined) return;
    const watchdog = new WatchdogDevice(machine, () => machine.powerOff());
    this.#watchdogs.push(watchdog);
    await watchdog.install();
    await watchdog.makeAdjustable();
  }

  async #remove(): Promise<void> {
    for (const watchdog of this.#watchdogs) watchdog.stop();
    for (const machine of this.machines) await machine.powerOff();
    this.#network.stop();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
