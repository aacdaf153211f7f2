import { mergePledges, type Pledge } from '@holdfast/consensus';
import { NEVER, type StoreOperation } from '@holdfast/ports';

/** Key of the record that holds the peers' incarnations and durable state. */
const PEER_INCARNATIONS_KEY = 'peer-lives';
/** Milliseconds to collect the terms, votes and log positions that peers report, so that they share one write. */
const FLUSH_MS = 1000;

/** A peer's newest incarnation and the durable state (term, vote, log index) that it has acknowledged (rule 16). */
export interface RememberedPeer {
  readonly peerId: string;
  readonly incarnation: number;
  readonly life: string;
  readonly pledge: Pledge | null;
}

/**
 * This node's persistent record of its peers. A new incarnation is written before any of its messages is used.
 * Acknowledged state follows within a second, because writing each update separately would be too costly.
 */
export class PeerMemory {
  readonly #peers: Map<string, RememberedPeer>;
  #stored: ReadonlyMap<string, RememberedPeer>;
  readonly #persist: (batch: readonly StoreOperation[], done: () => void) => void;
  #flushAtMs = NEVER;
  /** Number of writes in flight. Acknowledged state waits for them, so that a stalled disk collects no backlog. */
  #writing = 0;

  constructor(options: {
    records: ReadonlyMap<string, unknown>;
    persist: (batch: readonly StoreOperation[], done: () => void) => void;
  }) {
    const record = options.records.get(PEER_INCARNATIONS_KEY) as
      | readonly [string, RememberedPeer][]
      | undefined;
    this.#peers = new Map(record ?? []);
    this.#stored = new Map(this.#peers);
    this.#persist = options.persist;
  }

  /** The peer records as they are on disk. */
  get durable(): ReadonlyMap<string, RememberedPeer> {
    return this.#stored;
  }

  /** Returns the record of a peer. A record of the same name with another identity is ignored. */
  of(name: string, peerId: string): RememberedPeer | undefined {
    const known = this.#peers.get(name);
    return known?.peerId === peerId ? known : undefined;
  }

  /** Records a peer's new incarnation, and calls `done` once it is on disk. */
  recordIncarnation(name: string, peer: Omit<RememberedPeer, 'pledge'>, done: () => void): void {
    const before = this.of(name, peer.peerId);
    this.#peers.set(name, { ...peer, pledge: before?.pledge ?? null });
    this.#write(done);
  }

  /** Merges in the durable state that a recorded incarnation has acknowledged. */
  pledged(name: string, pledge: Pledge, nowMs: number): void {
    const known = this.#peers.get(name);
    if (!known) return;
    const joined = known.pledge === null ? pledge : mergePledges(known.pledge, pledge);
    if (joined === known.pledge) return;
    this.#peers.set(name, { ...known, pledge: joined });
    this.#flushAtMs = Math.min(this.#flushAtMs, nowMs + FLUSH_MS);
  }

  advance(nowMs: number): void {
    if (nowMs >= this.nextDeadlineMs()) this.#write(() => undefined);
  }

  nextDeadlineMs(): number {
    return this.#writing > 0 ? NEVER : this.#flushAtMs;
  }

  #write(done: () => void): void {
    this.#flushAtMs = NEVER;
    this.#writing++;
    const value = [...this.#peers];
    this.#persist([{ op: 'put', key: PEER_INCARNATIONS_KEY, value }], () => {
      this.#writing--;
      this.#stored = new Map(value);
      done();
    });
  }
}
