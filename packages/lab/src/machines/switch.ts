import { runPlaced } from './run-program.ts';

/** Networks between machines of a host: two cluster links and the one where clients are. */
export const NETWORKS = ['link0', 'link1', 'public'] as const;
export type Network = (typeof NETWORKS)[number];

/** Something with network cards: its name, its process 1, and a way to run a program there. */
export interface Plugged {
  readonly name: string;
  readonly pid: number;
  exec(command: string, ...args: string[]): Promise<string>;
}

/** Address of machine `index` (from 1) in a network. */
export function addressOf(network: Network, index: number): string {
  return `10.77.${NETWORKS.indexOf(network)}.${index}`;
}

/** Address from which the client asks. */
export const CLIENT_ADDRESS = addressOf('public', 254);

/**
 * The network between the machines: a namespace with one bridge per network, in which the client lives too. Cables are
 * unplugged without the machines noticing (no loss of carrier), as when a switch fails.
 */
export class Switch {
  /** Makes the bridges, in a namespace that has no network yet. */
  async lay(): Promise<void> {
    await this.#ip('link', 'set', 'lo', 'up');
    for (const network of NETWORKS) {
      await this.#ip('link', 'add', network, 'type', 'bridge', 'forward_delay', '0', 'mcast_snooping', '0');
      // A bridge without an address of its own takes that of one of its ports, and changes it as they come and go.
      const mac = `02:77:00:00:0${NETWORKS.indexOf(network)}:fe`;
      await this.#ip('link', 'set', network, 'address', mac, 'up');
    }
    await this.#ip('address', 'add', `${CLIENT_ADDRESS}/24`, 'dev', 'public');
  }

  /** Gives a machine that was powered on its network cards and plugs them in. */
  async connect(machine: Plugged, index: number): Promise<void> {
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

  /** Takes away the network cards of a machine. */
  async disconnect(machine: Plugged): Promise<void> {
    for (const network of NETWORKS)
      await this.#ip('link', 'delete', portOf(machine, network)).catch(() => undefined);
  }

  /** Unplugs a machine from some networks. */
  async cut(machine: Plugged, networks: readonly Network[]): Promise<void> {
    for (const network of networks) await this.#ip('link', 'set', portOf(machine, network), 'nomaster');
  }

  /** Plugs it in again. A machine that lost its power has no cable to plug in. */
  async heal(machine: Plugged, networks: readonly Network[]): Promise<void> {
    for (const network of networks)
      await this.#ip('link', 'set', portOf(machine, network), 'master', network).catch(() => undefined);
  }

  /** Runs a program in the client's place to its end. */
  run(command: string, ...args: string[]): Promise<string> {
    return runPlaced([...this.enter(), command, ...args]);
  }

  /** Words before a command that is to run in the client's place; none where this process is there itself. */
  protected enter(): readonly string[] {
    return [];
  }

  #ip(...args: string[]): Promise<string> {
    return this.run('ip', ...args);
  }
}

function portOf(machine: Plugged, network: Network): string {
  return `${machine.name}-${network}`;
}
