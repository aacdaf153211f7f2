import { HoldfastError, matchNodeName } from '@holdfast/model';
import { type ApiResponse, lacksMajority, type StatusReport, type StatusWarning } from '@holdfast/protocol';
import type { LinkSettings } from '../configuration/local-configuration.ts';
import { outdatedAddressWarning, unrecordedAddresses } from './outdated-addresses.ts';
import { type AddressRequest, PendingAddresses, type PendingAddressesOptions } from './pending-addresses.ts';

export interface AddressBookOptions extends PendingAddressesOptions {
  readonly self: { readonly name: string; readonly peerId: string };
  readonly links: readonly LinkSettings[];
  /** Takes the warning about this node's own addresses, or undefined if they are right. */
  readonly onWarning: (warning: StatusWarning | undefined) => void;
}

/** Serves requests to change a node's addresses, and compares this node's own with those that the cluster has. */
export class AddressBook {
  readonly pending: PendingAddresses;
  readonly #options: AddressBookOptions;
  #compared: readonly string[] | undefined;
  #unrecorded: readonly string[] | undefined;

  constructor(options: AddressBookOptions) {
    this.#options = options;
    this.pending = new PendingAddresses(options);
  }

  /** The addresses in this node's settings, if the cluster contacts it at others. */
  get unrecorded(): readonly string[] | undefined {
    return this.#unrecorded;
  }

  /** Commits a change or, without a leader, keeps it pending. @throws HoldfastError NO_SUCH_OBJECT, USAGE */
  async change(request: AddressRequest): Promise<ApiResponse> {
    this.#refuseTaken(request);
    const { send } = this.#options;
    const status = await send({ kind: 'status' });
    if (!status.ok) return status;
    if (!lacksMajority(status.value as StatusReport)) {
      const response = await send(request);
      if (response.ok) await this.pending.discard(request.node);
      if (response.ok || response.error.code !== 'NO_LEADER') return response;
    }
    await this.pending.add(request);
    this.#compareOwn();
    return { ok: true, value: { pending: true } };
  }

  /** Follows the log. Called after every step of the node. */
  update(): Promise<void> {
    this.#compareOwn();
    return this.pending.commit();
  }

  #refuseTaken({ node, addresses }: AddressRequest): void {
    const { nodes, recorded } = this.#options;
    const own = matchNodeName(
      nodes().map(({ name }) => name),
      node,
    );
    // An unknown node is reported as such later.
    if (own === undefined) return;
    for (const other of nodes().filter(({ name }) => name !== own)) {
      const taken = (this.pending.of(other) ?? recorded(other.name))?.find((each) =>
        addresses.includes(each),
      );
      if (taken === undefined) continue;
      const hint = `if ${other.name} has moved, record that first: holdfast node address ${other.name} ADDRESS`;
      throw new HoldfastError('USAGE', { problem: `${taken} is the address of ${other.name}`, hint });
    }
  }

  #compareOwn(): void {
    const { self, links, recorded, onWarning } = this.#options;
    const known = this.pending.of(self) ?? recorded(self.name);
    if (known === undefined || known === this.#compared) return;
    this.#compared = known;
    this.#unrecorded = unrecordedAddresses(links, known);
    onWarning(this.#unrecorded && outdatedAddressWarning(self.name, this.#unrecorded, known));
  }
}
