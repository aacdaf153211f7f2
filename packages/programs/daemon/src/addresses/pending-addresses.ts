import { isDeepStrictEqual } from 'node:util';
import { HoldfastError, matchNodeName } from '@holdfast/model';
import type { Logger, Store, StoredState, TransportPeer } from '@holdfast/ports';
import type { ApiRequest, ApiResponse, StatusReport } from '@holdfast/protocol';

const PENDING_KEY = 'pending-addresses';
/** Minimum time between two attempts to commit. Milliseconds. */
const RETRY_MS = 1000;

export type AddressRequest = Extract<ApiRequest, { kind: 'memberAddresses' }>;
type NodeIdentity = Pick<TransportPeer, 'name' | 'peerId'>;

interface PendingChange {
  readonly request: AddressRequest;
  readonly peerId: string;
  /** The addresses that the log had when the change was made. */
  readonly replaces: readonly string[];
}

export interface PendingAddressesOptions {
  readonly store: Pick<Store, 'write'>;
  readonly stored: Pick<StoredState, 'records'>;
  /** Returns all nodes, including this one. */
  readonly nodes: () => readonly NodeIdentity[];
  /** Returns a node's addresses as far as this node has applied the log. */
  readonly recorded: (node: string) => readonly string[] | undefined;
  readonly hasLeader: () => boolean;
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
  readonly onChange: () => void;
  readonly logger: Logger;
}

/**
 * The changes of addresses that this node was given while it had no leader. Nodes that have all moved cannot elect one
 * until they find each other, so this node dials the new addresses at once, and commits them later. No safety rule
 * depends on an address, because peers are authenticated by their keys.
 */
export class PendingAddresses {
  readonly #options: PendingAddressesOptions;
  #changes: readonly PendingChange[];
  #isCommitting = false;
  #isStopped = false;
  #nextAttemptMs = 0;

  constructor(options: PendingAddressesOptions) {
    this.#options = options;
    this.#changes = (options.stored.records.get(PENDING_KEY) as readonly PendingChange[] | undefined) ?? [];
  }

  /** Returns the pending addresses of a node, if it has any. */
  of({ peerId }: Pick<NodeIdentity, 'peerId'>): readonly string[] | undefined {
    return this.#changes.find((each) => each.peerId === peerId)?.request.addresses;
  }

  /** Returns the peers with their pending addresses in place of the recorded ones. */
  applyTo(peers: readonly TransportPeer[]): readonly TransportPeer[] {
    if (this.#changes.length === 0) return peers;
    return peers.map((peer) => ({ ...peer, addresses: this.of(peer) ?? peer.addresses }));
  }

  addTo(status: StatusReport): StatusReport {
    if (this.#changes.length === 0) return status;
    const nodes = status.nodes.map((node) => {
      const pendingAddresses = this.of(node);
      return pendingAddresses ? { ...node, pendingAddresses } : node;
    });
    return { ...status, nodes };
  }

  /** Stores a change, which replaces an earlier one for the same node. @throws HoldfastError NO_SUCH_OBJECT */
  async add(request: AddressRequest): Promise<void> {
    const node = this.#find(request.node);
    if (!node) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: request.node });
    const { name, peerId } = node;
    const change = {
      request: { ...request, node: name },
      peerId,
      replaces: this.#options.recorded(name) ?? [],
    };
    await this.#save([...this.#changes.filter((each) => each.peerId !== peerId), change]);
    const message = `contacting ${name} at ${request.addresses.join(', ')}, which is committed when there is a leader`;
    this.#options.logger.log({ level: 'info', event: 'address-pending', message, fields: { node: name } });
  }

  /** Discards the pending change of a node, because a newer one has been committed. */
  async discard(name: string): Promise<void> {
    const peerId = this.#find(name)?.peerId;
    await this.#remove(this.#changes.find((each) => each.peerId === peerId));
  }

  /** Commits the changes if there is a leader. It is cheap enough to be called after every step of the node. */
  async commit(): Promise<void> {
    if (this.#changes.length === 0 || this.#isCommitting) return;
    if (performance.now() < this.#nextAttemptMs || !this.#options.hasLeader()) return;
    this.#isCommitting = true;
    try {
      for (const change of this.#changes) if (!(await this.#commit(change))) break;
    } finally {
      this.#isCommitting = false;
      this.#nextAttemptMs = performance.now() + RETRY_MS;
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns false if the attempt has failed. */
  async #commit(change: PendingChange): Promise<boolean> {
    const { send, recorded, logger } = this.#options;
    const { node, addresses } = change.request;
    // Read barrier: a change that the cluster has committed meanwhile must not be overwritten.
    if (!(await send({ kind: 'configuration' })).ok) return false;
    if (!this.#changes.includes(change)) return true;
    const present = this.#find(node)?.peerId === change.peerId ? recorded(node) : undefined;
    if (isDeepStrictEqual(present, addresses)) await this.#remove(change);
    else if (isDeepStrictEqual(present, change.replaces)) {
      // The change stays until the local log has it, so that the old address is not used in between.
      if (!(await send(change.request)).ok || !(await send({ kind: 'configuration' })).ok) return false;
      await this.#remove(change);
    } else {
      const message = `${addresses.join(', ')} is not recorded for ${node}: the cluster has changed that node meanwhile`;
      logger.log({ level: 'warn', event: 'address-discarded', message, fields: { node } });
      await this.#remove(change);
    }
    return true;
  }

  #find(written: string): NodeIdentity | undefined {
    const nodes = this.#options.nodes();
    const wanted = matchNodeName(
      nodes.map(({ name }) => name),
      written,
    );
    return nodes.find(({ name }) => name === wanted);
  }

  async #remove(change: PendingChange | undefined): Promise<void> {
    if (change && !this.#isStopped) await this.#save(this.#changes.filter((each) => each !== change));
  }

  #save(changes: readonly PendingChange[]): Promise<void> {
    this.#changes = changes;
    this.#options.onChange();
    return this.#options.store.write([
      changes.length === 0
        ? { op: 'delete', key: PENDING_KEY }
        : { op: 'put', key: PENDING_KEY, value: changes },
    ]);
  }
}
