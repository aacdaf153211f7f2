import { HoldfastError } from '@holdfast/model';
import type { Transport, TransportPeer } from '@holdfast/ports';
import { JOIN_PROTOCOL, RELAY_PROTOCOL } from '@holdfast/protocol';

type Request = Parameters<Transport['request']>[0];

/** The parts of a node that a `RequestRelay` uses. */
export interface RequestRelayOptions {
  readonly transport: Pick<Transport, 'request'>;
  readonly peers: () => readonly TransportPeer[];
  /** Returns the peers that have a working link to this node. */
  readonly linked: () => readonly string[];
}

/** Relayed requests in flight. The transport serves 32 requests per link, and this node has others to send too. */
const MAX_IN_FLIGHT = 16;
/** The first byte of the relay's response. */
const NOT_CONNECTED = 0;
const DELIVERED = 1;
const NEWLINE = 10;

/**
 * Sends requests to any node. Two non-voters have no link, so a voter passes on the requests between them. Connecting
 * directly would cost a handshake with every node for each question to the whole cluster.
 */
export class RequestRelay {
  readonly #options: RequestRelayOptions;
  readonly #waiting: (() => void)[] = [];
  #inFlight = 0;

  constructor(options: RequestRelayOptions) {
    this.#options = options;
  }

  isIndirect(name: string): boolean {
    return this.#options.peers().some((peer) => peer.name === name && peer.contact !== undefined);
  }

  /** Like `Transport.request`. The timeout of a relayed request starts when it is sent. */
  async request(request: Request): Promise<Uint8Array> {
    if (!this.isIndirect(request.to)) return this.#options.transport.request(request);
    if (this.#inFlight < MAX_IN_FLIGHT) this.#inFlight++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await this.#sendThroughVoter(request);
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#inFlight--;
    }
  }

  /** Passes on a peer's request, and returns the response. @throws HoldfastError FRAME_MALFORMED */
  async handleRequest(bytes: Uint8Array): Promise<Uint8Array> {
    const end = bytes.indexOf(NEWLINE);
    const header = new TextDecoder().decode(bytes.subarray(0, Math.max(0, Math.min(end, 1024))));
    const [, timeout, protocol, to] = /^(\d{1,8}) (\S+) (.+)$/.exec(header) ?? [];
    if (!timeout || !protocol || !to || protocol === RELAY_PROTOCOL || protocol === JOIN_PROTOCOL)
      throw new HoldfastError('FRAME_MALFORMED', { problem: 'expected a request that can be relayed' });
    const { transport, linked } = this.#options;
    if (!linked().includes(to)) return Uint8Array.of(NOT_CONNECTED);
    const request = { to, protocol, bytes: bytes.subarray(end + 1), timeoutMs: Number(timeout) };
    return Buffer.concat([Uint8Array.of(DELIVERED), await transport.request(request)]);
  }

  async #sendThroughVoter(request: Request): Promise<Uint8Array> {
    const { transport, linked } = this.#options;
    const header = `${Math.ceil(request.timeoutMs)} ${request.protocol} ${request.to}\n`;
    const bytes = Buffer.concat([Buffer.from(header), request.bytes]);
    // The next voter is tried only if the request was certainly not delivered, because it may have side effects.
    for (const to of linked()) {
      const response = await transport.request({ ...request, to, protocol: RELAY_PROTOCOL, bytes });
      if (response[0] === DELIVERED) return response.subarray(1);
    }
    throw new Error(`${request.to} is not connected to any voter that this node reaches`);
  }
}
