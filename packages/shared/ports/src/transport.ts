/** Maximum size of a copy in bytes, so that it fits into a datagram that passes any path. */
export const MAX_COPY_BYTES = 1150;

/** The identity and addresses of a peer. */
export interface TransportPeer {
  readonly name: string;
  /** The libp2p PeerId as a base58btc or base36 string. */
  readonly peerId: string;
  /** One `host:port` per link, indexed by link number. */
  readonly addresses: readonly string[];
  /** A `joiner` may use only the join protocol. An `asker` has no links and may only query its membership. */
  readonly role: 'member' | 'joiner' | 'asker';
  /**
   * Set for a member with which this node exchanges no heartbeats. A `passive` one is not dialled, but its links are
   * accepted for as long as it uses them. A `brief` one is dialled. Neither has its links reported.
   */
  readonly contact?: 'passive' | 'brief';
  /** Who removed an `asker` from the cluster and when (epoch milliseconds), if an operator did. */
  readonly removal?: { readonly by: string; readonly atMs: number };
}

/** The current state of one link to a peer. */
export interface LinkState {
  readonly peer: string;
  readonly link: number;
  readonly connected: boolean;
  /** Bytes waiting to be sent. */
  readonly queuedBytes: number;
  /** Time since data was last received; Infinity if not connected. Milliseconds. */
  readonly silentMs: number;
  /** Duration of the latest ping on the current connection; absent until one is answered. Milliseconds. */
  readonly roundTripMs?: number | undefined;
  /** The number of connections after the first. */
  readonly reconnections?: number;
  /** Time since the last datagram was received; absent if none was. Milliseconds. */
  readonly datagramSilentMs?: number;
  /** Set if the peer sends datagrams, but they do not arrive. */
  readonly areDatagramsBlocked?: true;
  /** Set if small datagrams reach the peer, but those that fill the MTU of this host do not. */
  readonly losesLargePackets?: true;
}

/** Callbacks for transport events. They must not throw. */
export interface TransportHandlers {
  /** Handles a one-way message. It must reject malformed bytes without throwing. */
  readonly onMessage: (from: string, link: number, bytes: Uint8Array) => void;
  /** Handles a copy that came in a datagram, like `onMessage`. A copy on another link's stream is a message. */
  readonly onDatagram?: (from: string, link: number, bytes: Uint8Array) => void;
  /** Called when a link has a new connection to the same process, so that recent frames may be lost. */
  readonly onReconnect?: (peer: string) => void;
  /** Handles a request and resolves to the response. A rejection closes the stream. */
  readonly onRequest: (
    from: string,
    protocol: string,
    bytes: Uint8Array,
    signal: AbortSignal,
  ) => Promise<Uint8Array>;
  readonly onGossip: (from: string, topic: string, bytes: Uint8Array) => void;
  readonly onLinkChange: (state: LinkState) => void;
}

/** Authenticated links between nodes. Delivery is best effort and ordered per link. */
export interface Transport {
  start(handlers: TransportHandlers): Promise<void>;
  /** This node's PeerId. */
  readonly peerId: string;
  /** Replaces the allow-list: disconnects unlisted peers, and dials new ones and keeps them connected. */
  setPeers(peers: readonly TransportPeer[]): void;
  /** Fits the times after which a link counts as late or stuck to those of the failure detector. */
  setTiming(timing: { readonly heartbeatIntervalMs: number; readonly detectionTimeoutMs: number }): void;
  /** Sends one frame on `link`, by default the best one. Returns false if it is dropped: no link, or a full queue. */
  send(to: string, bytes: Uint8Array, link?: number): boolean;
  /** Returns whether frames to or from the peer may be held up, so that those that cannot wait need a copy. */
  needsCopies(to: string): boolean;
  /**
   * Sends at most `MAX_COPY_BYTES` past the stream that `send` uses: in a datagram on `link`, or by default on every
   * link and also on the other streams. The copy may arrive several times, and in any order.
   */
  sendCopy(to: string, bytes: Uint8Array, link?: number): void;
  request(options: {
    to: string;
    protocol: string;
    bytes: Uint8Array;
    timeoutMs: number;
    signal?: AbortSignal;
  }): Promise<Uint8Array>;
  publish(topic: string, bytes: Uint8Array): void;
  links(): readonly LinkState[];
  stop(): Promise<void>;
}
