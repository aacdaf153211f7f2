import { networkInterfaces } from 'node:os';
import { AgentError } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';
import {
  attributeOfNodes,
  type Peer,
  type Peers,
  publishPeer,
  readPeers,
  sourceAddresses,
} from '../database/peers.ts';
import type { Context } from './flavor.ts';
import { noteServers } from './trusted-servers.ts';

/** Returns this node's address on the replication network. @throws AgentError if none matches `address` */
export function ownAddress({ parameters: { address: prefix } }: Context): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const own = all.find(({ internal, address }) => !internal && address.startsWith(prefix));
  if (!own) throw new AgentError(`this node has no IP address that starts with "${prefix}"`);
  return own.address;
}

/** The replication IP address of each node, published as a node attribute so that DNS is not needed. */
export class Addresses {
  readonly #context: Context;
  readonly #name: string;
  #known: ReadonlyMap<string, string> | undefined;
  #peers: Peers = new Map();

  constructor(context: Context) {
    this.#context = context;
    this.#name = `address-of-${resourceIdOf(context.instance)}`;
  }

  /** Publishes this node's address. @throws AgentError */
  async publish(): Promise<void> {
    const args = ['--name', this.#name, '--update', ownAddress(this.#context), '--private'];
    await this.#context.runChecked('attrd_updater', args);
    this.#known = undefined;
  }

  /** Returns a node's address, or undefined if it has not published one. */
  async of(node: string): Promise<string | undefined> {
    return (await this.#all()).get(node);
  }

  /** Returns the addresses of the other nodes. */
  async others(): Promise<string[]> {
    return [...(await this.#all())].flatMap(([node, address]) =>
      node === this.#context.nodeName ? [] : address,
    );
  }

  /** Returns the node that has published the address. */
  async nodeAt(address: string | undefined): Promise<string | undefined> {
    return [...(await this.#all())].find(([, each]) => each === address)?.[0];
  }

  /** Publishes this node's entry, and returns those of all nodes. @throws AgentError */
  async announce(tls?: Pick<Peer, 'tls' | 'certificate'>): Promise<Peers> {
    const context = this.#context;
    const known = await this.#all();
    const sources = [...sourceAddresses(), ownAddress(context)];
    this.#peers = await publishPeer(context, this.#peers, {
      ...this.#peers.get(context.nodeName ?? ''),
      ...tls,
      sources,
    });
    noteServers(context, known, this.#peers);
    return this.#peers;
  }

  /** Every connection to another server follows this, and so knows that server's present certificate. */
  async #all(): Promise<ReadonlyMap<string, string>> {
    if (this.#known) return this.#known;
    const [known, peers] = await Promise.all([
      attributeOfNodes(this.#context, this.#name),
      readPeers(this.#context),
    ]);
    noteServers(this.#context, known, peers);
    this.#known = known;
    this.#peers = peers;
    return known;
  }
}
