import { isReachable } from '@holdfast/cluster-state';
import { NEVER, type TransportPeer } from '@holdfast/ports';
import type { NodeContact, RosterAsk, RosterNews } from '@holdfast/protocol';
import { majorityContactMs } from './authority/majority-contact.ts';
import type { FirstRecord } from './first-record.ts';
import type { Uses } from './node-context.ts';

type Context = Uses<'options' | 'timing' | 'timers' | 'outbox' | 'replica' | 'membership' | 'mesh' | 'nowMs'>;

/** Detection timeouts without a leader after which a node asks its peers, in turn, for their member list. */
const REQUEST_AFTER_FACTOR = 3;
/** Number of other leaves to which a leaf connects at a time while it searches for the cluster. */
const SEARCH_WIDTH = 3;
/** Number of requests after which the search moves on to other leaves. The first may precede the connection. */
const SEARCH_ROUNDS = 3;
/** Number of requests before the search begins. Voters that are only starting must not make all leaves connect. */
const SEARCH_DELAY_ROUNDS = 7;

/**
 * Keeps the monitored and allowed peers in sync with the member list in the log. A node whose log is behind may know
 * only a peer that has since been replaced, and would reject the replacement, which has the missing entries. Until its
 * own log has caught up, the node therefore accepts a newer list from a peer that it does know. A leaf (see `Mesh`)
 * that reaches none of its peers asks other leaves, a few at a time, because all voters may have been replaced.
 */
export class NodeList {
  readonly #context: Context;
  readonly #first: FirstRecord;
  /** The newest peer id of every name that has been on the list. */
  readonly #identities = new Map<string, string>();
  /** A newer member list received from a peer. Dropped once the local log reaches its index. */
  #fromPeer: RosterNews | undefined;
  #version = -1;
  #others: ReadonlyMap<string, NodeContact> = new Map();
  #requestAtMs = NEVER;
  #requestCount = 0;
  /** The nodes with which this node keeps no links, although it accepts theirs. */
  #unmonitored: ReadonlySet<string> = new Set();
  /** The unmonitored nodes that this node is asking for their member list. */
  #searched: readonly string[] = [];
  #searchRound = -SEARCH_DELAY_ROUNDS;

  constructor(context: Context, first: FirstRecord) {
    this.#context = context;
    this.#first = first;
  }

  /** Returns a node's peer id, or undefined if the name is not on the list in use. */
  peerIdOf(name: string): string | undefined {
    return this.#others.get(name)?.peerId;
  }

  /** Returns the peers that this node monitors. */
  otherNames(): readonly string[] {
    return [...this.#others.keys()].filter((name) => !this.#unmonitored.has(name));
  }

  isUnmonitored(name: string): boolean {
    return this.#unmonitored.has(name);
  }

  /** Returns whether a node is in contact. For an unmonitored one, the log is trusted while there is a majority. */
  seemsAlive(name: string): boolean {
    const { nowMs, timing } = this.#context;
    if (this.#unmonitored.has(name)) return nowMs - majorityContactMs(this.#context) < timing.detectionMs;
    return isReachable(this.#context, name);
  }

  /**
   * Returns true while a name's current identity is not in the local log yet. That peer may be the leader, but the vote
   * that the log gives to the name belongs to the previous identity, so the peer's support for this node does not
   * count.
   */
  isUnconfirmedIdentity(name: string): boolean {
    return this.#others.get(name)?.peerId !== this.#context.replica.state.members.get(name)?.peerId;
  }

  needsSync(): boolean {
    const { replica, mesh, nowMs } = this.#context;
    const { state, appliedIndex } = replica;
    return (
      mesh.update(nowMs) ||
      this.#version !== state.listVersion ||
      (this.#fromPeer !== undefined && appliedIndex >= this.#fromPeer.index)
    );
  }

  /** Requests the member list from a peer when there has been no leader for a while. */
  advance(): void {
    const { replica, nowMs, timing, outbox, timers } = this.#context;
    if (replica.consensus.leader !== undefined) {
      this.#requestAtMs = NEVER;
      this.#endSearch();
    } else if (this.#requestAtMs === NEVER)
      this.#requestAtMs = nowMs + REQUEST_AFTER_FACTOR * timing.detectionMs;
    if (!timers.hasPassed('request for the member list', this.#requestAtMs)) return;
    this.#requestAtMs = timers.after('request for the member list', timing.detectionMs);
    const names = this.otherNames();
    const name = names[this.#requestCount++ % names.length];
    if (name !== undefined) outbox.send(name, { kind: 'rosterAsk', index: replica.appliedIndex });
    this.#search(names);
  }

  #search(monitored: readonly string[]): void {
    const { replica, membership, outbox, options, nowMs } = this.#context;
    // An overloaded voter may count as lost, but it has not been replaced.
    const sinceMs = nowMs - REQUEST_AFTER_FACTOR * this.#context.timing.detectionMs;
    const isHeard = (name: string) => (membership.peer(name)?.lastHeardMs ?? sinceMs) > sinceMs;
    if (this.#unmonitored.size === 0 || monitored.some(isHeard)) {
      this.#endSearch();
      return;
    }
    for (const name of this.#searched) outbox.send(name, { kind: 'rosterAsk', index: replica.appliedIndex });
    const turn = this.#searchRound++ / SEARCH_ROUNDS;
    if (turn < 0 || !Number.isInteger(turn)) return;
    // Each leaf starts after its own name, so that the leaves of a cluster without voters do not all ask the same one.
    const sorted = [...this.#unmonitored].sort();
    const first = sorted.filter((name) => name < options.name).length + turn * SEARCH_WIDTH;
    const count = Math.min(SEARCH_WIDTH, sorted.length);
    this.#searched = Array.from({ length: count }, (_, at) => sorted[(first + at) % sorted.length] as string);
    this.#emitPeers();
  }

  #endSearch(): void {
    this.#searchRound = -SEARCH_DELAY_ROUNDS;
    if (this.#searched.length === 0) return;
    this.#searched = [];
    this.#emitPeers();
  }

  /** Sends the member list to a peer whose log is behind this node's. */
  handleRosterRequest(from: string, { index }: RosterAsk): void {
    const { replica, outbox } = this.#context;
    if (replica.appliedIndex <= index || !this.#isCaughtUp) return;
    const members = [...replica.state.members.values()].map(({ name, peerId, addresses }) => ({
      name,
      peerId,
      addresses,
    }));
    outbox.send(from, { kind: 'roster', index: replica.appliedIndex, members });
  }

  handleRoster(roster: RosterNews): void {
    const { replica, options } = this.#context;
    if (roster.index <= Math.max(replica.appliedIndex, this.#fromPeer?.index ?? 0)) return;
    // Ignore a list in which this node's name belongs to another identity, because this node was replaced.
    if (roster.members.find(({ name }) => name === options.name)?.peerId !== options.peerId) return;
    this.#fromPeer = roster;
    this.#version = -1;
  }

  /** Applies the newest member list. Returns the names that now belong to another identity. */
  sync(): ReadonlySet<string> {
    const { replica, membership, mesh, nowMs, options, outbox } = this.#context;
    const { state } = replica;
    this.#version = state.listVersion;
    if (this.#fromPeer && replica.appliedIndex >= this.#fromPeer.index) this.#fromPeer = undefined;
    const others = this.#newest().filter(({ name }) => name !== options.name);
    this.#others = new Map(others.map((each) => [each.name, each]));
    const renewed = new Set<string>();
    for (const { name, peerId } of others) {
      if ((this.#identities.get(name) ?? peerId) !== peerId) renewed.add(name);
      this.#identities.set(name, peerId);
    }
    // The log says nothing about the vote of an identity that it does not contain.
    const isMonitored = (name: string) =>
      !this.#isCaughtUp || mesh.monitors(name) || this.isUnconfirmedIdentity(name);
    this.#unmonitored = new Set(others.flatMap(({ name }) => (isMonitored(name) ? [] : name)));
    const watched = others
      .filter(({ name }) => !this.#unmonitored.has(name))
      .map(({ name, addresses }) => ({
        name,
        links: addresses.map((_, link) => String(link)),
        isLeaf: mesh.isLeaf(name),
      }));
    if (renewed.size > 0) {
      membership.setPeers(
        watched.filter(({ name }) => !renewed.has(name)),
        nowMs,
      );
    }
    membership.setPeers(watched, nowMs);
    outbox.singleLink.clear();
    for (const { name, addresses } of others) if (addresses.length === 1) outbox.singleLink.add(name);
    this.#emitPeers();
    return renewed;
  }

  #emitPeers(): void {
    const { replica, options, outbox } = this.#context;
    const { state } = replica;
    const peers: TransportPeer[] = [...this.#others.values()].map(({ name, peerId, addresses }) => ({
      name,
      peerId,
      addresses,
      role: 'member',
      ...(this.#unmonitored.has(name)
        ? { contact: this.#searched.includes(name) ? 'brief' : 'passive' }
        : {}),
    }));
    for (const { peerId } of state.invitations.values()) {
      peers.push({ name: `joiner-${peerId}`, peerId, addresses: [], role: 'joiner' });
    }
    const listed = new Set(peers.map(({ peerId }) => peerId));
    for (const { peerId, removedBy, atMs } of state.replaced.list) {
      if (listed.has(peerId) || peerId === options.peerId) continue;
      const removal = removedBy === undefined ? {} : { removal: { by: removedBy, atMs } };
      peers.push({ name: `replaced-${peerId}`, peerId, addresses: [], role: 'asker', ...removal });
    }
    outbox.emit({ kind: 'peers', peers });
  }

  /** Returns the newest known list: from a peer, from the log, or the one received when this node joined. */
  #newest(): readonly NodeContact[] {
    if (this.#fromPeer) return this.#fromPeer.members;
    return this.#isCaughtUp ? [...this.#context.replica.state.members.values()] : this.#first.members;
  }

  /** Whether the log has reached this node's own join. Until then, the list received on joining is newer. */
  get #isCaughtUp(): boolean {
    const { replica, options } = this.#context;
    return replica.state.members.get(options.name)?.peerId === options.peerId;
  }
}
