import type { TimedPart } from '@holdfast/cluster-state';
import { NEVER } from '@holdfast/ports';
import type { ServiceStanding, Standings } from '@holdfast/protocol';
import { leadMs } from './absent-peers.ts';
import type { Candidate } from './election.ts';
import type { LocalNode } from './local-node.ts';

/** How often a holder calls an absent peer, which bounds the time with two holders after a partition. */
const CALL_INTERVAL_MS = 50;

type Content = Omit<Standings, 'kind' | 'incarnation' | 'sequence'>;

interface Received {
  readonly message: Standings;
  readonly services: ReadonlyMap<string, ServiceStanding>;
  readonly atMs: number;
}

/** Exchanges standings with the peers while any node prepares or acts without a leader. Silent at all other times. */
export class PeerStandings {
  /** Calls the absent peers. It is advanced on every input, so that the frequent calls wake no other component. */
  readonly calls: Required<TimedPart> = {
    advance: () => {
      if (this.#context.nowMs < this.#callAtMs) return;
      this.#callAtMs = this.#context.nowMs + CALL_INTERVAL_MS;
      this.#sendTo(this.#called);
    },
    nextDeadlineMs: () => this.#callAtMs,
  };
  readonly #context: LocalNode;
  readonly #received = new Map<string, Received>();
  #sequence = 0;
  #own: Content | undefined;
  #leader: string | undefined;
  #called: readonly string[] = [];
  #repeatAtMs = NEVER;
  #callAtMs = NEVER;

  constructor(context: LocalNode) {
    this.#context = context;
  }

  /** Returns whether the message says anything new. */
  receive(from: string, message: Standings): boolean {
    const known = this.#received.get(from);
    if (known?.message.incarnation === message.incarnation && known.message.sequence >= message.sequence)
      return false;
    const services = new Map(message.services.map((each) => [each.id, each]));
    this.#received.set(from, { message, services, atMs: this.#context.nowMs });
    return !known || !this.#isCurrent(known) || !isSame(known.message, message);
  }

  /** Returns the peers' standings. They expire when the preparation for the sender's absence would begin. */
  current(): Map<string, Received> {
    return new Map([...this.#received].filter(([, each]) => this.#isCurrent(each)));
  }

  /** Returns the peers' standings for a service. The leader knows of the holders that this node does not hear. */
  candidates(id: string): Candidate[] {
    const { replica, options } = this.#context;
    const current = this.current();
    const heard = [...current].flatMap(([node, { services }]) => {
      const standing = services.get(id);
      return standing ? [{ node, ...standing }] : [];
    });
    const relayed = (current.get(replica.consensus.leader ?? '')?.message.holders ?? []).filter(
      (each) => each.id === id && each.node !== options.name && !current.has(each.node),
    );
    return [...heard, ...relayed.map((each) => ({ ...each, holds: true }))];
  }

  /** Returns the services that the peers hold. */
  holders(): NonNullable<Standings['holders']> {
    return [...this.current()].flatMap(([node, { message }]) =>
      message.services.flatMap(({ id, holds, score }) => (holds ? [{ node, id, score }] : [])),
    );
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
  send(content: Content, absent: readonly string[]): void {
    const { nowMs, timing, timers, replica } = this.#context;
    const { leader, self } = replica.consensus;
    // A new leader must know who acts before its first transition.
    const isNew = !this.#own || !isSame(this.#own, content) || leader !== this.#leader;
    this.#leader = leader;
    this.#own = content;
    this.#called = content.services.some(({ holds }) => holds) ? absent : [];
    this.#callAtMs = this.#called.length > 0 ? Math.min(this.#callAtMs, nowMs + CALL_INTERVAL_MS) : NEVER;
    if (!isNew && !timers.hasPassed('standings', this.#repeatAtMs)) return;
    // This timer also drives everything else that a node does without a leader.
    this.#repeatAtMs = timers.after('standings', timing.detectionMs / 5);
    // The leader may be a witness.
    this.#sendTo([
      ...new Set([...this.#peers(), ...(leader === undefined || leader === self ? [] : [leader])]),
    ]);
  }

  stop(): void {
    this.#own = undefined;
    this.#repeatAtMs = NEVER;
    this.#callAtMs = NEVER;
  }

  #sendTo(names: readonly string[]): void {
    const { outbox, incarnation, mesh } = this.#context;
    if (!this.#own) return;
    const message = { kind: 'standings', incarnation, sequence: ++this.#sequence, ...this.#own } as const;
    for (const name of names) if (mesh.monitors(name)) outbox.send(name, message);
  }

  #isCurrent({ atMs }: Received): boolean {
    return atMs > this.#context.nowMs - this.#context.timing.detectionMs + leadMs(this.#context);
  }

  #peers(): string[] {
    const { replica, options } = this.#context;
    return [...replica.state.members.values()]
      .filter(({ name, witness, status }) => name !== options.name && !witness && status !== 'new')
      .map(({ name }) => name);
  }
}

function isSame(one: Content, other: Content): boolean {
  const textOf = ({ mode, services, isDelegated, holders }: Content) =>
    JSON.stringify([mode, services, isDelegated, holders]);
  return textOf(one) === textOf(other);
}
