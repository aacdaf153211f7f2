import { findVoter } from '@holdfast/consensus';
import type { RollbackDetector } from './incarnations/rollback-detector.ts';
import type { NodeInspection } from './io.ts';
import type { LocalNode } from './local/local-node.ts';
import type { Uses } from './node-context.ts';

type Context = Uses<'options' | 'replica' | 'incarnation' | 'clock' | 'nowMs'>;

/** A live view of a running node. Properties are read on access, so obtaining the view costs nothing. */
export class NodeView implements NodeInspection {
  readonly #context: Context;
  readonly #member: LocalNode;
  readonly #rollback: RollbackDetector;
  #votersOf: unknown;
  #voterNames: readonly string[] = [];
  #votes = false;

  constructor(context: Context, member: LocalNode, rollback: RollbackDetector) {
    this.#rollback = rollback;
    this.#context = context;
    this.#member = member;
  }

  get name(): string {
    return this.#context.options.name;
  }

  get incarnation(): number {
    return this.#context.incarnation;
  }

  get role(): NodeInspection['role'] {
    const { consensus } = this.#context.replica;
    this.#readVoters();
    if (!this.#votes || this.#rollback.isOutdated) return 'learner';
    return consensus.role === 'pre-candidate' ? 'candidate' : consensus.role;
  }

  get term(): number {
    return this.#context.replica.consensus.term;
  }

  get leader(): string | null {
    return this.#context.replica.consensus.leader ?? null;
  }

  get commitIndex(): number {
    return this.#context.replica.consensus.commitIndex;
  }

  get appliedIndex(): number {
    return this.#context.replica.appliedIndex;
  }

  get featureLevel(): number {
    return this.#context.replica.state.featureLevel;
  }

  get stateHash(): string {
    return this.#context.replica.state.hash;
  }

  stateText(): string {
    return this.#context.replica.state.snapshotText();
  }

  get authority(): boolean {
    return !this.#rollback.isOutdated && this.#member.startsRefused(this.#context.nowMs) === null;
  }

  get owners(): NodeInspection['owners'] {
    return this.#context.replica.state.owners;
  }

  timeAt(nowMs: number): number {
    return this.#context.clock.timeAt(nowMs);
  }

  get votersCommitted(): boolean {
    const { members, committedMembers } = this.#context.replica.consensus;
    return members.index === committedMembers.index;
  }

  get pledge(): NodeInspection['pledge'] {
    return this.#context.replica.consensus.pledge();
  }

  get remembered(): NodeInspection['remembered'] {
    return this.#rollback.memory.durable;
  }

  get voters(): readonly string[] {
    this.#readVoters();
    return this.#voterNames;
  }

  #readVoters(): void {
    const { members } = this.#context.replica.consensus.members;
    if (members === this.#votersOf) return;
    this.#votersOf = members;
    this.#voterNames = members.voters.map(({ name }) => name);
    this.#votes = findVoter(members, this.name) !== undefined;
  }
}
