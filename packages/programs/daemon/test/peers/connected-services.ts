import type { Transport } from '@holdfast/ports';
import { PeerServices } from '../../src/peers/peer-services.ts';

/** The services of several nodes, which exchange bytes in memory. A node does not respond until `of` has named it. */
export class ConnectedServices {
  /** The nodes to which a request has been sent. */
  readonly asked: string[] = [];
  readonly #nodes = new Map<string, PeerServices>();

  of(node: string): PeerServices {
    const request: Transport['request'] = async ({ to, protocol, bytes }) => {
      this.asked.push(to);
      const peer = this.#nodes.get(to);
      if (!peer) throw new Error(`${to} is not connected`);
      return peer.handleRequest(node, protocol, bytes);
    };
    const services = new PeerServices(node, { request, requestIfLinked: request });
    this.#nodes.set(node, services);
    return services;
  }
}
