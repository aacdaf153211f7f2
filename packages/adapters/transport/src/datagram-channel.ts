import { MAX_COPY_BYTES } from '@holdfast/ports';
import { type DatagramOffer, DatagramOpener, DatagramSealer } from './datagram-cipher.ts';
import { type DatagramListeners, DatagramSender } from './datagram-sockets.ts';

/** The first byte of a datagram's text: whether the sender asks for copies. */
const PLAIN = 0;
const ASKING = 1;
const NOTHING = new Uint8Array();
/** The peer is greeted at each of the first checks, and then only at every `RARE_GREETING`th. */
const FIRST_GREETINGS = 10;
const RARE_GREETING = 30;

/** What a `DatagramChannel` needs from its link. */
export interface DatagramChannelOwner {
  readonly link: number;
  readonly listeners: DatagramListeners;
  readonly source: string | undefined;
  readonly isBusy: () => boolean;
  readonly onPayload: (payload: Uint8Array) => void;
  /** Called once per key if the peer offers datagrams but none arrives. */
  readonly onBlocked: () => void;
}

/** The datagrams of one link to one peer. Its keys outlive the connection whose hello exchanged them. */
export class DatagramChannel {
  readonly #owner: DatagramChannelOwner;
  readonly #sealer = new DatagramSealer();
  #peerKey: string | undefined;
  #unsubscribe: (() => void) | undefined;
  #sender: DatagramSender | undefined;
  #checks = 0;
  /** When the last datagram arrived; undefined if none has under the peer's current key. */
  receivedMs: number | undefined;
  /** When the peer last asked for copies. */
  askedMs = Number.NEGATIVE_INFINITY;

  constructor(owner: DatagramChannelOwner) {
    this.#owner = owner;
  }

  get offer(): DatagramOffer {
    return this.#sealer.offer;
  }

  /** Whether the peer's version understands datagrams and tolerates copies. */
  get isOffered(): boolean {
    return this.#peerKey !== undefined;
  }

  get isBlocked(): boolean {
    return this.isOffered && this.receivedMs === undefined && this.#checks >= FIRST_GREETINGS;
  }

  /** Adopts the offer in a hello, which revokes any other key. Returns whether the key was known already. */
  adopt(offer: DatagramOffer | undefined): boolean {
    if (offer && offer.key === this.#peerKey) return true;
    this.close();
    if (!offer) return false;
    const opener = new DatagramOpener(offer);
    const { listeners, link } = this.#owner;
    this.#peerKey = offer.key;
    this.#unsubscribe = listeners.subscribe(link, opener.keyId, (datagram) => {
      const text = opener.open(datagram);
      if (text) this.#receive(text);
    });
    return false;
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

  /** Greets the peer until a datagram has arrived, so that a closed port shows before it matters. */
  check(): void {
    if (!this.isOffered || this.receivedMs !== undefined) return;
    if (++this.#checks === FIRST_GREETINGS) this.#owner.onBlocked();
    if (this.#checks < FIRST_GREETINGS || this.#checks % RARE_GREETING === 0) this.ask();
  }

  close(): void {
    this.#unsubscribe?.();
    this.#sender?.close();
    this.#unsubscribe = undefined;
    this.#sender = undefined;
    this.#peerKey = undefined;
    this.receivedMs = undefined;
    this.#checks = 0;
  }

  #receive(text: Buffer): void {
    this.receivedMs = performance.now();
    // Only an explicit request counts. If every datagram did, the two sides would never stop sending copies.
    // The peers of a busy node all find it late, so it waits until one has reason to send copies itself.
    if (text[0] === ASKING && (text.length > 1 || !this.#owner.isBusy())) this.askedMs = this.receivedMs;
    if (text.length > 1) this.#owner.onPayload(text.subarray(1));
    else if (text[0] === ASKING) this.send(NOTHING, false);
  }
}
