import {
  ApplyQueue,
  commandText,
  MAX_STAGED_TOGETHER_CHARS,
  type PreparedChange,
  type ReadSnapshot,
  ReplicatedState,
  readSnapshot,
} from '@holdfast/cluster-state';
import {
  bootstrapState,
  Consensus,
  type ConsensusEvent,
  type Entry,
  emptyState,
  type MembershipChange,
  type PersistBatch,
  type PersistentState,
  type ReadState,
  type Refused,
  type Snapshot,
  voter,
} from '@holdfast/consensus';
import {
  ConfigurationFacts,
  HoldfastError,
  harmlessValue,
  isPrivateAttribute,
  type RevisionedConfiguration,
  type RuleTime,
  runToCompletion,
} from '@holdfast/model';
import type { StoredState, StoreOperation } from '@holdfast/ports';
import type { AuditRecord } from '@holdfast/protocol';
import type { CommandOutcome, ReplicatedCommand } from '@holdfast/protocol/log';
import type { FirstRecord } from '../first-record.ts';
import type { Outbox } from '../outbox.ts';
import { consensusOptions } from '../timing.ts';
import { type Decided, isDeferrable, type Proposal, ProposalQueue } from './proposal-queue.ts';
import { putSnapshot, readConsensus, snapshotRecords, VOTE_KEY } from './stored-consensus.ts';

/**
 * How long a refusal of the leader's log is held back. Its cause lasts for some time, as a transfer of the leadership
 * does, and most parts propose again as soon as they learn of it.
 */
const REFUSAL_DELAY_MS = 20;

/**
 * A snapshot is taken once the entries applied since the last one exceed both this size and that of the state, or there
 * are `SNAPSHOT_EVERY` of them. This bounds the replay at startup, and snapshots never cost more to write than the log
 * did.
 */
const SNAPSHOT_EVERY_BYTES = 8 * 1024;
const SNAPSHOT_EVERY = 5000;
const RETAIN_ENTRIES = 1000;
/** Number of past state hashes kept for comparison with other nodes (S5). */
const KEPT_HASHES = 512;
/** How long a new commit index waits for another write that would include it. */
const COMMIT_WRITE_DELAY_MS = 200;

interface Pending {
  readonly term: number;
  readonly decided: Decided;
}

export interface ReplicaOptions {
  readonly self: string;
  readonly heartbeatMs: number;
  readonly detectionMs: number;
  readonly random: () => number;
  readonly nowMs: number;
  readonly stored: StoredState;
  readonly first: FirstRecord;
  /** The snapshot in `stored`, if it has already been parsed. */
  readonly snapshot: ReadSnapshot | undefined;
  readonly outbox: Outbox;
  /** Highest feature level that this node supports. */
  readonly featureLevel: number;
  /** Emits a `persist` output, and calls `done` once the batch is on disk. */
  readonly persist: (batch: readonly StoreOperation[], done: (nowMs: number) => void) => void;
}

/** This node's replica of the state machine: the Raft instance, its durable records, and the applied state. */
export class Replica {
  readonly consensus: Consensus;
  readonly state = new ReplicatedState();
  appliedIndex = 0;
  /** When an entry was last applied. */
  appliedAtMs = Number.NEGATIVE_INFINITY;
  facts = new ConfigurationFacts(this.state.configuration.configuration);
  #factsIndex = 0;
  /** The time at which `facts` evaluates date rules. */
  ruleTime: RuleTime | undefined;
  /** The commit index in the store, and when to write a newer one if no other write has included it. */
  #storedCommit = 0;
  #commitDueMs = Number.POSITIVE_INFINITY;
  readonly #options: ReplicaOptions;
  readonly #proposals = new ProposalQueue();
  readonly #pending = new Map<number, Pending>();
  #refused: Proposal[] = [];
  #refusalDueMs = Number.POSITIVE_INFINITY;
  readonly #reads = new Map<number, (index: number | undefined) => void>();
  readonly #committed = new ApplyQueue(this.state);
  /** Reads whose read index is confirmed but not applied yet. */
  #confirmed: ReadState[] = [];
  /** Time at which the next slice of a large change is due. */
  #sliceDueMs = Number.POSITIVE_INFINITY;
  #nextRead = 1;
  #snapshotIndex = 0;
  #snapshotChars = 0;
  /** Number of store records that hold the text of the stored snapshot. */
  #snapshotRecords: number;
  /** Size of the entries applied since the last snapshot. */
  #appliedBytes = 0;
  /** The term and vote last submitted for writing. */
  #vote: { readonly term: number; readonly votedFor: string | null };
  readonly #hashes = new Map<number, string>();
  /** Index of the last log entry that was in the store at startup. */
  readonly #knownIndex: number;
  events: ConsensusEvent[] = [];

  constructor(options: ReplicaOptions) {
    this.#options = options;
    const { self, random, nowMs } = options;
    const state = this.#load();
    this.#knownIndex = options.stored.entries.at(-1)?.index ?? 0;
    this.#snapshotRecords = snapshotRecords(options.stored);
    this.#storedCommit = state.commitIndex;
    this.#vote = { term: state.term, votedFor: state.votedFor };
    this.consensus = new Consensus(consensusOptions(self, options), state, random, nowMs);
    if (state.snapshot) {
      this.#restore(state.snapshot, options.snapshot ?? runToCompletion(readSnapshot(state.snapshot.data)));
    }
  }

  get featureLevel(): number {
    return this.#options.featureLevel;
  }

  get isLeader(): boolean {
    return this.consensus.role === 'leader';
  }

  /** Whether `flush` has work to do. */
  get busy(): boolean {
    return this.#proposals.ready || this.consensus.hasOutputs();
  }

  /** Returns when batched proposals must be proposed, or the next slice is due. */
  nextDeadlineMs(): number {
    return Math.min(
      this.#proposals.nextDeadlineMs(),
      this.#sliceDueMs,
      this.#commitDueMs,
      this.#refusalDueMs,
    );
  }

  /** Whether committed entries are not applied yet. Components that act on the state must then wait. */
  get isBehind(): boolean {
    return this.#committed.isBehind;
  }

  /** Evaluates date rules at a new time. Returns true if that may have changed a cluster option. */
  setRuleTime(time: RuleTime): boolean {
    this.ruleTime = time;
    this.#factsIndex = -1;
    this.#refreshFacts();
    return this.state.configuration.configuration.options.some(({ rules }) => rules.length > 0);
  }

  /** Processes one slice of a large change per tick, so that messages are handled in between. */
  advance(nowMs: number): void {
    if (nowMs >= this.#commitDueMs) {
      this.#commitDueMs = Number.POSITIVE_INFINITY;
      this.consensus.persistCommitIndex();
    }
    if (nowMs >= this.#refusalDueMs) this.#reportRefusals();
    if (nowMs < this.#sliceDueMs) return;
    this.#committed.prepare();
    this.#sliceDueMs = nowMs;
  }

  /** Queues commands as one log entry for an upcoming flush. They are applied together, in order. */
  propose(commands: readonly ReplicatedCommand[], decided?: Decided): void {
    this.#proposals.add({ commands, decided });
  }

  proposeMembershipChange(change: MembershipChange, nowMs: number): Refused | undefined {
    const answer = this.consensus.proposeMembershipChange(change, nowMs);
    return answer.ok ? undefined : answer;
  }

  /** Raft ReadIndex: calls back with the index once it is applied here, or undefined if leadership is lost. */
  read(done: (index: number | undefined) => void, nowMs: number): void {
    const token = this.#nextRead++;
    const answer = this.consensus.requestRead(token, nowMs);
    if (answer.ok) this.#reads.set(token, done);
    else done(undefined);
  }

  /** Returns this node's state hash at a log index, if it is still kept (S5). */
  hashAt(index: number): string | undefined {
    return this.#hashes.get(index);
  }

  /** Processes the outputs of Raft and applies committed entries. Returns whether any were applied. */
  flush(nowMs: number): boolean {
    const proposals = this.#proposals;
    const { consensus } = this;
    // Fast path: most messages are heartbeats, which leave nothing to do here.
    if (!this.#committed.isBehind && proposals.isIdle && !consensus.hasOutputs()) return false;
    const gather = () => proposals.gather(nowMs, consensus.commitIndex);
    let applied = this.#applyCommitted();
    for (gather(); this.busy; gather()) {
      if (proposals.ready) this.#submit(nowMs);
      const outputs = this.consensus.takeOutputs();
      for (const event of outputs.events) this.events.push(event);
      const deferrable = outputs.committed.length > 0 && outputs.committed.every(isDeferrableEntry);
      for (const { to, message } of outputs.messages) {
        const part = { kind: 'consensus', body: message } as const;
        if (deferrable && message.type === 'commit') this.#options.outbox.piggyback(to, part);
        else this.#options.outbox.send(to, part);
      }
      if (outputs.persist) this.#persist(outputs.persist);
      if (outputs.install) this.#committed.install(outputs.install);
      this.#committed.add(outputs.committed);
      const wasInMaintenance = deferrable && this.facts.value('maintenance-mode');
      if (this.#applyCommitted()) applied = true;
      // Notify the followers of maintenance at once, because the operator's next step may be to unplug a cable.
      if (deferrable && !wasInMaintenance && this.facts.value('maintenance-mode'))
        this.#options.outbox.flushPiggyback();
      this.#confirmed.push(...outputs.reads);
      if (this.#confirmed.length > 0) this.#completeReads();
    }
    if (applied && this.#confirmed.length > 0) this.#completeReads();
    this.#sliceDueMs = this.#committed.isBehind ? nowMs : Number.POSITIVE_INFINITY;
    if (applied) this.#afterApply(nowMs);
    // A daemon that restarts without quorum applies only the entries that its store marks as committed.
    if (consensus.commitIndex > this.#storedCommit)
      this.#commitDueMs = Math.min(this.#commitDueMs, nowMs + COMMIT_WRITE_DELAY_MS);
    return applied;
  }

  /** Completes all pending proposals with an unknown outcome, because this node is no longer the leader. */
  abandonPending(): void {
    this.#options.outbox.dropPiggyback();
    const proposals = this.#proposals.take();
    this.#proposals.forgetPlaced();
    const pending = [...this.#pending.values()];
    this.#pending.clear();
    for (const { decided } of proposals) decided?.(null);
    for (const { decided } of pending) decided(null);
    this.#reportRefusals();
  }

  #reportRefusals(): void {
    const refused = this.#refused;
    this.#refused = [];
    this.#refusalDueMs = Number.POSITIVE_INFINITY;
    for (const { decided } of refused) decided?.(null);
  }

  #submit(nowMs: number): void {
    const proposals = this.#proposals.take();
    const payloads = proposals.map(({ commands }) => ({
      payload: { commands },
      bytes: commandText(commands).length,
    }));
    const answer = this.consensus.propose(payloads, nowMs);
    if (!answer.ok) {
      this.#refused.push(...proposals);
      this.#refusalDueMs = Math.min(this.#refusalDueMs, nowMs + REFUSAL_DELAY_MS);
      if (answer.reason === 'not-leader') this.#reportRefusals();
      return;
    }
    proposals.forEach((proposal, at) => {
      const { decided } = proposal;
      const index = answer.firstIndex + at;
      this.#proposals.placed(proposal, index);
      if (decided) this.#pending.set(index, { term: answer.term, decided });
    });
    // A refusal is reported before the outcome of any later proposal.
    this.#reportRefusals();
  }

  #applyCommitted(): boolean {
    const installed = this.#committed.takeSnapshot();
    if (installed) this.#restore(installed.snapshot, installed.read);
    let applied = installed !== undefined;
    for (let next = this.#committed.take(); next; next = this.#committed.take()) {
      this.#apply(next.entry, next.prepared);
      applied = true;
    }
    return applied;
  }

  #completeReads(): void {
    const confirmed = this.#confirmed;
    this.#confirmed = confirmed.filter(({ index }) => index !== undefined && index > this.appliedIndex);
    for (const { token, index } of confirmed) {
      if (index !== undefined && index > this.appliedIndex) continue;
      this.#reads.get(token as number)?.(index);
      this.#reads.delete(token as number);
    }
  }

  #apply(entry: Entry, prepared: PreparedChange): void {
    this.appliedIndex = entry.index;
    this.#appliedBytes += entry.bytes;
    let outcomes: readonly CommandOutcome[] = [];
    if (entry.kind === 'command') {
      const { commands } = entry.payload as { commands: readonly ReplicatedCommand[] };
      const { audits, configuration } = this.state;
      const { count } = audits;
      outcomes = this.state.apply(entry.index, commands, prepared);
      // Log each entry only once. The previous incarnation logged those that were in the store at startup.
      if (entry.index > this.#knownIndex) {
        const records = audits.records.slice(audits.records.length - (audits.count - count));
        this.#logEntry(entry.index, commands, records);
        this.#emitConfigured(entry.index, commands, configuration, records);
      }
      this.#refuseNewer();
    }
    this.#rememberHash();
    const pending = this.#pending.get(entry.index);
    if (!pending) return;
    this.#pending.delete(entry.index);
    this.#refreshFacts();
    pending.decided(pending.term === entry.term ? outcomes : null);
  }

  #logEntry(index: number, commands: readonly ReplicatedCommand[], records: readonly AuditRecord[]): void {
    const { outbox } = this.#options;
    for (const { action, who, ...more } of records)
      outbox.log('info', 'audit', `${who}: ${action}`, { index, who, action, ...more });
    if (!this.isLeader) return;
    for (const command of commands) {
      if (command.kind !== 'attributes') continue;
      const { node } = command;
      const visible = Object.entries(command.changes).filter(([name]) => !isPrivateAttribute(name));
      const changes = Object.fromEntries(
        visible.map(([name, value]) => [name, value && harmlessValue(name, value)]),
      );
      if (visible.length > 0)
        outbox.log('debug', 'attributes', `attributes of ${node} changed`, { node, changes });
    }
  }

  #emitConfigured(
    index: number,
    commands: readonly ReplicatedCommand[],
    before: RevisionedConfiguration,
    records: readonly AuditRecord[],
  ): void {
    const after = this.state.configuration;
    if (after.counter === before.counter) return;
    const [only] = commands;
    const whole = commands.length === 1 && only?.kind === 'configure' ? { change: only.change } : {};
    const isLarge = only?.kind === 'configureStaged';
    const change = { index, before, after, ...whole, isLarge, records };
    this.#options.outbox.emit({ kind: 'configured', change });
  }

  #afterApply(nowMs: number): void {
    this.appliedAtMs = nowMs;
    this.#refreshFacts();
    // Defer the snapshot while changes are staged: every snapshot would rewrite their parts, which will soon be gone.
    if (this.state.staged.size > 0 && this.#appliedBytes < MAX_STAGED_TOGETHER_CHARS) return;
    const maxBytes = Math.max(SNAPSHOT_EVERY_BYTES, this.#snapshotChars);
    if (this.appliedIndex - this.#snapshotIndex < SNAPSHOT_EVERY && this.#appliedBytes < maxBytes) return;
    const data = this.state.snapshotText();
    this.#noteSnapshot(this.appliedIndex, data);
    this.consensus.compact(this.appliedIndex, data, RETAIN_ENTRIES);
  }

  #noteSnapshot(index: number, data: string): void {
    this.#snapshotIndex = index;
    this.#snapshotChars = data.length;
    this.#appliedBytes = 0;
  }

  #restore(snapshot: Snapshot, read: ReadSnapshot): void {
    this.state.restore(read);
    this.#refuseNewer();
    this.appliedIndex = snapshot.index;
    this.#noteSnapshot(snapshot.index, snapshot.data);
    this.#factsIndex = -1;
    this.#refreshFacts();
    this.#rememberHash();
  }

  /** Throws if the feature level is too high (S14): later entries may be unreadable, and the node must not guess. */
  #refuseNewer(): void {
    const { featureLevel, self } = this.#options;
    const needed = this.state.featureLevel;
    if (needed > featureLevel)
      throw new HoldfastError('MEMBER_TOO_OLD', { node: self, level: featureLevel, needed });
  }

  #refreshFacts(): void {
    if (this.#factsIndex === this.state.configIndex) return;
    this.#factsIndex = this.state.configIndex;
    this.facts = new ConfigurationFacts(this.state.configuration.configuration, this.facts, this.ruleTime);
  }

  #rememberHash(): void {
    this.#hashes.set(this.appliedIndex, this.state.hash);
    if (this.#hashes.size <= KEPT_HASHES) return;
    for (const index of this.#hashes.keys()) {
      this.#hashes.delete(index);
      break;
    }
  }

  #load(): PersistentState {
    const { stored, first, self } = this.#options;
    const known = readConsensus(stored);
    if (known) return known;
    if (first.origin !== 'founder') return emptyState();
    const fresh = bootstrapState({ voters: [voter(self)], learners: [] });
    const { term, votedFor, commitIndex } = fresh;
    const batch: StoreOperation[] = [
      { op: 'put', key: VOTE_KEY, value: { term, votedFor, commitIndex } },
      { op: 'append', entries: fresh.entries },
    ];
    this.#options.persist(batch, () => undefined);
    return fresh;
  }

  #persist(batch: PersistBatch): void {
    const operations: StoreOperation[] = [];
    if (batch.snapshot) {
      const put = putSnapshot(batch.snapshot, this.#snapshotRecords);
      this.#snapshotRecords = put.records;
      operations.push(...put.operations);
    }
    if (batch.replacesLog) operations.push({ op: 'truncateFrom', index: 0 });
    if (batch.truncateFrom !== undefined) operations.push({ op: 'truncateFrom', index: batch.truncateFrom });
    if (batch.entries.length > 0) operations.push({ op: 'append', entries: batch.entries });
    if (batch.compactTo !== undefined) operations.push({ op: 'compactTo', index: batch.compactTo });
    if (batch.hardState || batch.mustSync) {
      const { term, votedFor } = batch.hardState ?? this.#vote;
      this.#vote = { term, votedFor };
      this.#storedCommit = batch.commitIndex;
      this.#commitDueMs = Number.POSITIVE_INFINITY;
      operations.push({
        op: 'put',
        key: VOTE_KEY,
        value: { term, votedFor, commitIndex: batch.commitIndex },
      });
    }
    this.#options.persist(operations, (nowMs) => this.consensus.persisted(batch.token, nowMs));
  }
}

/**
 * Returns true if followers may learn of the entry's commit with the next message or heartbeat. Nothing on a follower
 * waits for that commit, and under a stream of changes separate commit messages would be a third of all traffic.
 */
function isDeferrableEntry(entry: Entry): boolean {
  if (entry.kind !== 'command') return false;
  return isDeferrable((entry.payload as { commands: readonly ReplicatedCommand[] }).commands);
}
