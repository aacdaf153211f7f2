import { networkInterfaces } from 'node:os';
import { AgentError } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';
import type { Context } from './flavor.ts';

/** Exit codes of `attrd_updater` for an attribute that no node has. */
const NOT_FOUND_CODES = [78, 105];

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

  constructor(context: Context) {
    this.#context = context;
    this.#name = `address-of-${resourceIdOf(context.instance)}`;
  }

  /** Publishes this node's address. @throws AgentError */
  async publish(): Promise<void> {
    const args = ['--name', this.#name, '--update', ownAddress(this.#context), '--private'];
    await this.#context.runChecked('attrd_updater', args);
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

  async #all(): Promise<ReadonlyMap<string, string>> {
    if (this.#known) return this.#known;
    // Unset this variable, or `attrd_updater` returns only the local node's value, even with `--all`.
    const env = { OCF_RESKEY_CRM_meta_on_node: undefined };
    const query = ['--name', this.#name, '--query', '--all'];
    const { code, stdout } = await this.#context.run('attrd_updater', query, { env });
    if (code !== 0 && !NOT_FOUND_CODES.includes(code))
      throw new AgentError(`cannot query the replication addresses: attrd_updater exited with code ${code}`);
    const matches = [...stdout.matchAll(/host="([^"]*)" value="([^"]+)"/g)];
    this.#known = new Map(matches.map(([, node = '', address = '']) => [node, address]));
    return this.#known;
  }
}
