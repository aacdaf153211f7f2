import type { LinkState, Transport, TransportPeer } from '@holdfast/ports';
import { type MemberReach, RELAY_PROTOCOL } from '@holdfast/protocol';
import { linkedPeers, nodeReach, pingPeer } from './node-reach.ts';
import { PeerServices } from './peer-services.ts';
import { RequestRelay } from './request-relay.ts';

export interface PeerNetworkOptions {
  readonly self: Pick<TransportPeer, 'name' | 'addresses'>;
  readonly transport: Transport;
  /** Returns all peers that may connect, including joiners. */
  readonly peers: () => readonly TransportPeer[];
  readonly isLinkSilent: (peer: string, link: number) => boolean;
}

/** The other nodes as this daemon reaches them: their links, and requests to and from them. */
export class PeerNetwork {
  readonly services: PeerServices;
  readonly #options: PeerNetworkOptions;
  readonly #relay: RequestRelay;

  constructor(options: PeerNetworkOptions) {
    const { self, transport, peers } = options;
    this.#options = options;
    this.#relay = new RequestRelay({ transport, peers, linked: () => linkedPeers(this.links()) });
    this.services = new PeerServices(self.name, {
      request: (request) => this.#relay.request(request),
      requestIfLinked: this.requestIfLinked,
    });
    this.services.offerBytes(RELAY_PROTOCOL, (bytes) => this.#relay.handleRequest(bytes));
  }

  /** Returns a node or a joiner that may connect. */
  peer(name: string): TransportPeer | undefined {
    return this.#options.peers().find((each) => each.name === name);
  }

  otherNodes(): TransportPeer[] {
    const { self, peers } = this.#options;
    return peers().filter(({ name, role }) => role === 'member' && name !== self.name);
  }

  otherNames(): string[] {
    return this.otherNodes().map(({ name }) => name);
  }

  /** Returns the state of each link. A socket stays open long after its peer has lost power, so heartbeats decide. */
  links(): readonly LinkState[] {
    const { isLinkSilent } = this.#options;
    return this.connections().map((each) =>
      isLinkSilent(each.peer, each.link) ? { ...each, connected: false } : each,
    );
  }

  /** Returns the state of each link as the transport alone knows it. */
  connections(): readonly LinkState[] {
    return this.#options.transport.links();
  }

  /** Returns the addresses of all nodes, and which links to them are up. */
  reach(): readonly MemberReach[] {
    return nodeReach(this.#options.self, this.otherNodes(), this.links());
  }

  /** Returns whether another node's daemon responds. */
  ping(node: string, timeoutMs: number): Promise<boolean> {
    return pingPeer(this.#relay, () => this.links(), node, timeoutMs);
  }

  /** Sends a request to another node. Rejects at once if it is not connected, and otherwise on timeout. */
  readonly requestIfLinked: Transport['request'] = async (request) => {
    const isReached =
      this.#relay.isIndirect(request.to) || linkedPeers(this.connections()).includes(request.to);
    if (!isReached) throw new Error(`${request.to} is not connected`);
    return this.#relay.request(request);
  };
}
