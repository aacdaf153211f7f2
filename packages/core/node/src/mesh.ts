import type { Members } from '@holdfast/consensus';
import type { Replica } from './replicated/replica.ts';

/**
 * Decides which nodes exchange heartbeats. A *leaf* is a node that has no vote and is not meant to get one. Two leaves
 * do not monitor each other; every other pair does. A node that has given up its vote only for a shutdown is no leaf,
 * so every node that can become the leader already monitors all others.
 */
export class Mesh {
  readonly #replica: Replica;
  readonly #self: string;
  #leaves: ReadonlySet<string> = new Set();
  /** Per peer that this node did not monitor before, when it began to. */
  readonly #addedAtMs = new Map<string, number>();
  #listVersion = -1;
  #level = 0;
  #listed: Members | undefined;
  #isListCommitted = false;
  #leader: string | undefined;

  constructor(replica: Replica, self: string) {
    this.#replica = replica;
    this.#self = self;
  }

  isLeaf(name: string): boolean {
    return this.#leaves.has(name);
  }

  /** Returns whether this node and the named one should exchange heartbeats. */
  monitors(name: string): boolean {
    return !this.#leaves.has(this.#self) || !this.#leaves.has(name);
  }

  /** Returns when a change of votes made this node monitor a peer, or -Infinity if it always has. */
  addedAtMs(name: string): number {
    return this.#addedAtMs.get(name) ?? Number.NEGATIVE_INFINITY;
  }

  /** Follows the log. Returns whether the leaves have changed. Called in every step, so it is cheap if not. */
  update(nowMs: number): boolean {
    if (!this.#noteInputs()) return false;
    const before = this.#leaves;
    const leaves = this.#findLeaves();
    if (leaves.size === before.size && [...leaves].every((name) => before.has(name))) return false;
    this.#leaves = leaves;
    if (before.has(this.#self))
      for (const name of before) if (this.monitors(name)) this.#addedAtMs.set(name, nowMs);
    return true;
  }

  /** Returns whether anything that determines the leaves has changed since the last call. */
  #noteInputs(): boolean {
    const { state, consensus } = this.#replica;
    const { members, index } = consensus.members;
    const isListCommitted = index <= consensus.commitIndex;
    const isSame =
      this.#listVersion === state.listVersion &&
      this.#level === state.featureLevel &&
      this.#listed === members &&
      this.#isListCommitted === isListCommitted &&
      this.#leader === consensus.leader;
    if (isSame) return false;
    this.#listVersion = state.listVersion;
    this.#level = state.featureLevel;
    this.#listed = members;
    this.#isListCommitted = isListCommitted;
    this.#leader = consensus.leader;
    return true;
  }

  #findLeaves(): Set<string> {
    const { state, consensus } = this.#replica;
    const leaves = new Set<string>();
    for (const { name, voter } of state.members.values()) if (!voter) leaves.add(name);
    // A voter that is being demoted counts until that is committed. A node whose log is behind may know its leader
    // only as a leaf.
    for (const { members } of [consensus.members, consensus.committedMembers])
      for (const { name } of members.voters) leaves.delete(name);
    if (consensus.leader !== undefined) leaves.delete(consensus.leader);
    return leaves;
  }
}
