import type { SimulatedHost } from './host.ts';

const NO_PEERS: ReadonlySet<string> = new Set();

/** The connection from one host to another. */
export class Connection {
  readonly sender: SimulatedHost;
  readonly receiver: SimulatedHost;
  #senderAdmits = NO_PEERS;
  #receiverAdmits = NO_PEERS;
  #senderId = '';
  #receiverId = '';
  #known = false;

  constructor(sender: SimulatedHost, receiver: SimulatedHost) {
    this.sender = sender;
    this.receiver = receiver;
  }

  /** Whether each host has the other on its peer list, and one dials. Cached, as it is checked for every message. */
  get open(): boolean {
    const { sender, receiver } = this;
    if (
      sender.admitted !== this.#senderAdmits ||
      receiver.admitted !== this.#receiverAdmits ||
      sender.peerId !== this.#senderId ||
      receiver.peerId !== this.#receiverId
    ) {
      this.#senderAdmits = sender.admitted;
      this.#receiverAdmits = receiver.admitted;
      this.#senderId = sender.peerId;
      this.#receiverId = receiver.peerId;
      const isDialled = !receiver.passive.has(sender.peerId) || !sender.passive.has(receiver.peerId);
      this.#known = isDialled && receiver.admitted.has(sender.peerId) && sender.admitted.has(receiver.peerId);
    }
    return this.#known;
  }
}
