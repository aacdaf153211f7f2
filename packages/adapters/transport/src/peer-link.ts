import { MAX_COPY_BYTES, type TransportPeer } from '@holdfast/ports';
import type { Connection } from '@libp2p/interface';
import { abortConnection } from './abort-connection.ts';
import { BackOff } from './back-off.ts';
import { DatagramChannel } from './datagram-channel.ts';
import type { DatagramListeners } from './datagram-sockets.ts';
import { LinkConnection, type LinkConnectionEvents } from './link-connection.ts';
import { LINK_PROTOCOL } from './protocol-ids.ts';
import type { TransportLimits, TransportTiming } from './transport-options.ts';

/** Initial and maximum time for which a failed link is avoided; it doubles on repeats. Milliseconds. */
const PENALTY_MIN_MS = 10_000;
const PENALTY_MAX_MS = 600_000;
/** How long a passive peer is dialled after its knock. Milliseconds. */
const KNOCK_VALID_MS = 2000;
/** A slow handshake shows a busy host, so probes and knocks pause for this multiple of its duration. */
const PAUSE_FACTOR = 4;

export interface DialAttempt {
  readonly signal: AbortSignal;
  /** Called when the peer's host has accepted the TCP connection. */
  readonly onAnswer: () => void;
}

/** The settings and callbacks that a `PeerLink` needs from its transport. */
export interface PeerLinkOwner {
  readonly timing: TransportTiming;
  /** The number of local links. A peer's links beyond that number are not used. */
  readonly ownLinks: number;
  readonly limits: TransportLimits;
  /** Returns whether this side dials. The other side only knocks: it connects to request a dial. */
  readonly dials: (peer: TransportPeer) => boolean;
  readonly dial: (peer: TransportPeer, link: number, attempt: DialAttempt) => Promise<Connection>;
  /** Resolves to true once the peer's host accepts a TCP connection on this link, or false after `probeTimeoutMs`. */
  readonly isReached: (peer: TransportPeer, link: number) => Promise<boolean>;
  /** Returns whether the cluster is so large that redials from all peers would keep a slow node slow. */
  readonly isLarge: () => boolean;
  /** Returns whether this node of a large cluster is short of CPU time, which would explain late frames. */
  readonly isBusy: () => boolean;
  readonly datagramListeners: DatagramListeners;
  /** Returns the local address from which a link's packets are sent, if it has a fixed one. */
  readonly sourceOf: (link: number) => string | undefined;
  readonly onFrame: (link: PeerLink, payload: Uint8Array) => void;
  readonly onDatagram: (link: PeerLink, payload: Uint8Array) => void;
  readonly onDatagramsBlocked: (link: PeerLink) => void;
  readonly onLargePacketsLost: (link: PeerLink) => void;
  /** Called when the link has a new connection to the same process. */
  readonly onReconnect: (link: PeerLink) => void;
  readonly onChange: (link: PeerLink, reason: Error | undefined) => void;
}

/**
 * One link to one peer: its current connection and the logic to reconnect. A new connection replaces the old one only
 * once it is ready and the old one is still silent, so a peer that was merely busy keeps its connection.
 */
export class PeerLink {
  readonly link: number;
  /** The number of connections that this link has had. */
  connections = 0;
  readonly datagrams: DatagramChannel;
  #peer: TransportPeer;
  readonly #owner: PeerLinkOwner;
  readonly #backOff: BackOff;
  readonly #createdMs = performance.now();
  #current: LinkConnection | undefined;
  #timer: NodeJS.Timeout | undefined;
  #dialling: AbortController | undefined;
  #closed = false;
  #isProbingPath = false;
  /** When the peer's host accepted the TCP connection of the dial in progress. */
  #acceptedMs: number | undefined;
  /** Whether the path recovered during the current dial, which must then be retried. */
  #hasPathRecovered = false;
  #penalizedUntilMs = Number.NEGATIVE_INFINITY;
  #penaltyMs = 0;
  /** Until when a passive peer is dialled, because it has knocked. */
  #knockedUntilMs = Number.NEGATIVE_INFINITY;
  /** The connection on which the peer says that it receives nothing. */
  #disowned: LinkConnection | undefined;
  /** The unknown address from which the peer last knocked, while the link was down. */
  #knockedFrom: string | undefined;
  /** The address that is used instead of the known one, for as long as the peer answers there. */
  #movedTo: string | undefined;
  #connectedMs = Number.NEGATIVE_INFINITY;
  #nextProbeMs = Number.NEGATIVE_INFINITY;
  /** Fires when the stream has delivered no frame for `silentMs`. */
  #lateTimer: NodeJS.Timeout | undefined;
  #lastFrameMs = Number.NEGATIVE_INFINITY;
  #troubledUntilMs = Number.NEGATIVE_INFINITY;
  #largeFrameMs = Number.NEGATIVE_INFINITY;

  constructor(peer: TransportPeer, link: number, owner: PeerLinkOwner) {
    this.#peer = peer;
    this.link = link;
    this.#owner = owner;
    this.datagrams = new DatagramChannel({
      link,
      listeners: owner.datagramListeners,
      source: owner.sourceOf(link),
      isBusy: owner.isBusy,
      onPayload: (payload) => owner.onDatagram(this, payload),
      onBlocked: () => owner.onDatagramsBlocked(this),
      onLargeLost: () => owner.onLargePacketsLost(this),
    });
    const { redialMinMs, redialMaxMs, knockMinMs, knockMaxMs } = owner.timing;
    this.#backOff = owner.dials(peer)
      ? new BackOff(redialMinMs, redialMaxMs)
      : new BackOff(knockMinMs, knockMaxMs);
  }

  get peer(): TransportPeer {
    return this.#peer;
  }

  /**
   * Updates the peer's addresses. A working connection is kept, because the peer may not be listening on the new
   * address yet and would be declared lost while healthy.
   */
  updatePeer(peer: TransportPeer): void {
    const hasMoved = this.#peer.addresses[this.link] !== peer.addresses[this.link];
    const isWantedNow = this.#peer.contact === 'passive' && peer.contact !== 'passive';
    this.#peer = peer;
    if (hasMoved) this.#movedTo = undefined;
    this.datagrams.sendTo(this.#target.addresses[this.link]);
    if ((hasMoved || isWantedNow) && !this.#current) this.dialNow();
  }

  get current(): LinkConnection | undefined {
    return this.#current;
  }

  /** Dials now. If a dial is already in progress, only resets the backoff, so that a retry follows soon. */
  dialNow(): void {
    this.#backOff.reset();
    clearTimeout(this.#timer);
    if (!this.#dialling) void this.#dial();
  }

  /** Dials at the peer's request. @param ageMs the time since the knock's TCP connection was made */
  answerKnock(ageMs = Number.POSITIVE_INFINITY): void {
    const nowMs = performance.now();
    this.#knockedUntilMs = nowMs + KNOCK_VALID_MS;
    // A quick knock shows that neither side is busy, so an old handshake is lost, for example in a reset of the host.
    const { silentMs, stallMs } = this.#owner.timing;
    if (ageMs < silentMs && nowMs - (this.#acceptedMs ?? nowMs) > stallMs) this.#restartDial();
    this.dialNow();
  }

  /** Replaces a connection that works in one direction only, as a knock for this very link has shown. */
  disown(): void {
    // The knock may have been on its way while the connection was made.
    if (performance.now() - this.#connectedMs < this.#owner.timing.silentMs) return;
    this.#disowned = this.#current;
    this.answerKnock();
  }

  /**
   * Dials a peer at the unknown address from which it has knocked. Otherwise a peer that has moved would stay
   * unreachable until this node learns of the move, which may need that very peer. The handshake checks its key.
   */
  async follow(address: string): Promise<void> {
    const isDown = () => !this.#closed && (!this.#current || this.#isDoubtful(this.#current));
    // The first knock is left to the known address, since a router may have translated the source.
    const isRepeated = this.#knockedFrom === address;
    this.#knockedFrom = address;
    if (!isRepeated || this.#movedTo === address || !isDown()) return;
    if (!(await this.#owner.isReached(this.#peerAt(address), this.link)) || !isDown()) return;
    this.#movedTo = address;
    if (this.#dialling) this.#restartDial();
    else this.dialNow();
  }

  get #target(): TransportPeer {
    return this.#movedTo === undefined ? this.#peer : this.#peerAt(this.#movedTo);
  }

  #peerAt(address: string): TransportPeer {
    return { ...this.#peer, addresses: this.#peer.addresses.with(this.link, address) };
  }

  /** Adopts an inbound connection whose hello named this link. */
  accept(connection: LinkConnection): void {
    connection.sendHello(this.link, this.datagrams.offer());
    this.#use(connection);
  }

  /** Applies a change of the owner's timing. */
  retime(): void {
    clearTimeout(this.#lateTimer);
    this.#lateTimer = undefined;
    if (this.#current) this.#expectFrame();
  }

  /** Passes on a frame from one of this link's connections. */
  receive(payload: Uint8Array): void {
    this.#expectFrame();
    this.datagrams.confirm();
    this.#owner.onFrame(this, payload);
  }

  /** Returns whether this side has a reason to doubt the stream, now or recently. */
  isTroubled(nowMs: number): boolean {
    if (this.peer.contact !== undefined || !this.datagrams.isOffered) return false;
    const { silentMs, stuckMs } = this.#owner.timing;
    if (!this.#current || this.#current.queuedBytes > MAX_COPY_BYTES) return true;
    // A large frame holds up those behind it on a slow path, and forever on one whose MTU is too small.
    if (nowMs - this.#largeFrameMs < 2 * silentMs) return true;
    // Copies of frames that are late for lack of CPU time would keep an overloaded node overloaded.
    if (this.#owner.isBusy()) return false;
    if (nowMs < this.#troubledUntilMs) return true;
    if (nowMs - this.#lastFrameMs > silentMs && !this.#isPeerSilent()) return true;
    return this.#current.isPingOverdue(nowMs, stuckMs);
  }

  /** Sends or queues a frame. Returns false if it was dropped. */
  send(payload: Uint8Array): boolean {
    const connection = this.#current;
    if (!connection) return false;
    // A busy node leaves the redial to `check`, because needless handshakes are the most expensive thing it can do.
    if (this.#isSilent() && !this.#dialling && !this.#owner.isBusy())
      void this.#probePath(() => this.#current === connection && this.#isSilent());
    if (payload.length > MAX_COPY_BYTES) this.#largeFrameMs = performance.now();
    return connection.send(payload);
  }

  /** Redials if the connection seems stalled, or closes it if neither side needs it. Called periodically. */
  check(nowMs: number): void {
    if (this.peer.contact === 'passive') {
      if ((this.#current?.silentMs(nowMs) ?? 0) > this.#owner.timing.idleMs) this.#current?.close();
      return;
    }
    this.#current?.measureRoundTrip();
    if (this.#current && !this.#isDoubtful(this.#current) && this.peer.role === 'member')
      this.datagrams.check();
    const stalled = this.#current?.isStalled(nowMs, this.#owner.timing.stallMs) ?? false;
    if (!stalled || this.#dialling || this.#timer) return;
    if (this.#isPeerSilent()) this.datagrams.ask();
    else void this.#dial();
  }

  /** Returns whether the link failed recently. Such a link may fail again even though small messages get through. */
  isPenalized(nowMs: number): boolean {
    return nowMs < this.#penalizedUntilMs;
  }

  /** Closes a connection that delivers nothing and avoids the link for a while. Requires another working link. */
  closeAndPenalize(nowMs: number): void {
    const isReceiving = (this.#current?.silentMs(nowMs) ?? 0) < this.#owner.timing.stallMs;
    this.#penalize(nowMs);
    const text = isReceiving
      ? 'data arrives from the peer but does not reach it: the MTU may be too large'
      : 'no data received from the peer';
    this.#current?.close(new Error(text));
  }

  close(reason?: Error): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    clearTimeout(this.#lateTimer);
    this.datagrams.close();
    this.#dialling?.abort();
    this.#current?.close(reason);
  }

  /** Handles the closing of an inbound or outbound connection of this link. */
  handleClosed(connection: LinkConnection, reason: Error | undefined): void {
    if (this.#current !== connection) return;
    this.#current = undefined;
    this.#owner.onChange(this, reason);
    this.#retry();
  }

  #penalize(nowMs: number): void {
    if (this.isPenalized(nowMs)) return;
    const isAgain = nowMs < this.#penalizedUntilMs + this.#penaltyMs;
    this.#penaltyMs = isAgain ? Math.min(this.#penaltyMs * 2, PENALTY_MAX_MS) : PENALTY_MIN_MS;
    this.#penalizedUntilMs = nowMs + this.#penaltyMs;
  }

  #expectFrame(): void {
    this.#lastFrameMs = performance.now();
    this.#lateTimer ??= setTimeout(() => {
      const lastMs = this.#lastFrameMs;
      // After CPU starvation, timers fire before pending I/O events, so let waiting frames be handled first.
      setImmediate(() => this.#lastFrameMs === lastMs && this.#onLate());
    }, this.#owner.timing.silentMs);
    this.#lateTimer.refresh();
  }

  /** Asks for copies at once. The peer cannot see that its frames are stuck, and a lease lasts only four heartbeats. */
  #onLate(): void {
    if (this.peer.contact !== undefined || this.#owner.isBusy()) return;
    if (this.#isPeerSilent()) this.#lateTimer?.refresh();
    else this.#troubledUntilMs = performance.now() + this.#owner.timing.troubleMs;
    this.datagrams.ask();
  }

  #use(connection: LinkConnection): void {
    const old = this.#current;
    if (this.#closed) {
      connection.close();
      return;
    }
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#backOff.reset();
    this.#current = connection;
    this.#knockedFrom = undefined;
    this.connections++;
    this.#connectedMs = performance.now();
    this.#expectFrame();
    if (!this.#owner.dials(this.peer)) this.#dialling?.abort();
    const isSameProcess = this.datagrams.adopt(connection.peerOffer, connection.ownOffer);
    this.datagrams.sendTo(this.#target.addresses[this.link]);
    // A new connection passes small frames even on a path that has just swallowed a large one.
    if (isSameProcess) this.#penalize(this.#connectedMs);
    old?.close(new Error('replaced by a newer connection of the same link'));
    if (!old) this.#owner.onChange(this, undefined);
    if (isSameProcess) this.#owner.onReconnect(this);
  }

  async #dial(): Promise<void> {
    if (this.#closed || this.peer.role !== 'member' || this.peer.addresses[this.link] === undefined) return;
    this.#timer = undefined;
    if (this.peer.contact === 'passive' && performance.now() > this.#knockedUntilMs) return;
    if (this.#isKnockPremature()) return this.#retry();
    const abort = new AbortController();
    this.#dialling = abort;
    const { dialTimeoutMs, helloTimeoutMs, probeTimeoutMs } = this.#owner.timing;
    const isUnanswered = () => this.#dialling === abort && this.#acceptedMs === undefined;
    // After CPU starvation, timers fire before pending I/O events, so let a completed connect be handled first.
    const ifUnanswered = (afterMs: number, act: () => void) =>
      setTimeout(() => setImmediate(() => isUnanswered() && act()), afterMs);
    let timer = ifUnanswered(dialTimeoutMs, () => abort.abort());
    const unanswered = ifUnanswered(probeTimeoutMs, () => void this.#probePath(isUnanswered));
    const onAnswer = () => {
      this.#acceptedMs = performance.now();
      clearTimeout(timer);
      timer = setTimeout(() => abort.abort(), helloTimeoutMs);
    };
    const movedTo = this.#movedTo;
    try {
      const connection = await this.#owner.dial(this.#target, this.link, { signal: abort.signal, onAnswer });
      await this.#handshake(connection, abort.signal);
    } catch {
      // A failed dial only increases the backoff; the link was already reported when it went down.
      if (this.#movedTo === movedTo) this.#movedTo = undefined;
    } finally {
      clearTimeout(timer);
      clearTimeout(unanswered);
      this.#dialling = undefined;
      this.#afterDial(abort.signal.aborted);
    }
  }

  /** A knock costs a handshake. A peer without a connection dials by itself, so a busy node first waits for that. */
  #isKnockPremature(): boolean {
    const { dials, isBusy, timing } = this.#owner;
    if (this.connections > 0 || this.peer.contact !== undefined || dials(this.peer)) return false;
    return isBusy() && performance.now() - this.#createdMs < timing.helloTimeoutMs;
  }

  /** Paces the next attempt by the duration of the handshake, since more handshakes make a busy host even slower. */
  #afterDial(wasAborted: boolean): void {
    const nowMs = performance.now();
    const { helloTimeoutMs, stallMs } = this.#owner.timing;
    const tookMs = wasAborted ? 0 : nowMs - (this.#acceptedMs ?? nowMs);
    const pauseMs = Math.min(PAUSE_FACTOR * tookMs, helloTimeoutMs);
    this.#acceptedMs = undefined;
    this.#nextProbeMs = Math.max(this.#nextProbeMs, nowMs + pauseMs);
    const isStalled = this.#current?.isStalled(nowMs, stallMs) ?? true;
    if (isStalled || this.#hasPathRecovered) this.#retry(this.#owner.dials(this.peer) ? tookMs : pauseMs);
    this.#hasPathRecovered = false;
  }

  #isDoubtful(connection: LinkConnection): boolean {
    return connection.quietMs(performance.now()) > this.#owner.timing.silentMs;
  }

  #isSilent(): boolean {
    if (!this.#current?.isStalled(performance.now(), this.#owner.timing.silentMs)) return false;
    return this.#isDoubtful(this.#current) && !this.#isPeerSilent();
  }

  /**
   * Returns whether a peer in a large cluster has recently fallen silent in its datagrams too. The connection is then
   * not at fault, and a handshake would only add to the load of the peer.
   */
  #isPeerSilent(): boolean {
    const { isOffered, isBlocked, receivedMs = Number.NEGATIVE_INFINITY } = this.datagrams;
    if (!this.#current || !this.#owner.isLarge() || !isOffered || isBlocked) return false;
    const { silentMs, helloTimeoutMs } = this.#owner.timing;
    const quietMs = (atMs: number) => this.#current?.quietMs(atMs) ?? 0;
    return quietMs(receivedMs) < silentMs && quietMs(performance.now()) < helloTimeoutMs;
  }

  /**
   * Probes a silent path and redials as soon as the peer's host accepts. TCP's retransmission delay grows with the
   * length of an outage, and a firewall that has forgotten the connection never passes it again.
   */
  async #probePath(isDown: () => boolean): Promise<void> {
    if (this.#isProbingPath || this.peer.contact !== undefined || performance.now() < this.#nextProbeMs)
      return;
    if (this.peer.addresses[this.link] === undefined) return;
    this.#isProbingPath = true;
    let isOpen = false;
    while (isDown() && !this.#closed && !isOpen)
      isOpen = await this.#owner.isReached(this.#target, this.link);
    this.#isProbingPath = false;
    if (!isOpen || !isDown() || this.#closed) return;
    this.#nextProbeMs = performance.now() + this.#owner.timing.redialGapMs;
    if (!this.#dialling) this.dialNow();
    // The current dial started during the outage and is also waiting for TCP.
    else if (this.#acceptedMs === undefined) this.#restartDial();
  }

  #restartDial(): void {
    this.#backOff.reset();
    this.#hasPathRecovered = true;
    this.#dialling?.abort();
  }

  async #handshake(connection: Connection, signal: AbortSignal): Promise<void> {
    try {
      const stream = await connection.newStream(LINK_PROTOCOL, { signal });
      if (this.#current && this.#current !== this.#disowned && !this.#isDoubtful(this.#current))
        throw new Error('the current connection has recovered');
      await new Promise<void>((resolve, reject) => {
        const events: LinkConnectionEvents = {
          onHello: (ready) => {
            this.#use(ready);
            resolve();
          },
          onFrame: (_ready, payload) => this.receive(payload),
          onClosed: (closed, reason) => {
            this.handleClosed(closed, reason);
            reject(reason ?? new Error('closed before the link handshake'));
          },
        };
        new LinkConnection(connection, stream, this.#owner.limits, events).sendHello(
          this.link,
          this.datagrams.offer(),
        );
        signal.addEventListener('abort', () => reject(new Error('link handshake timed out')), { once: true });
      });
    } catch (error) {
      abortConnection(connection, error as Error);
      throw error;
    }
  }

  #retry(minMs = 0): void {
    if (this.#closed || this.#timer || this.#dialling) return;
    this.#timer = setTimeout(() => void this.#dial(), Math.max(minMs, this.#backOff.takeMs()));
  }
}
