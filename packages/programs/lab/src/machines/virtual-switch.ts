import { runArgv } from './run-program.ts';

/** The networks between the containers: two cluster links and one client network. */
export const NETWORKS = ['link0', 'link1', 'public'] as const;
export type Network = (typeof NETWORKS)[number];

/** A container that can be attached to the switch: its name, its init PID, and a way to run programs in it. */
export interface NetworkHost {
  readonly name: string;
  readonly pid: number;
  exec(command: string, ...args: string[]): Promise<string>;
}

/** Returns the address of a node on a network. `index` starts at 1. */
export function addressOf(network: Network, index: number): string {
  return `10.77.${NETWORKS.indexOf(network)}.${index}`;
}

/** The source address of the test client. */
export const CLIENT_ADDRESS = addressOf('public', 254);

/**
 * The network between the containers: a namespace with one bridge per network, which also hosts the client. Links are
 * cut without loss of carrier, as when a switch fails.
 */
export class VirtualSwitch {
  /** Creates the bridges in a namespace that has no network yet. */
  async createBridges(): Promise<void> {
    await this.#ip('link', 'set', 'lo', 'up');
    for (const network of NETWORKS) {
      await this.#ip('link', 'add', network, 'type', 'bridge', 'forward_delay', '0', 'mcast_snooping', '0');
      // Set a fixed MAC address. Otherwise the bridge adopts that of a port and changes it as ports come and go.
      const mac = `02:77:00:00:0${NETWORKS.indexOf(network)}:fe`;
      await this.#ip('link', 'set', network, 'address', mac, 'up');
    }
    await this.#ip('address', 'add', `${CLIENT_ADDRESS}/24`, 'dev', 'public');
  }

  /** Creates the interfaces of a container that has just been powered on, and attaches them to the bridges. */
  async connect(machine: NetworkHost, index: number): Promise<void> {
    for (const [number, network] of NETWORKS.entries()) {
      const port = portOf(machine, network);
      const card = `eth${number}`;
      const mac = `02:77:00:00:0${number}:0${index}`;
      const into = ['peer', 'name', card, 'netns', String(machine.pid)];
      await this.#ip('link', 'add', port, 'type', 'veth', ...into);
      await this.#ip('link', 'set', port, 'master', network, 'up');
      await machine.exec('ip', 'link', 'set', card, 'address', mac, 'up');
      await machine.exec('ip', 'address', 'add', `${addressOf(network, index)}/24`, 'dev', card);
    }
  }

  async disconnect(machine: NetworkHost): Promise<void> {
    for (const network of NETWORKS)
      await this.#ip('link', 'delete', portOf(machine, network)).catch(() => undefined);
  }

  /** Detaches a container from the given networks. */
  async cut(machine: NetworkHost, networks: readonly Network[]): Promise<void> {
    for (const network of networks) await this.#ip('link', 'set', portOf(machine, network), 'nomaster');
  }

  /** Reattaches a container to the given networks. A no-op if it is powered off and has no interfaces. */
  async heal(machine: NetworkHost, networks: readonly Network[]): Promise<void> {
    for (const network of networks)
      await this.#ip('link', 'set', portOf(machine, network), 'master', network).catch(() => undefined);
  }

  /** Runs a program in the client's namespace and returns its output. */
  run(command: string, ...args: string[]): Promise<string> {
    return runArgv([...this.enter(), command, ...args]);
  }

  /** Returns the command prefix that enters the client's namespace; empty if this process is already in it. */
  protected enter(): readonly string[] {
    return [];
  }

  #ip(...args: string[]): Promise<string> {
    return this.run('ip', ...args);
  }
}

export function portOf(machine: NetworkHost, network: Network): string {
  return `${machine.name}-${network}`;
}
