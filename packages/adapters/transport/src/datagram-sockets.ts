import { createSocket, type Socket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { keyIdOf } from './datagram-cipher.ts';
import { parseHostPort } from './peer-address.ts';

/** Datagrams are dropped while this many wait for the kernel, since they would be stale by the time they leave. */
const MAX_QUEUED = 16;
/** Minimum time between attempts to open a socket, each of which may query DNS. Milliseconds. */
const REOPEN_MS = 1000;

/**
 * This node's UDP ports, one per link. A datagram is assigned to its peer by its key, as source addresses can be forged
 * or translated. Junk costs one lookup, or one decryption if it names a key in use, and libuv reads at most 32
 * datagrams from a socket in one turn of the event loop (rule 25).
 */
export class DatagramListeners {
  readonly #sockets: Socket[] = [];
  readonly #receivers = new Map<string, (datagram: Buffer) => void>();

  /** Resolves to the error if the port cannot be used. */
  listen(link: number, host: string, port: number): Promise<Error | undefined> {
    const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
    this.#sockets.push(socket);
    socket.on('message', (datagram) => this.#receivers.get(`${link} ${keyIdOf(datagram)}`)?.(datagram));
    return new Promise((resolve) => {
      socket.on('error', resolve).on('close', () => resolve(undefined));
      socket.bind(port, host, () => resolve(undefined));
    });
  }

  /** Passes on the datagrams that name a key on a link. Returns a function that ends this. */
  subscribe(link: number, keyId: string, receive: (datagram: Buffer) => void): () => void {
    this.#receivers.set(`${link} ${keyId}`, receive);
    return () => this.#receivers.delete(`${link} ${keyId}`);
  }

  stop(): void {
    for (const socket of this.#sockets.splice(0)) socket.close();
  }
}

/**
 * Sends datagrams to one address. Each address has its own socket: datagrams for a dead host wait for ARP in the
 * socket's buffer, where they would leave no room for those to other hosts.
 */
export class DatagramSender {
  readonly address: string;
  readonly #source: string | undefined;
  #socket: Socket | undefined;
  #isConnected = false;
  #nic: string | undefined;
  #openedMs = Number.NEGATIVE_INFINITY;

  constructor(address: string, source: string | undefined) {
    this.address = address;
    this.#source = source;
    this.#open();
  }

  /** Returns the size of a datagram that fills the MTU of the socket's interface, or undefined if that is unknown. */
  fullSizeBytes(): number | undefined {
    if (!this.#socket || !this.#isConnected) return undefined;
    const { address, family } = this.#socket.address();
    if (this.#nic === undefined) {
      const all = Object.entries(networkInterfaces());
      this.#nic = all.find(([, own]) => own?.some((each) => each.address === address))?.[0] ?? '';
    }
    try {
      return Number(readFileSync(`/sys/class/net/${this.#nic}/mtu`, 'utf8')) - (family === 'IPv6' ? 48 : 28);
    } catch {
      return undefined;
    }
  }

  /** Sends a datagram, or drops it if that is not possible now. */
  send(datagram: Buffer): void {
    if (!this.#socket) this.#open();
    else if (this.#isConnected && this.#socket.getSendQueueCount() < MAX_QUEUED) this.#socket.send(datagram);
  }

  close(): void {
    this.#socket?.close();
    this.#socket = undefined;
    this.#isConnected = false;
  }

  #open(): void {
    if (performance.now() - this.#openedMs < REOPEN_MS) return;
    this.#openedMs = performance.now();
    const { host, port } = parseHostPort(this.address);
    const socket = createSocket((isIP(host) || isIP(this.#source ?? '')) === 6 ? 'udp6' : 'udp4');
    this.#socket = socket;
    // Once connected, errors are ICMP messages about earlier datagrams, and the socket remains usable.
    socket.on('error', () => {
      if (this.#socket === socket && !this.#isConnected) this.close();
    });
    socket.once('connect', () => {
      this.#isConnected = true;
    });
    socket.bind(0, this.#source, () => (port > 0 ? socket.connect(port, host) : this.close()));
  }
}
