import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  ControlClient,
  DEFAULT_SOCKET,
  levelOf,
  problemsOf,
  type StatusReport,
} from '../../../packages/libraries/client/src/index.ts';
import {
  cgroupOf,
  removeContainerCgroup,
} from '../../../packages/programs/lab/src/machines/systemd-container.ts';
import { SystemdCluster, type SystemdContainer } from '../../harness/containers/systemd-cluster.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { scaled, until } from '../../harness/timing.ts';

/** No DNS server is reachable, and waiting for one would delay services. */
const NAMES = `rm -f /etc/resolv.conf; : > /etc/resolv.conf; echo '127.0.0.1 localhost m1 m2' > /etc/hosts`;
const BASE = `primitive power stonith:fence_rack meta provides=power params socket=/mnt/shared/power.sock pcmk_host_list="m1 m2"
rsc_defaults resource-stickiness=100`;

/** Two installed hosts with a fence device, on which the group `service` has a virtual IP and systemd units. */
export class UnitPair extends SystemdCluster {
  constructor() {
    super(['m1', 'm2']);
  }

  /** @param options further arguments of `cluster init` */
  async form(options = ''): Promise<void> {
    await this.open();
    await this.onBoth(NAMES);
    const made = await this.machine('m1').type(`holdfast cluster init --name shop ${options}`);
    await this.machine('m2').type(/^holdfast cluster join \S+$/m.exec(made)![0]);
    await this.load(BASE);
    await this.settle();
  }

  onBoth(line: string): Promise<string[]> {
    return Promise.all(this.machines.map((machine) => machine.type(line)));
  }

  otherThan(machine: SystemdContainer): SystemdContainer {
    return this.machines.find((each) => each !== machine)!;
  }

  /**
   * Configures the group with these units, of which the last is the resource `server`. Returns the command's output.
   */
  manage(units: readonly string[], stopTimeoutMs = 30_000): Promise<string> {
    const ids = units.map((_, at) => (at === units.length - 1 ? 'server' : `helper${at}`));
    const timeouts = `op start timeout=${scaled(60)}s op stop timeout=${scaled(stopTimeoutMs)}ms`;
    const lines = [
      `primitive address ocf:holdfast:vip params ip=${VIRTUAL_IP} nic=eth2 op monitor interval=10s`,
      ...units.map((unit, at) => `primitive ${ids[at]} systemd:${unit} op monitor interval=10s ${timeouts}`),
      `group service address ${ids.join(' ')}`,
    ];
    return this.load(lines.join('\n'));
  }

  /** Stops and deletes the group. */
  async unmanage(): Promise<void> {
    await this.#bootAll();
    // A node that has just booted knows no resources until it has the leader's status.
    const { resources } = await until('the status', 60_000, async () => {
      const status = await this.status();
      return status.ageMs !== null && status;
    });
    const ids = resources.flatMap(({ id }) => (id === 'power' ? [] : id));
    if (ids.length === 0) return;
    await this.machine('m1').type(
      `holdfast resource stop service --yes && holdfast configure delete service ${ids.join(' ')} --yes`,
    );
    await this.settle();
  }

  /** Brings both nodes back, forgets all failures and moves, and waits for a clean status. */
  async settle(): Promise<void> {
    await this.#bootAll();
    await this.machine('m1').type('holdfast resource cleanup');
    await until('a clean status', 60_000, async () => {
      const status = await this.status();
      if (isClean(status) && status.transition?.state === 'idle') return true;
      throw new Error(JSON.stringify([status.transition, problemsOf(status)]));
    });
  }

  status(machine = this.machine('m1')): Promise<StatusReport> {
    return new ControlClient({ socketPath: `/proc/${machine.pid}/root${DEFAULT_SOCKET}` }).status();
  }

  /** Asks for a move of the group, and removes the constraint once `arrived` has resolved. */
  async move<T>(to: SystemdContainer, arrived: () => Promise<T>): Promise<T> {
    await to.type(`holdfast configure location moved service inf: ${to.name}`);
    const result = await arrived();
    await until('the removal of the constraint', 60_000, () => to.type('holdfast configure delete moved'));
    return result;
  }

  /** Runs `systemctl reboot`, and resolves when the host has shut down. `settle` boots it again. */
  async shutDown(machine: SystemdContainer): Promise<void> {
    await machine.type('systemctl reboot --no-block');
    await until(`the shutdown of ${machine.name}`, 60_000, () => !machine.poweredOn);
    await this.powerOff(machine);
    await removeContainerCgroup(this.disks, machine.name);
  }

  /** Returns the directory of a service's control group, as seen from outside the host. */
  controlGroup(machine: SystemdContainer, unit: string): string {
    const [, template] = /^(.+)@/.exec(unit) ?? [];
    const slice = template === undefined ? '' : `system-${template}.slice`;
    return join(cgroupOf(this.disks, machine.name), 'system.slice', slice, `${unit}.service`);
  }

  /** Returns the processes of a service, the oldest first. Neither systemd nor the cluster is asked. */
  processesOf(machine: SystemdContainer, unit: string): number[] {
    const group = this.controlGroup(machine, unit);
    try {
      const files = readdirSync(group, { recursive: true, encoding: 'utf8' });
      const lists = files.filter((each) => each.endsWith('cgroup.procs'));
      return lists.flatMap((each) => readFileSync(join(group, each), 'utf8').match(/\d+/g) ?? []).map(Number);
    } catch {
      // systemd removes the group with its last process.
      return [];
    }
  }

  /** Returns the hosts on which a service has processes. */
  hostsOf(unit: string): SystemdContainer[] {
    return this.machines.filter((machine) => this.processesOf(machine, unit).length > 0);
  }

  /** Watches for a second instance of a service. The returned function stops, and returns whether there was one. */
  watchInstances(unit: string): () => boolean {
    let ranTwice = false;
    const timer = setInterval(() => {
      // The second reading rules out a move between the readings of the two hosts.
      ranTwice ||= this.hostsOf(unit).length === 2 && this.hostsOf(unit).length === 2;
    }, 20).unref();
    return () => {
      clearInterval(timer);
      return ranTwice;
    };
  }

  async printJournals(): Promise<void> {
    for (const machine of this.machines.filter(({ poweredOn }) => poweredOn)) {
      const line = 'journalctl -n 70 -o short-precise; holdfast status --all; true';
      console.error(await machine.type(line).catch(String));
    }
  }

  async #bootAll(): Promise<void> {
    for (const machine of this.machines) await this.boot(machine);
    await until('both nodes', 90_000, async () => {
      const views = await Promise.all(this.machines.map((machine) => this.status(machine)));
      const nodes = views.flatMap((view) => view.nodes);
      return nodes.length === 4 && nodes.every(({ state, voter }) => state === 'online' && voter);
    });
  }

  load(configuration: string): Promise<string> {
    writeFileSync(join(this.shared, 'load.crm'), `${configuration}\n`);
    return this.machine('m1').type(`holdfast configure load update /mnt/shared/load.crm --yes`);
  }
}

/** Whether a status says that all is well. The advice to test the fence device says nothing about a service. */
export function isClean(status: StatusReport): boolean {
  return levelOf(problemsOf(status).filter(({ code }) => code !== 'FENCING_UNTESTED')) === 'well';
}
