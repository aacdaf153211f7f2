import { HoldfastError } from '@holdfast/model';
import { assert, type Transport } from '@holdfast/ports';
import { errorResponse } from '@holdfast/protocol';
import { type Decoder, decodeJson, encodeJson } from './peer-json.ts';

/** A request between daemons that bypasses the node core. Both messages are JSON. */
export interface PeerService<Request, Response> {
  /** A change that the last release would misread needs a new name. */
  readonly protocol: `/holdfast/${string}/${number}`;
  readonly request: Decoder<Request>;
  readonly response: Decoder<Response>;
  /** Returns how long the asking node waits, in milliseconds. It must be longer than the handler can take. */
  readonly timeoutMs: (request: Request) => number;
  /** Whether a node without a link counts as silent at once. Otherwise the request waits for the link. */
  readonly needsLink?: true;
}

export interface PeerServiceClient<Request, Response> {
  /** Returns a node's response, or undefined if it is silent or does not know the request. It may be this node. */
  ask(node: string, request: Request): Promise<Response | undefined>;
  /** Asks nodes concurrently. Both results are sorted by the names of the nodes. */
  askAll(
    nodes: readonly string[],
    request: Request,
  ): Promise<{ readonly responses: Response[]; readonly unheard: string[] }>;
}

/** The ways in which a request reaches another node. Both reject if it does not respond. */
export interface PeerRequestSender {
  readonly request: Transport['request'];
  /** Rejects at once if the node has no link. */
  readonly requestIfLinked: Transport['request'];
}

type BytesHandler = (bytes: Uint8Array, from: string) => Promise<Uint8Array>;

/** The requests that this daemon serves. Each feature registers its own. */
export class PeerServices {
  readonly self: string;
  readonly #sender: PeerRequestSender;
  readonly #handlers = new Map<string, BytesHandler>();

  constructor(self: string, sender: PeerRequestSender) {
    this.self = self;
    this.#sender = sender;
  }

  /** Serves a request on this node, and returns the means to send it to any node. */
  offer<Request, Response>(
    service: PeerService<Request, Response>,
    handle: (request: Request) => Promise<Response>,
  ): PeerServiceClient<Request, Response> {
    this.offerBytes(service.protocol, async (bytes) =>
      encodeJson(await handle(decodeJson(bytes, service.request))),
    );
    const ask = (node: string, request: Request) =>
      node === this.self ? handle(request) : this.#askPeer(service, node, request);
    const askAll = async (nodes: readonly string[], request: Request) => {
      const sorted = nodes.toSorted();
      const all: (Response | undefined)[] = await Promise.all(sorted.map((node) => ask(node, request)));
      const unheard = sorted.filter((_, index) => all[index] === undefined);
      return { responses: all.filter((each) => each !== undefined), unheard };
    };
    return { ask, askAll };
  }

  /** Serves a protocol that has its own encoding, or that depends on who asks. */
  offerBytes(protocol: string, handle: BytesHandler): void {
    assert(!this.#handlers.has(protocol), `${protocol} has one handler`);
    this.#handlers.set(protocol, handle);
  }

  /** Handles a request from a peer. The transport restricts the protocols that joiners may use. */
  async handleRequest(from: string, protocol: string, bytes: Uint8Array): Promise<Uint8Array> {
    const handle = this.#handlers.get(protocol);
    if (handle) return handle(bytes, from);
    return encodeJson(errorResponse(new HoldfastError('UNKNOWN_PEER', { peer: from })));
  }

  async #askPeer<Request, Response>(
    { protocol, response, timeoutMs, needsLink }: PeerService<Request, Response>,
    to: string,
    request: Request,
  ): Promise<Response | undefined> {
    const sent = { to, protocol, bytes: encodeJson(request), timeoutMs: timeoutMs(request) };
    try {
      return decodeJson(await this.#sender[needsLink ? 'requestIfLinked' : 'request'](sent), response);
    } catch {
      return undefined;
    }
  }
}
