import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AddressObserver } from '../clients/address-observer.ts';
import type { TestCluster, TestNode } from '../test-cluster.ts';
import { pause } from '../timing.ts';
import { Bmc } from './bmc.ts';
import { freeze } from './freeze.ts';
import { PowerSwitch } from './power-switch.ts';
import { addressOf, NETWORKS, type Network, Switch } from './switch.ts';

/** The virtual IP, which two hosts must never hold at the same time. */
export const VIRTUAL_IP = addressOf('public', 100);

const CLUSTER_LINKS: readonly Network[] = ['link0', 'link1'];

/** A node with a network namespace of its own. */
export interface RackHost extends TestNode {
  readonly poweredOn: boolean;
  /** The PID of the host's init process, as seen from outside. */
  readonly pid: number;
  powerOff(): Promise<void>;
}

/** Hosts with a network switch, a fence device and a client. Subclasses decide what the hosts run. Needs root. */
export abstract class Rack<Host extends RackHost> implements TestCluster<Host> {
  readonly directory = mkdtempSync(join(tmpdir(), 'holdfast-rack-'));
  readonly network = new Switch();
  readonly machines: Host[] = [];
  readonly power = new PowerSwitch(
    (action, name) => this.#cyclePower(action, name),
    (name) => this.machine(name).poweredOn,
  );
  /** Empty until `startBmcs`. */
  readonly bmcs = new Map<Host, Bmc>();
  observer: AddressObserver | undefined;
  /** Time that a fenced host takes to boot. Milliseconds. */
  bootMs = 2_000;
  readonly #booting = new Map<Host, Promise<void>>();
  readonly #stopping = new Map<Host, Promise<void>>();
  #closing = false;

  /** The socket of the fence device. */
  get powerSocket(): string {
    return join(this.directory, 'power.sock');
  }

  machine(name: string): Host {
    const machine = this.machines.find((candidate) => candidate.name === name);
    if (!machine) throw new Error(`there is no host ${name}`);
    return machine;
  }

  /** A boot in progress is completed first. */
  async powerOff(machine: Host): Promise<void> {
    await this.#booting.get(machine)?.catch(() => undefined);
    const stopping = this.switchOff(machine).then(() => this.#reportPower(machine, false));
    const all = Promise.allSettled([this.#stopping.get(machine), stopping]).then(() => {
      if (this.#stopping.get(machine) === all) this.#stopping.delete(machine);
    });
    this.#stopping.set(machine, all);
    await stopping;
  }

  /** Freezes all processes of a host and silences it on all networks, until it is powered off. */
  async hang(machine: Host): Promise<void> {
    freeze(machine.pid);
    await this.cut(machine, NETWORKS);
  }

  /** A power-off in progress is completed first, because it would kill the host in the middle of its boot. */
  async boot(machine: Host): Promise<void> {
    while (this.#stopping.has(machine)) await this.#stopping.get(machine);
    const inProgress = this.#booting.get(machine);
    if (inProgress || machine.poweredOn || this.#closing) return inProgress;
    this.#reportPower(machine, true);
    const connect = () => this.network.connect(machine, this.machines.indexOf(machine) + 1);
    const booting = this.switchOn(machine, connect).finally(() => this.#booting.delete(machine));
    this.#booting.set(machine, booting);
    return booting;
  }

  cut(machine: Host, networks = CLUSTER_LINKS): Promise<void> {
    return this.network.cut(machine, networks);
  }

  heal(machine: Host, networks = CLUSTER_LINKS): Promise<void> {
    return this.network.heal(machine, networks);
  }

  spawnClient(command: string, ...args: string[]): ChildProcess {
    return this.network.spawnInteractive(command, ...args);
  }

  /** Starts the client that measures outages and second holders of an address. */
  observe(address = VIRTUAL_IP): AddressObserver {
    this.observer?.stop();
    this.observer = new AddressObserver(this.network, address);
    return this.observer;
  }

  async close(): Promise<void> {
    this.#closing = true;
    this.observer?.stop();
    this.power.stop();
    for (const bmc of this.bmcs.values()) bmc.stop();
    for (const machine of this.machines) {
      await this.#booting.get(machine)?.catch(() => undefined);
      await machine.powerOff();
    }
    this.network.stop();
    if (!process.env.HOLDFAST_KEEP) await this.removeFiles();
  }

  /** Starts the network switch and the fence device, and boots these hosts. */
  protected async powerUp(machines: readonly Host[] = this.machines): Promise<void> {
    await this.network.start(join(this.directory, 'switch'));
    await this.power.listen(this.powerSocket);
    await Promise.all(machines.map((machine) => this.boot(machine)));
  }

  /** Gives each host a BMC. Call it after `powerUp`. */
  protected async startBmcs(): Promise<void> {
    for (const [at, machine] of this.machines.entries()) {
      const bmc = new Bmc(join(this.directory, `bmc-${machine.name}`));
      bmc.isOn = machine.poweredOn;
      this.bmcs.set(machine, bmc);
      await bmc.start(this.network, at + 1, (action) => void this.#obeyBmc(action, machine, bmc));
    }
  }

  /** Powers a host on, calls `connect` to attach it to the switch, and starts its software. */
  protected abstract switchOn(machine: Host, connect: () => Promise<void>): Promise<void>;

  /**
   * The network is disconnected first, because the kernel takes up to a second to tear down a namespace after its last
   * process has died, and would reply for its addresses until then. The processes are frozen meanwhile, or they would
   * record the loss of their interfaces.
   */
  protected async switchOff(machine: Host): Promise<void> {
    if (machine.poweredOn) freeze(machine.pid);
    await this.network.disconnect(machine);
    await machine.powerOff();
  }

  /** Resets a host as its watchdog does. */
  protected async reset({ name }: Host): Promise<void> {
    this.power.executed.push({ action: 'watchdog', machine: name, atMs: Date.now() });
    await this.#cyclePower('reboot', name);
  }

  protected async removeFiles(): Promise<void> {
    rmSync(this.directory, { recursive: true, force: true });
  }

  async #cyclePower(action: 'off' | 'on' | 'reboot', name: string): Promise<void> {
    const machine = this.machine(name);
    if (action !== 'on') await this.powerOff(machine);
    if (action !== 'off') void this.#bootLater(machine);
  }

  async #obeyBmc(action: 'off' | 'on', machine: Host, bmc: Bmc): Promise<void> {
    if (this.#closing || (action === 'on' && bmc.hasDeadMainboard)) return;
    if (action === 'on') {
      bmc.isOn = true;
      return this.#bootLater(machine);
    }
    await this.powerOff(machine);
    this.power.executed.push({ action, machine: machine.name, atMs: Date.now() });
  }

  #reportPower(machine: Host, isOn: boolean): void {
    const bmc = this.bmcs.get(machine);
    if (bmc && !this.#closing) bmc.isOn = isOn;
  }

  async #bootLater(machine: Host): Promise<void> {
    await pause(this.bootMs);
    if (this.bmcs.get(machine)?.isOn === false) return;
    if (!this.#closing && !this.power.keepsOff.has(machine.name)) await this.boot(machine);
  }
}
