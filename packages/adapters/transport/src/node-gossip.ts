import { type GossipSub, type GossipSubComponents, gossipsub } from '@chainsafe/libp2p-gossipsub';
import type { Connection, Stream, StreamHandler, StreamHandlerOptions, Topology } from '@libp2p/interface';
import type { TransportLimits } from './transport-options.ts';

const NOTHING = new Uint8Array();
/** The number of peers to which a node forwards the messages of others. */
const MESH_PEERS = 2;

export interface NodeGossipOptions {
  readonly topics: readonly string[];
  readonly limits: TransportLimits;
  readonly isMember: (peerId: string) => boolean;
  readonly onGossip: (authorPeerId: string, topic: string, bytes: Uint8Array) => void;
}

/**
 * Gossipsub restricted to cluster nodes. It reaches libp2p through a wrapped registrar, which rejects streams from
 * other peers and lets the link table, rather than identify, choose the connection that carries a peer's gossip.
 */
export class NodeGossip {
  readonly #options: NodeGossipOptions;
  readonly #topologies = new Map<string, Topology>();
  /** The newest inbound stream of each peer, by peer id. */
  readonly #inbound = new Map<string, Stream>();
  #gossip: GossipSub | undefined;

  constructor(options: NodeGossipOptions) {
    this.#options = options;
  }

  service(components: GossipSubComponents): GossipSub {
    const gossip = gossipsub({
      allowPublishToZeroTopicPeers: true,
      ignoreDuplicatePublishError: true,
      allowedTopics: [...this.#options.topics],
      fallbackToFloodsub: false,
      floodPublish: true,
      tagMeshPeers: false,
      // The author sends a message to all its peers, so most forwarded messages are duplicates. With the default of up
      // to twelve peers in the mesh, they would add to the load while a large cluster forms.
      D: MESH_PEERS,
      Dlo: MESH_PEERS,
      Dhi: MESH_PEERS,
      Dscore: 0,
      Dout: 0,
      // Non-voters have no links among themselves. All peers outside the mesh must be told of a message, so that they
      // fetch it.
      gossipFactor: 1,
      fastMsgIdFn: fastMessageId,
      maxInboundDataLength: this.#options.limits.maxGossipBytes + 64 * 1024,
      maxOutboundBufferSize: 4 * this.#options.limits.maxGossipBytes,
      // Peer scoring is disabled: cluster nodes are trusted, and scoring could only cut off an overloaded one.
      scoreParams: {
        IPColocationFactorWeight: 0,
        behaviourPenaltyWeight: 0,
        appSpecificWeight: 0,
        topics: {},
      },
    })({
      peerId: components.peerId,
      privateKey: components.privateKey,
      peerStore: components.peerStore,
      connectionManager: components.connectionManager,
      logger: components.logger,
      registrar: this.#guard(components.registrar),
    });
    gossip.addEventListener('message', ({ detail: message }) => {
      if (message.type !== 'signed') return;
      const author = message.from.toString();
      if (this.#options.isMember(author)) this.#options.onGossip(author, message.topic, message.data);
    });
    gossip.addEventListener('gossipsub:heartbeat', () => this.#resetAbandonedStreams());
    this.#gossip = gossip;
    return gossip;
  }

  subscribe(): void {
    for (const topic of this.#options.topics) this.#gossip?.subscribe(topic);
  }

  publish(topic: string, bytes: Uint8Array): void {
    if (bytes.length > this.#options.limits.maxGossipBytes) return;
    // Gossip is best effort; a peer that misses a message requests it later.
    this.#gossip?.publish(topic, bytes).catch(() => undefined);
  }

  /** Offers a connection for gossip with its peer. A no-op if the peer already has an open stream. */
  attach(connection: Connection): void {
    for (const topology of this.#topologies.values()) topology.onConnect?.(connection.remotePeer, connection);
  }

  /**
   * When gossipsub cannot read a peer's current stream, it forgets the peer's subscriptions and closes only its own
   * half of the stream. The peer subscribes again only on a new stream, and would get no gossip until then.
   */
  #resetAbandonedStreams(): void {
    for (const [peerId, stream] of this.#inbound) {
      if (stream.writeStatus === 'writable') continue;
      this.#inbound.delete(peerId);
      stream.abort(new Error('the subscriptions of this stream were lost'));
    }
  }

  #guard(registrar: GossipSubComponents['registrar']): GossipSubComponents['registrar'] {
    const isMember = this.#options.isMember;
    const topologies = this.#topologies;
    const inbound = this.#inbound;
    return new Proxy(registrar, {
      get(target, property) {
        if (property === 'handle') {
          return (protocol: string, handler: StreamHandler, options?: StreamHandlerOptions) =>
            target.handle(
              protocol,
              (stream, connection) => {
                const peerId = connection.remotePeer.toString();
                if (!isMember(peerId))
                  return stream.abort(new Error('gossip is restricted to cluster nodes'));
                inbound.set(peerId, stream);
                return handler(stream, connection);
              },
              options,
            );
        }
        if (property === 'register') {
          return async (protocol: string, topology: Topology) => {
            // All protocol versions share one topology object, so one entry is enough.
            if (topologies.size === 0) topologies.set(protocol, topology);
            return protocol;
          };
        }
        if (property === 'unregister') return (id: string) => topologies.delete(id);
        const value: unknown = Reflect.get(target, property);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
  }
}

/** Identifies a message by author and sequence number, so that duplicates skip signature verification. */
function fastMessageId({ from, seqno }: { readonly from?: Uint8Array; readonly seqno?: Uint8Array }): string {
  return Buffer.concat([from ?? NOTHING, seqno ?? NOTHING]).toString('latin1');
}
