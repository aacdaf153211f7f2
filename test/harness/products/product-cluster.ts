import { HostWatcher } from '../clients/host-watcher.ts';
import { createMachines } from '../namespaces/create-machines.ts';
import type { Machine, MachineOptions } from '../namespaces/machine.ts';
import { Rack } from '../rack/rack.ts';
import type { Network } from '../rack/switch.ts';
import { type Settings, until } from '../timing.ts';

/** What a cluster runs. Each product translates it, and ignores what it does not have. */
export interface Setup {
  readonly nodes: number;
  /** What precedes the number in the name of a host. @default m */
  readonly namePrefix?: string;
  /** Without it, a product has its shipped timing, and Holdfast the resource defaults of `cluster init`. */
  readonly detectionMs?: number;
  /** @default link0 */
  readonly links?: readonly Network[];
  /** Holdfast's agent for the virtual IP. Pacemaker always uses `IPaddr2`. */
  readonly vip: 'IPaddr2' | 'vip' | 'none';
  /** Further addresses with the same agent, each a resource of its own. They prefer the same node. */
  readonly moreAddresses?: readonly string[];
  /** The number of `ocf:pacemaker:Dummy` resources. */
  readonly dummies: number;
  /** `true` is `fence_rack`. `ipmi` gives each node a BMC, and a device with Debian's `fence_ipmilan`. */
  readonly fencing: boolean | 'ipmi';
  /** A directory with further providers of OCF agents. */
  readonly agents?: string;
  /** Lifts the limits on parallel actions, which Pacemaker derives from the load of the shared host. */
  readonly unthrottled?: boolean;
  readonly holdfast?: {
    readonly properties?: Readonly<Record<string, string>>;
    /** The path of a fence agent to use instead of `fence_rack`. */
    readonly fenceAgent?: string;
    /** The `ip` of the fence device. With it, one of two nodes can recognize a hang of the other by ARP. */
    readonly deviceAddress?: string;
    readonly watchdogs?: boolean;
    /** Whether to keep the tolerance of a new cluster beside `detectionMs`. The other products have none. */
    readonly keepsTolerance?: boolean;
    /** @default all nodes */
    readonly voters?: number;
    /** Further settings of every daemon. */
    readonly settings?: Settings;
  };
  readonly pacemaker?: {
    readonly properties?: Readonly<Record<string, string>>;
    readonly totem?: Readonly<Record<string, number>>;
    readonly corosyncOnly?: boolean;
  };
  /** `priorityStep` is the difference between the priorities of two consecutive nodes. */
  readonly keepalived?: { readonly priorityStep: number };
}

const ADD_AGENTS = 'cd /usr/lib/ocf && mount -t overlay overlay -o "lowerdir=$0:resource.d" resource.d';

/** A cluster of Holdfast, Pacemaker or keepalived on namespace hosts. */
export abstract class ProductCluster extends Rack<Machine> {
  readonly setup: Setup;
  readonly watcher = new HostWatcher();
  /** The hosts that are powered on, the one with the longest uptime first. */
  readonly running = new Set<Machine>();
  /** Returns a command prefix for a host's daemons, for example to account for their CPU time. */
  wrapper: (node: Machine) => readonly string[] = () => [];
  /** The time at which `open` or `bootTogether` last started the daemons. Epoch milliseconds. */
  launchedMs = 0;
  readonly #unplugging = new Map<Machine, Promise<void>>();
  #defersLaunch = false;

  constructor(setup: Setup, options: Partial<MachineOptions> = {}) {
    super();
    this.setup = setup;
    const { nodes, links = ['link0'], namePrefix } = setup;
    this.machines.push(...createMachines(this.directory, nodes, options, links, namePrefix));
    // A scenario decides when a fenced host returns.
    for (const { name } of this.machines) this.power.keepsOff.add(name);
  }

  /** Boots the hosts, forms and configures the cluster, and waits until it is idle. */
  async open(): Promise<void> {
    await this.powerUp([]);
    if (this.setup.fencing === 'ipmi') await this.startBmcs();
    await this.install();
    await this.bootTogether(this.machines);
    await this.form();
    await this.settled();
  }

  /** Powers these hosts on, and then starts their daemons at the same moment. */
  async bootTogether(nodes: readonly Machine[]): Promise<void> {
    this.#defersLaunch = true;
    for (const node of nodes) await this.boot(node);
    this.#defersLaunch = false;
    this.launchedMs = Date.now();
    await Promise.all(nodes.map((node) => this.launch(node)));
  }

  /** Waits until all nodes are online and the cluster is idle, and returns the leader. */
  settled(timeoutMs = 180_000): Promise<Machine> {
    return until('an idle cluster', timeoutMs, () => this.idleLeader());
  }

  /** Returns true if the nodes that are online have nothing to do. May throw otherwise. */
  async isIdle(): Promise<boolean> {
    return (await this.idleLeader(true)) !== undefined;
  }

  /** Moves the virtual IP to a node, waits until the cluster is idle, and returns the leader. */
  async placeAddress(node: Machine): Promise<Machine> {
    await this.prefer(node);
    const { holders } = this.watcher;
    await until(`the virtual IP on ${node.name}`, 90_000, () => holders.size === 1 && holders.has(node));
    return this.settled();
  }

  /** Puts the virtual IP on the leader, or on the follower that has been up longest, and returns that node. */
  async placeOn(role: 'leader' | 'follower'): Promise<Machine> {
    for (let attempt = 0; attempt < 4; attempt++) {
      const leader = await this.settled();
      const node = [...this.running].find((each) => (each === leader) === (role === 'leader')) ?? leader;
      if (((await this.placeAddress(node)) === node) === (role === 'leader')) return node;
    }
    throw new Error('the leader keeps changing');
  }

  override async close(): Promise<void> {
    for (const node of this.machines) this.watcher.forget(node);
    await super.close();
  }

  /** Starts the daemons on a host that is powered on. */
  abstract launch(node: Machine): Promise<void>;

  /** Writes the product's files before the first boot. */
  protected async install(): Promise<void> {}

  /** Runs after each power-on, before the daemons start. */
  protected async prepare(_node: Machine): Promise<void> {}

  /** Joins the daemons into a cluster after their first start. */
  protected async form(): Promise<void> {}

  /** Returns the leader if the cluster is idle and, unless `mayLackNodes`, whole. May throw otherwise. */
  protected abstract idleLeader(mayLackNodes?: boolean): Promise<Machine | undefined>;

  /** Makes the virtual IP prefer a node. */
  protected abstract prefer(node: Machine): Promise<void>;

  /** The node on which commands run. */
  protected get firstRunning(): Machine {
    const node = this.machines.find((each) => this.running.has(each));
    if (!node) throw new Error('no host is powered on');
    return node;
  }

  /** Runs a shell script under `wrapper`. Its `$0` is the host's directory. */
  async runWrapped(node: Machine, script: string): Promise<void> {
    await node.script('exec "$@"', 'sh', ...this.wrapper(node), 'sh', '-c', script, node.options.directory);
  }

  protected override async switchOn(node: Machine, connect: () => Promise<void>): Promise<void> {
    // The ports of the previous boot must be gone before new ones get their names.
    await this.#unplugging.get(node);
    await node.powerOn();
    this.watcher.watch(node);
    await connect();
    if (this.setup.agents) await node.script(ADD_AGENTS, this.setup.agents);
    await this.prepare(node);
    this.running.add(node);
    if (!this.#defersLaunch) await this.launch(node);
  }

  /**
   * Kills the processes first, so that a crash has one instant. The client is cut off next, because the kernel still
   * replies for the host's addresses. Fencing a host that is already off takes no time.
   */
  protected override async switchOff(node: Machine): Promise<void> {
    if (!this.running.delete(node)) return;
    this.#unplugging.set(node, this.#unplug(node));
    await this.#unplugging.get(node);
  }

  async #unplug(node: Machine): Promise<void> {
    await Promise.all([node.powerOff(), this.network.cut(node, ['public'])]);
    await this.network.disconnect(node);
    // Until now the watcher has kept the network namespace, and so the ports, from vanishing.
    this.watcher.forget(node);
  }
}

/** A product that manages resources besides a virtual IP. */
export abstract class ResourceCluster extends ProductCluster {
  /** Adds Dummy resources in one change, with the product's command. */
  abstract addDummies(ids: readonly string[], monitorInterval?: string): Promise<void>;
  abstract removeDummies(ids: readonly string[]): Promise<void>;
  /** Sets a resource default that nothing reads, through this node. */
  abstract write(node: Machine, value: string): Promise<unknown>;
  /** Kills the daemon that sends the heartbeats. */
  abstract killDaemon(node: Machine): Promise<void>;
  /** Stops the daemons of a node cleanly. */
  abstract stop(node: Machine): Promise<void>;
  /** Runs a shell script that finds the product's versions of Pacemaker's tools. */
  abstract runTools(node: Machine, script: string): Promise<string>;
  /** The shell command that prints the status on a node. */
  abstract statusCommand(node: Machine): string;
}

/** Returns the resource IDs `PREFIX1` to `PREFIXcount`. */
export function dummyIds(count: number, prefix = 'd'): string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}${at + 1}`);
}
