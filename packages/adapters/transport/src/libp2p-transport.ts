import {
  assert,
  type LinkState,
  type LogLevel,
  type Transport,
  type TransportHandlers,
  type TransportPeer,
} from '@holdfast/ports';
import type { MemberTiming } from '@holdfast/protocol';
import type { ConnectionGater, PeerId } from '@libp2p/interface';
import { abortConnection } from './abort-connection.ts';
import { DatagramListeners } from './datagram-sockets.ts';
import { HandshakeLimits } from './handshake-limits.ts';
import { type Libp2pNode, makeLibp2pNode } from './libp2p-node.ts';
import { LinkListeners } from './link-listeners.ts';
import { LinkTable, linkState } from './link-table.ts';
import { LogThrottle } from './log-throttle.ts';
import { NodeGossip } from './node-gossip.ts';
import { OverloadGauge } from './overload-gauge.ts';
import { movedAddress, sourceAddress, toMultiaddr } from './peer-address.ts';
import { PeerDirectory } from './peer-directory.ts';
import type { DialAttempt, PeerLink } from './peer-link.ts';
import { LINK_PROTOCOL, REQUEST_PROTOCOL } from './protocol-ids.ts';
import { RequestClient, type TransportRequest } from './request-client.ts';
import { serveRequest } from './request-streams.ts';
import { probeTcp } from './tcp-probe.ts';
import {
  linkTiming,
  TRANSPORT_LIMITS,
  TRANSPORT_TIMING,
  type TransportLimits,
  type TransportOptions,
  type TransportTiming,
} from './transport-options.ts';

const CHECK_INTERVAL_MS = 1000;
/** With more peers than this, copies and redials for all of them can keep an overloaded cluster overloaded. */
const FEW_PEERS = 8;

/** A `Transport` over libp2p, using TCP, Noise, yamux and gossipsub, with datagrams beside it. */
export class Libp2pTransport implements Transport {
  readonly #options: TransportOptions;
  readonly #timing: TransportTiming;
  readonly #limits: TransportLimits;
  readonly #directory: PeerDirectory;
  readonly #table: LinkTable;
  readonly #gossip: NodeGossip;
  readonly #throttle: LogThrottle;
  readonly #requests: RequestClient;
  readonly #datagramListeners = new DatagramListeners();
  #handlers: TransportHandlers | undefined;
  #node: Libp2pNode | undefined;
  #listeners: LinkListeners | undefined;
  readonly #overload = new OverloadGauge();
  #isLarge = false;
  #checks: NodeJS.Timeout | undefined;

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#timing = { ...TRANSPORT_TIMING, ...options.timing };
    this.#limits = { ...TRANSPORT_LIMITS, ...options.limits };
    this.#throttle = new LogThrottle(options.logger);
    this.#directory = new PeerDirectory(options.identity.peerId, options.listen.length === 0);
    this.#gossip = new NodeGossip({
      topics: options.topics ?? [],
      limits: this.#limits,
      isMember: (peerId) => this.#directory.byId(peerId)?.role === 'member',
      onGossip: (author, topic, bytes) => {
        const from = this.#directory.byId(author)?.name;
        if (from !== undefined) this.#handlers?.onGossip(from, topic, bytes);
      },
    });
    this.#table = new LinkTable(this.#directory, {
      timing: this.#timing,
      ownLinks: options.listen.length || Number.POSITIVE_INFINITY,
      limits: this.#limits,
      dials: (peer) => this.#directory.dials(peer),
      dial: (peer, link, attempt) => this.#dial(peer, link, attempt),
      isReached: (peer, link) =>
        probeTcp({
          address: peer.addresses[link]!,
          localAddress: sourceAddress(this.#options.listen[link]),
          withinMs: this.#timing.probeTimeoutMs,
        }),
      isLarge: () => this.#isLarge,
      isBusy: () => this.#isLarge && this.#overload.isOverloaded,
      onFrame: (link, payload) => {
        if (link.peer.role === 'member') this.#handlers?.onMessage(link.peer.name, link.link, payload);
      },
      datagramListeners: this.#datagramListeners,
      sourceOf: (link) => sourceAddress(options.listen[link]),
      onDatagram: ({ peer, link }, payload) => {
        if (peer.role === 'member') this.#handlers?.onDatagram?.(peer.name, link, payload);
      },
      onDatagramsBlocked: ({ peer: { name: node }, link }) => {
        const text = `no datagrams arrive from ${node} on link ${link}: open the link's UDP port`;
        this.#log('warn', 'datagrams-blocked', text, { node, link });
      },
      onLargePacketsLost: ({ peer: { name: node }, link }) => {
        const text = `large packets do not reach ${node} on link ${link}: check that the MTU is the same along the path`;
        this.#log('warn', 'large-packets-lost', text, { node, link });
      },
      onReconnect: ({ peer }) => this.#handlers?.onReconnect?.(peer.name),
      onChange: (link, reason) => this.#onChange(link, reason),
    });
    this.#requests = new RequestClient({
      limits: this.#limits,
      isKnown: (name) => this.#directory.byName(name) !== undefined,
      connectionTo: (name) => this.#table.best(name)?.current?.connection,
    });
  }

  get peerId(): string {
    return this.#options.identity.peerId;
  }

  async start(handlers: TransportHandlers): Promise<void> {
    assert(!this.#handlers, 'a transport must be started only once');
    this.#handlers = handlers;
    this.#overload.sample();
    const node = await makeLibp2pNode(this.#options, {
      gater: this.#gater(),
      gossip: this.#gossip,
      timing: this.#timing,
    });
    this.#node = node;
    this.#listeners = new LinkListeners(node.dialer, {
      onSocket: (descriptor) => this.#options.limitSegments?.(descriptor),
      onListening: async (link, host, port) => {
        const problem = await this.#datagramListeners.listen(link, host, port);
        const text = `cannot receive datagrams on link ${link}: ${problem?.message}`;
        if (problem) this.#log('warn', 'datagrams-unavailable', text, { link });
      },
      onFailed: (address, { message }) => {
        this.#log('error', 'listen-failed', `cannot listen on ${address}: ${message}`, { address });
      },
    });
    await node.libp2p.start();
    await node.libp2p.handle(LINK_PROTOCOL, (stream, connection) => this.#table.accept(stream, connection), {
      maxInboundStreams: 1,
    });
    await this.#handleRequests(node, handlers);
    this.#gossip.subscribe();
    await this.#listeners.start(this.#options.listen).catch(async (error) => {
      await this.stop();
      throw error;
    });
    this.#checks = setInterval(() => this.#check(), CHECK_INTERVAL_MS);
    this.#table.update();
  }

  setPeers(peers: readonly TransportPeer[]): void {
    this.#directory.set(peers);
    const wasLarge = this.#isLarge;
    this.#isLarge = this.#members().length > FEW_PEERS;
    if (this.#isLarge && !wasLarge) this.#overload.sample();
    if (!this.#node) return;
    this.#table.update();
    for (const connection of this.#node.libp2p.getConnections()) {
      if (!this.#directory.byId(connection.remotePeer.toString()))
        abortConnection(connection, new Error('no longer a cluster node'));
    }
  }

  setTiming(timing: MemberTiming): void {
    const { silentMs } = this.#timing;
    Object.assign(this.#timing, linkTiming(timing));
    if (this.#timing.silentMs !== silentMs) for (const link of this.#table.all()) link.retime();
  }

  send(to: string, bytes: Uint8Array, link?: number): boolean {
    const chosen = link === undefined ? this.#table.best(to) : this.#table.of(to)[link];
    if (chosen?.peer.role !== 'member') return false;
    return chosen.send(bytes);
  }

  needsCopies(to: string): boolean {
    return this.#table.needsCopies(to);
  }

  sendCopy(to: string, bytes: Uint8Array, link?: number): void {
    this.#table.sendCopy(to, bytes, link);
  }

  async request(options: TransportRequest): Promise<Uint8Array> {
    return await this.#requests.send(options);
  }

  publish(topic: string, bytes: Uint8Array): void {
    this.#gossip.publish(topic, bytes);
  }

  links(): readonly LinkState[] {
    return this.#table.states();
  }

  /** Returns the bound `host:port` of each link, which differs from the option if that had port 0. */
  listenAddresses(): string[] {
    return this.#listeners?.addresses() ?? [];
  }

  async stop(): Promise<void> {
    this.#requests.stop();
    clearInterval(this.#checks);
    this.#listeners?.stop();
    this.#datagramListeners.stop();
    this.#table.closeAll();
    await this.#node?.libp2p.stop();
  }

  #dial(peer: TransportPeer, link: number, { signal, onAnswer }: DialAttempt) {
    const localAddress = sourceAddress(this.#options.listen[link]);
    return this.#node!.dialer.dial(toMultiaddr(peer.addresses[link]!, peer.peerId), {
      signal,
      onProgress: ({ type }) => {
        if (type === 'upgrader:encrypt-outbound-connection') onAnswer();
      },
      localAddress,
    });
  }

  /** Builds the admission filter. It runs after Noise authenticates the peer and before any stream is opened. */
  #gater(): ConnectionGater {
    const handshakes = new HandshakeLimits();
    return {
      denyInboundConnection: (socket) => !handshakes.restrict(socket),
      denyInboundEncryptedConnection: (peerId: PeerId, socket) => {
        const peer = this.#directory.byId(peerId.toString());
        if (!peer) {
          this.#log('warn', 'peer-refused', 'refused a connection from an unknown peer', {
            code: 'UNKNOWN_PEER',
            peer: peerId.toString(),
            address: socket.remoteAddr.toString(),
          });
          return true;
        }
        handshakes.release(socket);
        // This side normally dials this peer. If it is reachable, its connection is only for a request, so admit it;
        // `accept` does not make it a link. Otherwise refuse the connection and dial the peer.
        if (!this.#directory.dials(peer) || this.#table.isReachable(peer.name)) return false;
        this.#table.handleKnock(peer.name, socket.timeline.open);
        // The peer may have a new address. Its hello is needed, because that names the link.
        if (peer.addresses.some((_, link) => movedAddress(peer.addresses, link, socket.remoteAddr)))
          return false;
        // A peer with which no link is kept is never reachable, so its connection may be for a request as well.
        return peer.contact === undefined;
      },
      denyOutboundEncryptedConnection: (peerId: PeerId) => !this.#directory.byId(peerId.toString()),
    };
  }

  async #handleRequests(node: Libp2pNode, handlers: TransportHandlers): Promise<void> {
    const server = {
      timing: this.#timing,
      limits: this.#limits,
      joinerProtocols: new Set(this.#options.joinerProtocols ?? []),
      handle: handlers.onRequest,
    };
    await node.libp2p.handle(
      REQUEST_PROTOCOL,
      (stream, connection) => {
        const peer = this.#directory.byId(connection.remotePeer.toString());
        if (peer) void serveRequest(stream, peer, server);
        else abortConnection(connection, new Error('not a cluster node'));
      },
      { maxInboundStreams: this.#limits.maxRequests, maxOutboundStreams: this.#limits.maxRequests },
    );
  }

  #onChange(link: PeerLink, reason: Error | undefined): void {
    const connected = link.current !== undefined;
    const { name: peer, role, contact } = link.peer;
    const fields = {
      node: peer,
      link: link.link,
      ...(reason ? { reason: reason.message, ...codeOf(reason) } : {}),
    };
    // A link without heartbeats comes and goes by design.
    if (contact === undefined) {
      if (connected) this.#log('info', 'link-up', `link ${link.link} to ${peer} is up`, fields);
      else this.#log('warn', 'link-down', `link ${link.link} to ${peer} is down`, fields);
    }
    if (connected) this.#requests.linkUp();
    if (role !== 'member') return;
    this.#attachGossip(peer);
    this.#handlers?.onLinkChange(linkState(link));
  }

  #attachGossip(name: string): void {
    const connection = this.#table.best(name)?.current?.connection;
    if (connection) this.#gossip.attach(connection);
  }

  #members(): TransportPeer[] {
    return [...this.#directory.all()].filter(({ role }) => role === 'member');
  }

  #check(): void {
    if (this.#isLarge) this.#overload.sample();
    this.#table.check();
    for (const { name } of this.#members()) this.#attachGossip(name);
    this.#closeIdle();
  }

  /** Closes admitted connections that never became links, which would otherwise stay open forever. */
  #closeIdle(): void {
    const links = new Set(this.#table.all().map((link) => link.current?.connection));
    for (const connection of this.#node?.libp2p.getConnections() ?? []) {
      const ageMs = Date.now() - connection.timeline.open;
      if (!links.has(connection) && ageMs > this.#timing.helloTimeoutMs)
        abortConnection(connection, new Error('link handshake timed out'));
    }
  }

  #log(level: LogLevel, event: string, message: string, fields: Record<string, unknown>): void {
    this.#throttle.log({ level, event, message, fields });
  }
}

function codeOf(error: Error): { code?: string } {
  const code = (error as { code?: unknown }).code;
  return typeof code === 'string' ? { code } : {};
}
