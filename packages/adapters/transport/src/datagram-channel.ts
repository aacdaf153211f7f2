import { MAX_COPY_BYTES } from '@holdfast/ports';
import {
  type DatagramKey,
  type DatagramOffer,
  DatagramOpener,
  DatagramSealer,
  MAX_DATAGRAM_BYTES,
  OVERHEAD_BYTES,
} from './datagram-cipher.ts';
import { type DatagramListeners, DatagramSender } from './datagram-sockets.ts';

/** The first byte of a datagram's text: whether the sender asks for copies, or tests the MTU, or answers that test. */
const PLAIN = 0;
const ASKING = 1;
const LARGE = 2;
const LARGE_ARRIVED = 3;
const SMALL_ARRIVED = 4;
const NOTHING = new Uint8Array();
/** The peer gets an empty datagram at every such check, so that it need not ask for one. */
const GREET_EVERY = 10;
/** After this many checks without a datagram, the peer is asked for one at each check. A new link begins here. */
const ASK_AFTER = 20;
/** After this many, the port counts as closed, and the peer is asked only at every such check. */
const BLOCKED_AFTER = 30;

/** The MTU is tested once in so many checks, and at every greeting while a test is unanswered. */
const TEST_MTU_EVERY = 30;
/** The unanswered tests in a row after which the path counts as too narrow. */
const LARGE_LOST_AFTER = 6;

/** What a `DatagramChannel` needs from its link. */
export interface DatagramChannelOwner {
  readonly link: number;
  readonly listeners: DatagramListeners;
  readonly source: string | undefined;
  readonly isBusy: () => boolean;
  readonly onPayload: (payload: Uint8Array) => void;
  /** Called when the peer offers datagrams, but they do not arrive or have stopped arriving. */
  readonly onBlocked: () => void;
  /** Called when small datagrams get through, but large ones do not. */
  readonly onLargeLost: () => void;
}

/**
 * The datagrams of one link to one peer. Each connection brings new keys, which outlive it. A hello names the key in
 * use and its successor, and the sender changes only when it knows that the hello has arrived. A handshake that gets
 * stuck halfway thus interrupts no datagrams, which are needed most at that time.
 */
export class DatagramChannel {
  readonly #owner: DatagramChannelOwner;
  #sealer = new DatagramSealer();
  #successor = new DatagramSealer();
  /** The successor that the hello of the current connection has named, if the peer understands that. */
  #announcedKey: string | undefined;
  /** The peer's valid keys, each with the function that revokes it. */
  readonly #peerKeys = new Map<string, () => void>();
  #sender: DatagramSender | undefined;
  #checks = 0;
  #answersLarge = false;
  /** The tests in a row of which only the small datagram has arrived. */
  #unansweredLarge = 0;
  #quietChecks = ASK_AFTER;
  /** When the last datagram arrived; undefined if none has from the peer's current process. */
  receivedMs: number | undefined;
  /** When the peer last asked for copies. */
  askedMs = Number.NEGATIVE_INFINITY;

  constructor(owner: DatagramChannelOwner) {
    this.#owner = owner;
  }

  offer(): DatagramOffer {
    return { ...this.#sealer.offer, nextKey: this.#successor.offer.key, answersLarge: true };
  }

  /** Whether the peer's version understands datagrams and tolerates copies. */
  get isOffered(): boolean {
    return this.#peerKeys.size > 0;
  }

  get isBlocked(): boolean {
    return this.isOffered && this.#quietChecks >= BLOCKED_AFTER;
  }

  /** Whether the path drops large packets. The cluster sends none, but its services may. */
  get losesLarge(): boolean {
    return this.#unansweredLarge > LARGE_LOST_AFTER;
  }

  /**
   * Adopts the offer in the hello of a new connection, which revokes any other key. Returns whether one of its keys
   * was known already, so that the peer is the same process.
   * @param own the offer that this side has sent on that connection
   */
  adopt(offer: DatagramOffer | undefined, own: DatagramOffer | undefined): boolean {
    const offers = offer ? [offer, { key: offer.nextKey, next: 0 }] : [];
    const isKnown = offers.some(({ key }) => this.#peerKeys.has(key));
    if (!isKnown) this.close();
    for (const known of this.#peerKeys.keys())
      if (!offers.some(({ key }) => key === known)) this.#revoke(known);
    // A late hello must not revive a key that its successor has replaced.
    const newest = offers.findLastIndex(({ key }) => this.#peerKeys.has(key));
    for (const each of offers.slice(newest + 1)) this.#accept(each);
    this.#announcedKey = offer && own?.nextKey;
    this.#answersLarge = offer?.answersLarge === true;
    return isKnown;
  }

  /** Called for each frame of the current connection. The peer sends none before it has read this side's hello. */
  confirm(): void {
    if (this.#announcedKey === undefined) return;
    if (this.#announcedKey === this.#successor.offer.key) {
      this.#sealer = this.#successor;
      this.#successor = new DatagramSealer();
    }
    this.#announcedKey = undefined;
  }

  sendTo(address: string | undefined): void {
    if (!this.isOffered || address === this.#sender?.address) return;
    this.#sender?.close();
    this.#sender = address === undefined ? undefined : new DatagramSender(address, this.#owner.source);
  }

  send(payload: Uint8Array, isAsking: boolean): void {
    if (!this.#sender || payload.length > MAX_COPY_BYTES) return;
    const datagram = this.#sealer.seal(Buffer.concat([Uint8Array.of(isAsking ? ASKING : PLAIN), payload]));
    // A lease needs several datagrams in a row to arrive. The peer drops the second before it decrypts it.
    this.#sender.send(datagram);
    this.#sender.send(datagram);
  }

  /** Asks the peer for copies. It answers with an empty datagram. */
  ask(): void {
    this.send(NOTHING, true);
  }

  /** Keeps testing the path, so that a closed port shows before it matters. */
  check(): void {
    if (!this.isOffered) return;
    const quiet = ++this.#quietChecks;
    if (quiet === BLOCKED_AFTER) this.#owner.onBlocked();
    if (quiet > ASK_AFTER && (quiet < BLOCKED_AFTER || quiet % BLOCKED_AFTER === 0)) this.ask();
    if (++this.#checks % GREET_EVERY !== 0) return;
    this.send(NOTHING, false);
    if (this.#checks % TEST_MTU_EVERY === 0 || this.#unansweredLarge > 0) this.#testMtu();
  }

  #testMtu(): void {
    const bytes = this.#answersLarge ? this.#sender?.fullSizeBytes() : undefined;
    if (bytes === undefined) return;
    const text = Buffer.alloc(Math.min(bytes, MAX_DATAGRAM_BYTES) - OVERHEAD_BYTES, LARGE);
    this.#sender?.send(this.#sealer.seal(text));
    // The peer's own datagrams show only that the other direction works, so a small test follows the large one.
    this.#sender?.send(this.#sealer.seal(Uint8Array.of(LARGE)));
  }

  close(): void {
    for (const key of this.#peerKeys.keys()) this.#revoke(key);
    this.#sender?.close();
    this.#sender = undefined;
    this.receivedMs = undefined;
    this.#quietChecks = ASK_AFTER;
    this.#unansweredLarge = 0;
  }

  #accept(offer: DatagramKey): void {
    const { listeners, link } = this.#owner;
    const opener = new DatagramOpener(offer);
    const predecessors = [...this.#peerKeys.keys()];
    const unsubscribe = listeners.subscribe(link, opener.keyId, (datagram) => {
      const text = opener.open(datagram);
      if (!text) return;
      for (const key of predecessors.splice(0)) this.#revoke(key);
      this.#receive(text);
    });
    this.#peerKeys.set(offer.key, unsubscribe);
  }

  #revoke(key: string): void {
    this.#peerKeys.get(key)?.();
    this.#peerKeys.delete(key);
  }

  #receive(text: Buffer): void {
    this.receivedMs = performance.now();
    this.#quietChecks = 0;
    if (text[0] === LARGE) {
      this.#sender?.send(this.#sealer.seal(Uint8Array.of(text.length > 1 ? LARGE_ARRIVED : SMALL_ARRIVED)));
      return;
    }
    if (text[0] === LARGE_ARRIVED) this.#unansweredLarge = -1;
    if (text[0] === SMALL_ARRIVED && ++this.#unansweredLarge === LARGE_LOST_AFTER + 1)
      this.#owner.onLargeLost();
    // Only an explicit request counts. If every datagram did, the two sides would never stop sending copies.
    // The peers of a busy node all find it late, so it waits until one has reason to send copies itself.
    if (text[0] === ASKING && (text.length > 1 || !this.#owner.isBusy())) this.askedMs = this.receivedMs;
    if (text.length > 1) this.#owner.onPayload(text.subarray(1));
    else if (text[0] === ASKING) this.send(NOTHING, false);
  }
}
