import { HoldfastError } from '@holdfast/model';
import { type Logger, MAX_COPY_BYTES, type Transport, type TransportPeer } from '@holdfast/ports';
import { type Envelope, livenessPartsOf } from '@holdfast/protocol';
import type { EpochGuard } from './epoch-guard.ts';
import type { DriverPorts } from './node-driver.ts';
import { RequestRepeater } from './request-repeater.ts';

/** Encodes and decodes the node's messages. Decoding rejects anything that a peer must not send. */
export interface EnvelopeCodec {
  encode(message: unknown): Uint8Array;
  /** @throws HoldfastError FRAME_MALFORMED, FRAME_TOO_LARGE, WRONG_CLUSTER */
  decode(bytes: Uint8Array): unknown;
  encodeGossip(payload: unknown): Uint8Array;
  /** @throws HoldfastError FRAME_MALFORMED, FRAME_TOO_LARGE */
  decodeGossip(bytes: Uint8Array): unknown;
}

/** Drops the frames of selected peers. Development daemons use it to simulate a network partition. */
export interface FrameFilter {
  drops(peer: string): boolean;
}

export interface EnvelopePortOptions {
  readonly transport: Transport;
  readonly codec: EnvelopeCodec;
  readonly filter: FrameFilter;
  readonly logger: Logger;
  readonly epochs: EpochGuard;
  /** Called once if a node of a newer epoch reports that a forced recovery has excluded this node. */
  readonly onLeftBehind: (cluster: string) => void;
  readonly onMessage: (from: string, link: number, message: unknown, isDatagram: boolean) => void;
  readonly onGossip: (from: string, topic: string, payload: unknown) => void;
  /** Returns the peers with the addresses that are dialled. @default those of the node core */
  readonly withAddresses?: (peers: readonly TransportPeer[]) => readonly TransportPeer[];
  /** Resolves once the other nodes have been queried and this process may use its identity. */
  readonly verifyIdentity: (members: readonly TransportPeer[]) => Promise<void>;
}

/** Minimum interval between logged rejections per peer, so that a faulty peer cannot fill the disk. */
const REFUSAL_LOG_INTERVAL_MS = 1000;

/** How long a used invitation may still connect. Joiners retry quickly; 10 s also covers an election. */
const JOINER_GRACE_MS = 10_000;

/** Connects the node core to the transport: encodes outgoing messages, and validates incoming ones. */
export class EnvelopePort {
  readonly #options: EnvelopePortOptions;
  readonly #lastRefusalMs = new Map<string, number>();
  readonly #requests = new RequestRepeater();
  #peers: readonly TransportPeer[] = [];
  #graceTimer: NodeJS.Timeout | undefined;
  #leftBehind = false;
  /** State of the identity check. Until it is `yes`, peers get no links and may only send identity queries. */
  #identityCheck: 'not asked' | 'asked' | 'yes' = 'not asked';

  constructor(options: EnvelopePortOptions) {
    this.#options = options;
  }

  asDriverPort(): DriverPorts['peers'] {
    return {
      send: (to, message, link) => this.#send(to, message as Envelope, link),
      publish: (topic, payload) => {
        this.#options.transport.publish(topic, this.#options.codec.encodeGossip(payload));
      },
      setPeers: (peers) => this.#setPeers(peers),
    };
  }

  /** The allow-list, including joiners that are in their grace period. */
  get peers(): readonly TransportPeer[] {
    return this.#options.withAddresses?.(this.#peers) ?? this.#peers;
  }

  /** Passes a changed result of `withAddresses` on to the transport. */
  addressesChanged(): void {
    if (this.#identityCheck !== 'not asked') this.#admit();
  }

  stop(): void {
    clearTimeout(this.#graceTimer);
  }

  receive(from: string, link: number, bytes: Uint8Array, isDatagram = false): void {
    if (this.#options.filter.drops(from)) return;
    const { codec, epochs, onLeftBehind, onMessage } = this.#options;
    const message = this.#decode(from, () => codec.decode(bytes));
    if (message === undefined || this.#leftBehind) return;
    const newer = epochs.leftBehindBy(message);
    if (newer === undefined)
      onMessage(from, link, this.#requests.withoutRepeats(from, message as Envelope), isDatagram);
    else {
      this.#leftBehind = true;
      onLeftBehind(newer);
    }
  }

  /** Sends again what a replaced connection may have lost, and the node core would not repeat. */
  reconnected(peer: string): void {
    const { filter, transport, codec } = this.#options;
    if (filter.drops(peer)) return;
    for (const envelope of this.#requests.recentlySent(peer)) transport.send(peer, codec.encode(envelope));
  }

  receiveGossip(from: string, topic: string, bytes: Uint8Array): void {
    if (this.#options.filter.drops(from)) return;
    const payload = this.#decode(from, () => this.#options.codec.decodeGossip(bytes));
    if (payload !== undefined) this.#options.onGossip(from, topic, payload);
  }

  /**
   * Sets the allow-list. The node core drops a joiner from its list as soon as the invitation is used. The joiner still
   * needs the response and may have to retry, so it remains admitted to the join protocol for a grace period.
   */
  #setPeers(listed: readonly TransportPeer[]): void {
    const gone = this.#peers.filter(
      (peer) => peer.role === 'joiner' && !listed.some((other) => other.peerId === peer.peerId),
    );
    this.#peers = [...listed, ...gone];
    this.#admit();
    if (gone.length === 0) return;
    clearTimeout(this.#graceTimer);
    this.#graceTimer = setTimeout(() => {
      this.#peers = listed;
      this.#admit();
    }, JOINER_GRACE_MS);
  }

  #admit(): void {
    const { peers } = this;
    const members = peers.filter(({ role }) => role === 'member');
    if (this.#identityCheck === 'not asked') {
      this.#identityCheck = members.length === 0 ? 'yes' : 'asked';
      if (members.length > 0)
        void this.#options.verifyIdentity(members).then(() => {
          this.#identityCheck = 'yes';
          this.#admit();
        });
    }
    const { transport } = this.#options;
    if (this.#identityCheck === 'yes') transport.setPeers(peers);
    else transport.setPeers(peers.map((peer) => ({ ...peer, role: 'asker' })));
  }

  #send(to: string, envelope: Envelope, link: number | undefined): void {
    const { filter, transport, codec } = this.#options;
    if (filter.drops(to)) return;
    const bytes = codec.encode(envelope);
    // A full or broken link drops the frame; the node core retransmits whatever matters.
    transport.send(to, bytes, link);
    this.#requests.noteSent(to, envelope, bytes.length);
    const copy = transport.needsCopies(to) ? livenessPartsOf(envelope) : undefined;
    if (copy) this.#sendCopy(to, copy, link);
  }

  #sendCopy(to: string, copy: Envelope, link: number | undefined): void {
    const bytes = this.#options.codec.encode(copy);
    if (bytes.length <= MAX_COPY_BYTES) this.#options.transport.sendCopy(to, bytes, link);
    else if (copy.parts.length > 1)
      for (const part of copy.parts) this.#sendCopy(to, { ...copy, parts: [part] }, link);
  }

  /** Decodes a peer's bytes. Malformed input is logged and dropped rather than crashing the daemon. */
  #decode(from: string, decode: () => unknown): unknown {
    try {
      return decode();
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      const nowMs = performance.now();
      if (nowMs - (this.#lastRefusalMs.get(from) ?? Number.NEGATIVE_INFINITY) >= REFUSAL_LOG_INTERVAL_MS) {
        this.#lastRefusalMs.set(from, nowMs);
        const notice = this.#options.epochs.noticeFor(error);
        if (notice) this.#options.transport.send(from, notice);
        this.#options.logger.log({
          level: 'warn',
          event: 'message-refused',
          message: error.message,
          fields: { from, code: error.code },
        });
      }
      return undefined;
    }
  }
}
