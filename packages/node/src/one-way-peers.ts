import type { Membership } from '@holdfast/membership';

/**
 * How long a peer stays marked after one-way contact was last seen, in milliseconds. A path that drops only large
 * packets works briefly after each reconnect.
 */
const RETENTION_MS = 60_000;

/** Tracks peers whose messages arrive but that do not receive this node's: a network fault, not a dead node. */
export class OneWayPeers {
  readonly #self: string;
  readonly #untilMs = new Map<string, number>();

  constructor(self: string) {
    this.#self = self;
  }

  /** Checks for one-way connectivity to a peer with which this node has just lost contact. */
  check(membership: Membership, name: string, nowMs: number, detectionMs: number): void {
    const receivedMs = membership.peer(name)?.lastHeardMs ?? Number.NEGATIVE_INFINITY;
    const isReceiving = nowMs - receivedMs < detectionMs / 2;
    const contactMs = membership.contactMs(name);
    // Require earlier two-way contact: if either node has just started, the peer has had no time to receive anything.
    if (isReceiving && Number.isFinite(contactMs) && receivedMs - contactMs >= detectionMs / 2)
      this.#untilMs.set(name, nowMs + RETENTION_MS);
  }

  /** Describes the network fault and its likely cause. Returns undefined if none is known for this peer. */
  problem(name: string, nowMs: number): string | undefined {
    if (nowMs >= (this.#untilMs.get(name) ?? Number.NEGATIVE_INFINITY)) return undefined;
    return (
      `${this.#self} receives heartbeats from ${name}, but not the reverse: the network between them drops ` +
      'either large packets (the path MTU is smaller than the MTU of the nodes) or all packets in one direction'
    );
  }
}
