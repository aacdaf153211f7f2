import type { Socket } from 'node:net';

export interface ConnectionLimitsOptions {
  readonly perUser: number;
  readonly total: number;
}

/** The uid that a connection is counted against; null if it is unknown. */
export type ClientUid = number | null;

/**
 * Limits connections per user and in total. When a user is at the limit, that user's longest-idle connection is closed
 * to admit the new one, so hung clients cannot lock out anyone, not even other clients of the same user.
 */
export class ConnectionLimits {
  readonly #options: ConnectionLimitsOptions;
  /** Connections by user, least recently served first. */
  readonly #users = new Map<ClientUid, Set<Socket>>();
  readonly #pendingRequests = new Map<Socket, number>();
  #count = 0;

  constructor(options: ConnectionLimitsOptions) {
    this.#options = options;
  }

  /** Registers a connection, evicting an idle one if necessary. Returns false if there is no room. */
  admit(socket: Socket, user: ClientUid): boolean {
    const { perUser, total } = this.#options;
    const own = this.#users.get(user) ?? new Set();
    if (own.size >= perUser && !this.#evictIdle(own)) return false;
    if (this.#count >= total && !this.#evictIdle(this.#largest())) return false;
    own.add(socket);
    this.#users.set(user, own);
    this.#count += 1;
    socket.once('close', () => this.#leave(socket, user));
    return true;
  }

  /** Marks a connection as busy with a request, which protects it from eviction until `markIdle` is called. */
  markBusy(socket: Socket): void {
    this.#pendingRequests.set(socket, (this.#pendingRequests.get(socket) ?? 0) + 1);
  }

  /** Records that a response was sent. The connection is idle if it has no other pending request. */
  markIdle(socket: Socket): void {
    const left = (this.#pendingRequests.get(socket) ?? 1) - 1;
    if (left > 0) this.#pendingRequests.set(socket, left);
    else this.#pendingRequests.delete(socket);
    for (const own of this.#users.values()) if (own.delete(socket)) own.add(socket);
  }

  #evictIdle(own: Set<Socket>): boolean {
    for (const socket of own) {
      if (this.#pendingRequests.has(socket)) continue;
      own.delete(socket);
      this.#count -= 1;
      socket.destroy();
      return true;
    }
    return false;
  }

  #largest(): Set<Socket> {
    return [...this.#users.values()].reduce((most, each) => (each.size > most.size ? each : most));
  }

  #leave(socket: Socket, user: ClientUid): void {
    this.#pendingRequests.delete(socket);
    const own = this.#users.get(user);
    if (own?.delete(socket)) this.#count -= 1;
    if (own?.size === 0) this.#users.delete(user);
  }
}
