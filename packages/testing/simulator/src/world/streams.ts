import type { Connection } from './connection.ts';
import type { WorldContext } from './world-context.ts';

/** TCP's shortest retransmission timeout, which doubles with each failure. Milliseconds. */
const RETRANSMIT_MS = 200;
/** A stream that makes no progress for this long is replaced, and its queue is lost. Milliseconds. */
const REDIAL_AFTER_MS = 2500;
const REDIAL_EVERY_MS = 300;
/** Two hosts copy their liveness messages from when a stream is this late, and for this long. Milliseconds. */
const TROUBLE = { afterMs: 250, forMs: 30_000 };

/** One direction of one link's connection. */
interface Stream {
  queue: unknown[];
  /** Since when the first frame has been waiting for its retransmission. */
  stuckSinceMs: number | undefined;
  failures: number;
  lastArrivalMs: number;
  /** The daemons at both ends. Frames do not outlive them. */
  ends: string;
}

/**
 * Delivers frames as TCP does: in order, and after a loss only by retransmission, so that every later frame waits.
 * `SimulatedNetwork` supplies the quality of each link, and carries the datagrams.
 */
export class OrderedStreams {
  /** Hosts whose streams deliver nothing although datagrams pass, as behind a firewall that has lost its state. */
  readonly stalled = new Set<string>();
  readonly #world: WorldContext;
  readonly #deliver: (frame: unknown) => void;
  readonly #streams = new Map<Connection, Stream[]>();
  readonly #troubleUntilMs = new Map<string, number>();

  constructor(world: WorldContext, deliver: (frame: unknown) => void) {
    this.#world = world;
    this.#deliver = deliver;
  }

  /** Returns true if a stream between two hosts has been late recently. */
  isInTrouble(connection: Connection): boolean {
    return this.#world.queue.nowMs < (this.#troubleUntilMs.get(pairOf(connection)) ?? 0);
  }

  send(connection: Connection, link: number, frame: unknown): void {
    const streams = this.#streams.get(connection) ?? [];
    this.#streams.set(connection, streams);
    const ends = endsOf(connection);
    if (streams[link]?.ends !== ends)
      streams[link] = { queue: [], stuckSinceMs: undefined, failures: 0, lastArrivalMs: 0, ends };
    const stream = streams[link] as Stream;
    stream.queue.push(frame);
    if (stream.stuckSinceMs === undefined) this.#transmit(connection, link, stream);
    else if (this.#world.queue.nowMs - stream.stuckSinceMs >= TROUBLE.afterMs) this.#noteTrouble(connection);
  }

  #noteTrouble(connection: Connection): void {
    this.#troubleUntilMs.set(pairOf(connection), this.#world.queue.nowMs + TROUBLE.forMs);
  }

  #transmit(connection: Connection, link: number, stream: Stream): void {
    const { network, queue, random } = this.#world;
    const [from, to] = [connection.sender.name, connection.receiver.name];
    const { cut, clogged, loss, meanDelayMs } = network.quality(from, to, link);
    const isBlocked = cut || clogged || this.stalled.has(from) || this.stalled.has(to);
    while (stream.queue.length > 0 && !isBlocked && !random.chance(loss)) {
      stream.lastArrivalMs = Math.max(
        stream.lastArrivalMs,
        queue.nowMs + 0.1 + random.exponential(meanDelayMs),
      );
      queue.at(stream.lastArrivalMs, this.#deliver, stream.queue.shift());
      stream.stuckSinceMs = undefined;
      stream.failures = 0;
    }
    if (stream.queue.length === 0) return;
    stream.stuckSinceMs ??= queue.nowMs;
    const isRedialled = queue.nowMs - stream.stuckSinceMs >= REDIAL_AFTER_MS;
    const waitMs = isRedialled ? REDIAL_EVERY_MS : RETRANSMIT_MS * 2 ** stream.failures++;
    queue.after(waitMs, () => {
      if (stream.ends !== endsOf(connection)) return;
      this.#noteTrouble(connection);
      if (isRedialled) stream.queue = stream.queue.slice(-1);
      this.#transmit(connection, link, stream);
    });
  }
}

function endsOf({ sender, receiver }: Connection): string {
  return `${sender.generation} ${receiver.generation}`;
}

function pairOf({ sender: { name: one }, receiver: { name: other } }: Connection): string {
  return one < other ? `${one} ${other}` : `${other} ${one}`;
}
