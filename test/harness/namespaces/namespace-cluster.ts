import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isUnheard, type StatusReport } from '../../../packages/client/src/index.ts';
import { loadConfiguration } from '../../../packages/lab/src/load-configuration.ts';
import { AddressObserver } from '../clients/address-observer.ts';
import { Machine } from './machine.ts';
import { PowerSwitch } from '../rack/power-switch.ts';
import { pause, until } from '../run-command.ts';
import { addressOf, Switch } from '../rack/switch.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** The virtual IP, which two hosts must never hold at the same time. */
export const VIRTUAL_IP = addressOf('public', 100);
/** Time that a fenced host takes to boot. */
const BOOT_MS = 2_000;

/** A cluster of real daemons in network namespaces, with a switch, a fence device and a client. Needs root. */
export class NamespaceCluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'holdfast-room-'));
  readonly network = new Switch();
  readonly machines: Machine[] = [];
  readonly power = new PowerSwitch((action, name) => this.#cyclePower(action, name));
  observer: AddressObserver | undefined;
  /** A hook that runs on each host after power-on, before its daemon starts. */
  equip: (machine: Machine) => Promise<void> = async () => undefined;
  readonly #booting = new Map<Machine, Promise<void>>();
  #closing = false;

  /**
   * Boots the hosts and forms the cluster. `root` is the build directory of the version to run. `form` replaces the
   * default way of joining the daemons into a cluster.
   */
  async open(
    count: number,
    settings: Readonly<Record<string, unknown>> = {},
    root = ROOT,
    form = () => this.#form(),
  ): Promise<void> {
    await this.network.start(join(this.directory, 'switch'));
    await this.power.listen(join(this.directory, 'power.sock'));
    const hosts = join(this.directory, 'hosts');
    const names = Array.from(
      { length: count },
      (_, index) => `${addressOf('link0', index + 1)} m${index + 1}\n`,
    );
    writeFileSync(hosts, `127.0.0.1 localhost\n${names.join('')}`);
    for (let index = 1; index <= count; index += 1) {
      const machine = new Machine({
        name: `m${index}`,
        directory: join(this.directory, `m${index}`),
        addresses: [addressOf('link0', index), addressOf('link1', index)],
        root,
        fenceAgents: fileURLToPath(new URL('../fence-agents', import.meta.url)),
        hosts,
        settings,
      });
      mkdirSync(machine.options.directory, { recursive: true });
      this.machines.push(machine);
    }
    await Promise.all(this.machines.map((machine) => this.boot(machine)));
    for (const machine of this.machines) await machine.awaitDaemon();
    await form();
    await this.settled();
    this.observer = new AddressObserver(this.network, VIRTUAL_IP);
  }

  async close(): Promise<void> {
    this.#closing = true;
    this.observer?.stop();
    this.power.stop();
    for (const machine of this.machines) {
      await this.#booting.get(machine)?.catch(() => undefined);
      await machine.powerOff();
    }
    this.network.stop();
    if (!process.env.HOLDFAST_KEEP) rmSync(this.directory, { recursive: true, force: true });
  }

  machine(name: string): Machine {
    const machine = this.machines.find((candidate) => candidate.name === name);
    if (!machine) throw new Error(`no machine ${name}`);
    return machine;
  }

  /**
   * Cuts the power of a host. The network is disconnected first, because the kernel takes up to a second to tear down a
   * namespace after its last process has died, and would reply for its addresses until then. A boot in progress is
   * completed first.
   */
  async powerOff(machine: Machine): Promise<void> {
    await this.#booting.get(machine)?.catch(() => undefined);
    await this.network.disconnect(machine);
    await machine.powerOff();
  }

  /** Powers a host on and starts its daemon. Does nothing if the host is already on. */
  async boot(machine: Machine): Promise<void> {
    const isBooting = this.#booting.get(machine);
    if (isBooting || machine.poweredOn) return isBooting;
    const booting = this.#switchOn(machine).finally(() => this.#booting.delete(machine));
    this.#booting.set(machine, booting);
    return booting;
  }

  async #switchOn(machine: Machine): Promise<void> {
    await machine.powerOn();
    await this.network.connect(machine, this.machines.indexOf(machine) + 1);
    await this.equip(machine);
    machine.startDaemon();
  }

  /** Returns the status from the first node that responds and has quorum. */
  async status(): Promise<StatusReport> {
    let last: unknown;
    for (const machine of this.machines) {
      if (!machine.poweredOn) continue;
      try {
        const status = await machine.client.status({ timeoutMs: 1000 });
        if (status.quorate && status.leader) return status;
      } catch (error) {
        last = error;
      }
    }
    throw last ?? new Error('no machine has a quorum');
  }

  /** Loads a configuration in crm syntax. */
  async configure(text: string): Promise<void> {
    const machine = this.machines.find((candidate) => candidate.poweredOn);
    if (!machine) throw new Error('no machine is powered on');
    await loadConfiguration(machine.client, text, 'room');
  }

  /** Returns the node on which a resource is started. */
  async holderOf(resource: string): Promise<string | undefined> {
    const report = (await this.status()).resources.find((candidate) => candidate.id === resource);
    return report?.role === 'Started' ? report.nodes[0] : undefined;
  }

  /** Waits until every node is online, every resource is running and the cluster is idle. */
  async settled(timeoutMs = 60_000): Promise<StatusReport> {
    return until('the cluster to settle', timeoutMs, async () => {
      // A node that has just reconnected still has a report from before it was declared lost, so ask the leader.
      const { leader } = await this.status();
      const status = await this.machine(leader ?? '').client.status({ timeoutMs: 1000 });
      const online = status.nodes.filter((node) => node.state === 'online' && node.voter).length;
      // A node that is about to be reset, or has just been reset, may still be reported as online.
      const powered = this.power.pending === 0 && this.machines.every(({ poweredOn }) => poweredOn);
      const idle = !status.transition || status.transition.state === 'idle';
      const running = status.resources.every(
        ({ role, agent }) => role === 'Started' || role === 'Promoted' || agent.startsWith('stonith:'),
      );
      // Before the first report of a new leader the status lists no resources.
      const isCurrent = status.leader === status.answeredBy && !isUnheard(status);
      if (isCurrent && powered && online === this.machines.length && idle && running) return status;
      throw new Error(
        JSON.stringify({ nodes: status.nodes, resources: status.resources, idle }).slice(0, 3000),
      );
    });
  }

  /** Returns the tail of every node's log, for a failing test. */
  logs(lines = 30): string {
    return this.machines
      .map((machine) => {
        const text = readFileSync(machine.logFile, 'utf8').trim().split('\n').slice(-lines).join('\n');
        return `--- ${machine.name}\n${text}`;
      })
      .join('\n');
  }

  async #form(): Promise<void> {
    const [first, ...others] = this.machines;
    if (!first) return;
    await first.client.init({ clusterName: 'room' });
    for (const machine of others) {
      const { token } = await until('a token', 20_000, () => first.client.token({ name: machine.name }));
      await machine.client.join(token, { timeoutMs: 30_000 });
    }
  }

  async #cyclePower(action: 'off' | 'on' | 'reboot', name: string): Promise<void> {
    const machine = this.machine(name);
    if (action !== 'on') await this.powerOff(machine);
    void this.#bootLater(machine);
  }

  async #bootLater(machine: Machine): Promise<void> {
    await pause(BOOT_MS);
    if (!this.#closing && !this.power.keepsOff.has(machine.name)) await this.boot(machine);
  }
}

/** Returns the configuration that most tests share: a fence device and the virtual IP. */
export function baseConfiguration(room: NamespaceCluster): string {
  const names = room.machines.map((machine) => machine.name).join(' ');
  return `
primitive fence stonith:fence_rack params socket="${join(room.directory, 'power.sock')}" \
  pcmk_host_list="${names}" pcmk_host_check=static-list op monitor interval=60s timeout=20s
primitive vip ocf:heartbeat:IPaddr2 params ip=${VIRTUAL_IP} cidr_netmask=24 nic=eth2 \
  op monitor interval=2s timeout=20s op start interval=0 timeout=20s op stop interval=0 timeout=20s
`;
}
