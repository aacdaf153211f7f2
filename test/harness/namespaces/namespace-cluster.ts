import { readFileSync } from 'node:fs';
import { isUnheard } from '../../../packages/core/health/src/index.ts';
import type { StatusReport } from '../../../packages/libraries/client/src/index.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import { ROOT } from '../paths.ts';
import { Rack, VIRTUAL_IP } from '../rack/rack.ts';
import { type Settings, until, withTiming } from '../timing.ts';
import { createMachines } from './create-machines.ts';
import type { Machine } from './machine.ts';

/** A cluster of real daemons on hosts that are sets of Linux namespaces. */
export class NamespaceCluster extends Rack<Machine> {
  /** A hook that runs on each host after power-on, before its daemon starts. */
  equip: (machine: Machine) => Promise<void> = async () => undefined;
  /** A hook that runs once the hosts exist, before any is powered on. */
  beforeFirstBoot: () => Promise<void> = async () => undefined;

  /**
   * Boots the hosts and forms the cluster. `root` is the build directory of the version to run. `form` replaces the
   * default way of joining the daemons into a cluster.
   */
  async open(count: number, settings: Settings = {}, root = ROOT, form = () => this.#form()): Promise<void> {
    this.machines.push(...createMachines(this.directory, count, { root, settings: withTiming(settings) }));
    await this.beforeFirstBoot();
    await this.powerUp();
    for (const machine of this.machines) await machine.awaitDaemon();
    await form();
    await this.settled();
    this.observe();
  }

  protected override async switchOn(machine: Machine, connect: () => Promise<void>): Promise<void> {
    await machine.powerOn();
    await connect();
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

  /** Reboots a host as systemd does: the daemon moves its resources away first. */
  async rebootCleanly(machine: Machine): Promise<void> {
    await machine.holdfast('cluster stop --wait 2min', 150_000);
    await this.powerOff(machine);
    await this.boot(machine);
    await this.settled();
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
}

/** Returns the configuration that most tests share: a fence device and the virtual IP. */
export function baseConfiguration(cluster: NamespaceCluster): string {
  const names = cluster.machines.map((machine) => machine.name).join(' ');
  return `
primitive fence stonith:fence_rack meta provides=power params socket="${cluster.powerSocket}" \
  pcmk_host_list="${names}" pcmk_host_check=static-list op monitor interval=60s timeout=20s
primitive vip ocf:heartbeat:IPaddr2 params ip=${VIRTUAL_IP} cidr_netmask=24 nic=eth2 \
  op monitor interval=2s timeout=20s op start interval=0 timeout=20s op stop interval=0 timeout=20s
`;
}
