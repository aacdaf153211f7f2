import { NEVER } from '@holdfast/ports';
import type { ServiceStanding, Standings } from '@holdfast/protocol';
import type { NodeContext } from '../node-context.ts';
import { leadMs } from './absent-peers.ts';

/** How often a holder calls an absent peer, which bounds the time with two holders after a partition. */
const CALL_INTERVAL_MS = 50;

interface Received {
  readonly message: Standings;
  readonly services: ReadonlyMap<string, ServiceStanding>;
  readonly atMs: number;
}

/** Exchanges standings with the peers while any node prepares or acts without a leader. Silent at all other times. */
export class PeerStandings {
  readonly #context: NodeContext;
  readonly #received = new Map<string, Received>();
  #sequence = 0;
  #sent = '';
  #repeatAtMs = NEVER;
  #callAtMs = NEVER;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  receive(from: string, message: Standings): void {
    const known = this.#received.get(from)?.message;
    if (known?.incarnation === message.incarnation && known.sequence >= message.sequence) return;
    const services = new Map(message.services.map((each) => [each.id, each]));
    this.#received.set(from, { message, services, atMs: this.#context.nowMs });
  }

  /** Returns the peers' standings. They expire when the preparation for the sender's absence would begin. */
  current(): Map<string, Received> {
    const sinceMs = this.#context.nowMs - this.#context.timing.detectionMs + leadMs(this.#context);
    return new Map([...this.#received].filter(([, { atMs }]) => atMs > sinceMs));
  }

  /** Returns true if a peer in contact has not stated its standings, and it is too early to give up on it. */
  isAwaiting(askedMs: number): boolean {
    const { membership, nowMs, timing } = this.#context;
    const current = this.current();
    return this.#peers().some(
      (name) =>
        !current.has(name) &&
        membership.stateOf(name) === 'alive' &&
        nowMs < Math.max(askedMs, this.#received.get(name)?.atMs ?? askedMs) + 2 * timing.detectionMs,
    );
  }

  /** Sends this node's standings when they have changed, and repeats them until `stop`. */
  send(mode: Standings['mode'], services: readonly ServiceStanding[], absent: readonly string[]): void {
    const { outbox, incarnation, nowMs, timing } = this.#context;
    const text = JSON.stringify([mode, services]);
    const isDue = text !== this.#sent || nowMs >= this.#repeatAtMs;
    const calls = absent.length > 0 && services.some(({ holds }) => holds);
    if (!calls) this.#callAtMs = NEVER;
    if (!isDue && !(calls && (this.#callAtMs === NEVER || nowMs >= this.#callAtMs))) return;
    const message = { kind: 'standings', incarnation, sequence: ++this.#sequence, mode, services } as const;
    for (const name of this.#peers()) if (isDue || absent.includes(name)) outbox.send(name, message);
    this.#sent = text;
    if (isDue) this.#repeatAtMs = nowMs + timing.detectionMs / 5;
    if (calls) this.#callAtMs = nowMs + CALL_INTERVAL_MS;
  }

  stop(): void {
    this.#sent = '';
    this.#repeatAtMs = NEVER;
    this.#callAtMs = NEVER;
  }

  nextDeadlineMs(): number {
    return Math.min(this.#repeatAtMs, this.#callAtMs);
  }

  #peers(): string[] {
    const { replica, mesh, options } = this.#context;
    return [...replica.state.members.values()]
      .filter(({ name, witness, status }) => name !== options.name && !witness && status !== 'new')
      .map(({ name }) => name)
      .filter((name) => mesh.monitors(name));
  }
}
