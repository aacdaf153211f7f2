import { storesNothing } from '@holdfast/cluster-state';
import type { Message, Pledge } from '@holdfast/consensus';
import { HoldfastError } from '@holdfast/model';
import { NEVER, type StoreOperation } from '@holdfast/ports';
import type { Envelope, PeerMessage, PledgeNews, RememberedLife } from '@holdfast/protocol';
import type { LeaseGranter } from '../authority/lease-granter.ts';
import type { LeaderRole } from '../leader/leader-role.ts';
import type { Uses } from '../node-context.ts';
import type { NodeList } from '../node-list.ts';
import type { IncarnationHistory } from './incarnation-history.ts';
import { PeerMemory, type RememberedPeer } from './peer-memory.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'incarnation'
  | 'dirtyFlags'
  | 'stalledReports'
  | 'nowMs'
>;

/** Key of the record that marks this store as older than state that the node has acknowledged, with the reason. */
export const OUTDATED_KEY = 'outdated';
/** Maximum number of messages held from an unverified incarnation. Later ones are dropped, as on a lossy link. */
const MAX_HELD_MESSAGES = 500;
/** Minimum time that a node with an outdated store spends notifying its peers before it exits, in milliseconds. */
const ANNOUNCE_MS = 1000;
/** Number of consecutive heartbeats that carry the durable state after it changes. After that, every tenth does. */
const FRESH_BEATS = 3;
const REPEAT_BEATS = 10;

/** The newest incarnation seen of a peer. */
interface SeenIncarnation {
  readonly incarnation: number;
  readonly life: string;
  /** Whether the peer's store is verified to contain what is remembered of it, and the incarnation is on disk. */
  verified: boolean;
  persisting: boolean;
  challengedAtMs: number;
  challenges?: number;
  held: (() => void)[];
}

/** The components that the rollback detector uses. */
export interface RollbackDetectorParts {
  readonly lineage: IncarnationHistory;
  /** The store's records as of startup. */
  readonly records: ReadonlyMap<string, unknown>;
  readonly persist: (batch: readonly StoreOperation[], done: () => void) => void;
  readonly members: NodeList;
  readonly leases: LeaseGranter;
  readonly leaderRole: LeaderRole;
  /** Called when this store turns out to be outdated. The daemon must not exit while `isAnnouncing` is true. */
  readonly outdated: (error: HoldfastError) => void;
}

/** Returns the error for a rolled-back store. The node must rejoin with a new store and identity (rule 16). */
export function outdatedError(node: string, problem: string): HoldfastError {
  return new HoldfastError('STORE_OUTDATED', { node, problem });
}

/**
 * Detects stores that were restored from an older copy (rule 16). Messages from a peer's new incarnation are not used
 * until the peer has checked its store against what this node remembers: the peer's earlier incarnation ids and
 * acknowledged durable state. A store that lacks any of these is marked as outdated, and its node exits permanently.
 * Each pair of nodes checks independently, so one node that remembers is enough. Heartbeats and standings continue
 * during the check.
 */
export class RollbackDetector {
  readonly memory: PeerMemory;
  /** Whether this node's store is outdated. All incoming messages are then ignored. */
  isOutdated = false;
  readonly #context: Context;
  readonly #parts: RollbackDetectorParts;
  readonly #seen = new Map<string, SeenIncarnation>();
  #lastPledge: Pledge | undefined;
  #problem = '';
  #announceAtMs = NEVER;
  #exitAtMs = NEVER;
  #beats = 0;

  constructor(context: Context, parts: RollbackDetectorParts) {
    this.#context = context;
    this.#parts = parts;
    this.memory = new PeerMemory({ records: parts.records, persist: parts.persist });
  }

  /**
   * Records an envelope's incarnation and returns which of its messages may be used: all, only membership messages and
   * standings (the others must be held), or none except a notice that the sender is outdated.
   */
  screenEnvelope(from: string, { incarnation, life }: Envelope): 'all' | 'membership' | 'none' {
    if (this.isOutdated) return 'none';
    const current = this.#seen.get(from);
    if (current?.verified && current.incarnation === incarnation && current.life === life) return 'all';
    const seen = this.#newestSeen(from);
    if (seen === undefined || incarnation > seen.incarnation) {
      const fresh = { incarnation, life, verified: false, persisting: false, challengedAtMs: -1e9, held: [] };
      this.#seen.set(from, fresh);
      this.#parts.leases.forget(from);
      this.#compare(from, fresh);
      return fresh.verified ? 'all' : 'membership';
    }
    if (incarnation < seen.incarnation || life !== seen.life) {
      // Either a late message from an old incarnation, or the sender's store was restored. The sender can determine
      // which.
      this.#challenge(from, seen);
      return 'none';
    }
    if (!seen.verified) this.#compare(from, seen);
    return seen.verified ? 'all' : 'membership';
  }

  /** Holds a message until the incarnation that sent it is verified. */
  hold(from: string, deliver: () => void): void {
    const held = this.#seen.get(from)?.held;
    if (held && held.length < MAX_HELD_MESSAGES) held.push(deliver);
  }

  /** Handles a message of the rollback check. Returns false for any other kind. */
  receive(from: string, life: string, part: PeerMessage): boolean {
    switch (part.kind) {
      case 'remembered':
        this.#handleChallenge(from, part);
        return true;
      case 'continues': {
        const seen = this.#seen.get(from);
        if (seen?.life === life && this.#expected(from)?.life === part.after)
          this.#recordIncarnation(from, seen);
        return true;
      }
      case 'outdated':
        if (part.peerId === this.#parts.members.peerIdOf(from))
          this.#parts.leaderRole.leadership?.admissions.outdated(from, part.peerId, part.problem);
        return true;
      default:
        return false;
    }
  }

  /** Discards what was seen of a name that now belongs to a new node, whose incarnations start over. */
  forget(name: string): void {
    this.#seen.delete(name);
    this.#parts.leases.forget(name);
  }

  /** Records the durable state that a verified peer acknowledges in an append reply or a vote. */
  noteConsensus(from: string, message: Message): void {
    const { consensus } = this.#context.replica;
    if (message.type === 'append-reply') {
      const { term, matchIndex: index } = message;
      if (term !== consensus.term || consensus.role !== 'leader') return;
      this.notePledge(from, { term, votedFor: null, index, entryTerm: consensus.termAt(index) ?? 0 });
    } else if (message.type === 'vote-reply' && message.granted) {
      this.notePledge(from, { term: message.term, votedFor: consensus.self, index: 0, entryTerm: 0 });
    }
  }

  notePledge(from: string, pledge: Pledge): void {
    this.memory.pledged(from, pledge, this.#context.nowMs);
  }

  /** Called for each heartbeat. Returns this node's durable state if the peers may not have it yet. */
  pledgeUpdate(): PledgeNews | undefined {
    const pledge = this.#context.replica.consensus.pledge();
    if (pledge === undefined || this.isOutdated) return undefined;
    const previous = this.#lastPledge;
    const same =
      previous !== undefined &&
      previous.term === pledge.term &&
      previous.votedFor === pledge.votedFor &&
      previous.index === pledge.index &&
      previous.entryTerm === pledge.entryTerm;
    this.#beats = same ? this.#beats + 1 : 0;
    this.#lastPledge = pledge;
    return this.#beats < FRESH_BEATS || this.#beats % REPEAT_BEATS === 0
      ? { kind: 'pledge', pledge }
      : undefined;
  }

  /** Marks this store as outdated if it lacks state that this node's record in the log shows, whoever wrote that. */
  watchOwnRecord(): void {
    const { replica, options } = this.#context;
    const record = replica.state.members.get(options.name);
    if (record?.peerId !== options.peerId) return;
    if (record.outdated) this.#markOutdated('the cluster detected that the store lacks acknowledged data');
    if (record.life === null) return;
    const problem = this.#parts.lineage.lacks(record.incarnation, record.life);
    if (problem) this.#markOutdated(problem);
  }

  /** Whether this store is outdated, and is still being marked or the peers are still being notified. */
  get isAnnouncing(): boolean {
    return this.isOutdated && this.#context.nowMs < this.#exitAtMs;
  }

  #announceOutdated(): void {
    const { nowMs, timing, options, outbox } = this.#context;
    if (nowMs < this.#announceAtMs) return;
    this.#announceAtMs = nowMs + timing.heartbeatMs;
    const { peerId } = options;
    const notice = { kind: 'outdated', peerId, problem: this.#problem } as const;
    for (const name of this.#parts.members.otherNames()) outbox.send(name, notice);
  }

  /** Persists the peers' acknowledged state for use by later incarnations, or announces an outdated store. */
  advance(): void {
    if (this.isOutdated) this.#announceOutdated();
    else this.memory.advance(this.#context.nowMs);
  }

  nextDeadlineMs(): number {
    if (!this.isOutdated) return this.memory.nextDeadlineMs();
    return Math.min(this.#announceAtMs, this.isAnnouncing ? this.#exitAtMs : NEVER);
  }

  #newestSeen(from: string): SeenIncarnation | undefined {
    const seen = this.#seen.get(from);
    const expected = this.#expected(from);
    if (!expected || (seen && seen.incarnation >= expected.incarnation)) return seen;
    // Treat the remembered incarnation as seen, because the peer's running incarnation may be an older one.
    const { incarnation, life } = expected;
    const fresh = { incarnation, life, verified: false, persisting: false, challengedAtMs: -1e9, held: [] };
    this.#seen.set(from, fresh);
    return fresh;
  }

  /** Returns a peer's newest incarnation known locally or from the log, with its acknowledged durable state. */
  #expected(from: string): RememberedPeer | undefined {
    const peerId = this.#parts.members.peerIdOf(from);
    if (peerId === undefined) return undefined;
    const own = this.memory.of(from, peerId);
    const record = this.#context.replica.state.members.get(from);
    if (record?.peerId !== peerId || record.life === null) return own;
    const { incarnation, life } = record;
    if (own && own.incarnation >= incarnation) return own;
    return { peerId, incarnation, life, pledge: own?.pledge ?? null };
  }

  #compare(from: string, seen: SeenIncarnation): void {
    if (seen.persisting) {
      // Writes are ordered, so this node acknowledges nothing before the incarnation is on disk. It still needs leases.
      if (storesNothing(this.#context, this.#context.options.name)) this.#admit(seen);
      return;
    }
    const expected = this.#expected(from);
    if (expected === undefined || expected.life === seen.life) this.#recordIncarnation(from, seen);
    else this.#challenge(from, seen);
  }

  /** Accepts an incarnation as soon as it has been recorded on disk. */
  #recordIncarnation(from: string, seen: SeenIncarnation): void {
    const peerId = this.#parts.members.peerIdOf(from);
    if (peerId === undefined || seen.persisting || seen.verified) return;
    const { incarnation, life } = seen;
    if (this.memory.of(from, peerId)?.life === life) {
      this.#admit(seen);
      return;
    }
    seen.persisting = true;
    this.memory.recordIncarnation(from, { peerId, incarnation, life }, () => {
      seen.persisting = false;
      if (this.#seen.get(from) === seen) this.#admit(seen);
    });
  }

  #admit(seen: SeenIncarnation): void {
    seen.verified = true;
    this.#context.dirtyFlags.dirty = true;
    for (const deliver of seen.held.splice(0)) deliver();
  }

  #challenge(from: string, seen: SeenIncarnation): void {
    const { nowMs, timing, outbox } = this.#context;
    const expected = this.#expected(from) ?? {
      peerId: this.#parts.members.peerIdOf(from),
      ...seen,
      pledge: null,
    };
    // The repetitions slow down, because an overloaded peer would fall further behind with each.
    const pauseMs = Math.min(
      timing.detectionMs,
      (timing.heartbeatMs / 2) * Math.max(1, seen.challenges ?? 0),
    );
    if (nowMs < seen.challengedAtMs + pauseMs || expected.peerId === undefined) return;
    seen.challenges = (seen.challenges ?? 0) + 1;
    seen.challengedAtMs = nowMs;
    const { peerId, incarnation, life, pledge } = expected;
    outbox.send(from, { kind: 'remembered', peerId, incarnation, life, pledge });
  }

  /** Checks this node's store against an earlier incarnation that a peer remembers. */
  #handleChallenge(from: string, { peerId, incarnation, life, pledge }: RememberedLife): void {
    const { options, replica, outbox } = this.#context;
    if (peerId !== options.peerId || this.isOutdated) return;
    // If the peer remembers the running incarnation, no state can have been lost: it got a late message from an older
    // one.
    const isPresent = incarnation === this.#context.incarnation && life === options.incarnationId;
    const forgotten = pledge && !isPresent ? replica.consensus.describeRollback(pledge) : undefined;
    const problem = this.#parts.lineage.lacks(incarnation, life) ?? forgotten;
    if (problem) this.#markOutdated(problem);
    else outbox.send(from, { kind: 'continues', after: life });
  }

  #markOutdated(problem: string): void {
    if (this.isOutdated) return;
    this.isOutdated = true;
    this.#problem = problem;
    const { options, outbox } = this.#context;
    const node = options.name;
    const text = `the store of ${node} is outdated: ${problem}`;
    outbox.log('error', 'store-outdated', text, { node, code: 'STORE_OUTDATED' });
    this.#parts.persist([{ op: 'put', key: OUTDATED_KEY, value: problem }], () => {
      this.#announceAtMs = this.#context.nowMs;
      this.#exitAtMs = this.#context.nowMs + ANNOUNCE_MS;
      this.#context.dirtyFlags.dirty = true;
    });
    this.#parts.outdated(outdatedError(node, problem));
  }
}
