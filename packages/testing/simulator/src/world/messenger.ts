import { decodePeerEnvelope } from '@holdfast/node';
import { type Envelope, encodeEnvelope, livenessPartsOf } from '@holdfast/protocol';
import { CodecSample } from './codec-sample.ts';
import { Connection } from './connection.ts';
import type { SimulatedHost } from './host.ts';
import { OrderedStreams } from './streams.ts';
import type { WorldContext } from './world-context.ts';

/** A message in flight, with the peer id of the sender's connection. */
interface Frame {
  readonly connection: Connection;
  readonly link: number;
  readonly peerId: string;
  readonly content: unknown;
}

/** Simulates the transport between nodes: delivers over open connections, on the first link that works. */
export class Messenger {
  /** Undefined if the design is unordered. */
  readonly streams: OrderedStreams | undefined;
  readonly #world: WorldContext;
  readonly #clusterUuid: string;
  /** By sender and the name of the receiver. */
  readonly #connections = new Map<SimulatedHost, Map<string, Connection>>();
  /** Set only if messages are serialized. */
  readonly #sample: CodecSample | undefined;

  constructor(world: WorldContext, options: { readonly clusterUuid: string; readonly codec: boolean }) {
    this.#world = world;
    this.streams = world.design.isUnordered
      ? undefined
      : new OrderedStreams(world, (frame) => this.deliver(frame));
    this.#clusterUuid = options.clusterUuid;
    this.#sample = options.codec ? new CodecSample() : undefined;
  }

  send(host: SimulatedHost, to: string, link: number | undefined, message: unknown): void {
    host.sentFrames++;
    const connection = this.#connection(host, to);
    if (!connection?.receiver.node) return;
    this.#world.checkers.sent(host.name, to, message as Envelope);
    const best = link ?? this.#bestLink(host.name, to);
    const { peerId } = host;
    const content = this.#sample?.shouldEncode(message as Envelope)
      ? encodeEnvelope(message as Envelope)
      : message;
    const frame: Frame = { connection, link: best, peerId, content };
    if (!this.streams) {
      this.#world.network.send(host.name, to, best, frame);
      return;
    }
    this.streams.send(connection, best, frame);
    const copy = this.streams.isInTrouble(connection) && livenessPartsOf(message as Envelope);
    if (!copy) return;
    for (const each of link === undefined ? this.#world.linkNumbers() : [link])
      this.#world.network.send(host.name, to, each, { ...frame, link: each, content: copy });
  }

  deliver(frame: unknown): void {
    const { connection, link, peerId, content } = frame as Frame;
    const { sender, receiver } = connection;
    if (!receiver.node) return;
    // Drop frames from an identity that is no longer admitted, because its connection was closed.
    if (sender.peerId !== peerId || !connection.open) return;
    let envelope: Envelope;
    try {
      envelope =
        content instanceof Uint8Array
          ? decodePeerEnvelope(content, this.#clusterUuid)
          : (content as Envelope);
    } catch (error) {
      const text = `${receiver.name} refused what ${sender.name} sent: ${String(error)}`;
      this.#world.checkers.report('codec', text);
      return;
    }
    receiver.message(sender.name, link, envelope);
  }

  gossip(host: SimulatedHost, topic: string, payload: unknown): void {
    const { hosts, network, queue, random } = this.#world;
    for (const other of hosts.values()) {
      if (other === host || !other.node || !network.isConnected(host.name, other.name, 0)) continue;
      if (!this.#connection(host, other.name)?.open) continue;
      if (this.streams?.stalled.has(host.name) || this.streams?.stalled.has(other.name)) continue;
      const life = other.generation;
      queue.after(5 + random.exponential(30), () => {
        if (other.generation !== life) return;
        other.input((nowMs) => ({ kind: 'gossip', nowMs, from: host.name, topic, payload }));
      });
    }
  }

  #connection(from: SimulatedHost, to: string): Connection | undefined {
    const known = this.#connections.get(from)?.get(to);
    if (known) return known;
    const receiver = this.#world.hosts.get(to);
    if (!receiver) return undefined;
    const connection = new Connection(from, receiver);
    const own = this.#connections.get(from) ?? new Map<string, Connection>();
    this.#connections.set(from, own.set(to, connection));
    return connection;
  }

  /** Returns the first link that works, as the real transport would. */
  #bestLink(from: string, to: string): number {
    const { network } = this.#world;
    for (const link of this.#world.linkNumbers()) if (network.isConnected(from, to, link)) return link;
    return 0;
  }
}
