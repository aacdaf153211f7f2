import { AT_ONCE_CHARS, type ReadSnapshot, readSnapshot, refusal } from '@holdfast/cluster-state';
import { HoldfastError, type RevisionedConfiguration } from '@holdfast/model';
import { assert, NEVER, type StoredState, type StoreOperation } from '@holdfast/ports';
import type { AuditRecord, PageAuthority, PageToken, StatusReport } from '@holdfast/protocol';
import { FIRST_RECORD_KEY, type FirstRecord } from './first-record.ts';
import { BOOT_KEY, type BootRecord, bootRecord } from './incarnations/boot-record.ts';
import {
  appendIncarnation,
  INCARNATIONS_KEY,
  type IncarnationEntry,
  IncarnationHistory,
} from './incarnations/incarnation-history.ts';
import { OUTDATED_KEY } from './incarnations/rollback-detector.ts';
import type { NodeInput, NodeInspection, NodeOptions, NodeOutput } from './io.ts';
import { Outbox } from './outbox.ts';
import { readConsensus } from './replicated/stored-consensus.ts';
import type { RequestHandlers } from './request-handlers.ts';
import { RunningNode } from './running-node.ts';

const INCARNATION_KEY = 'incarnation';
const NO_HOLDERS: NodeInspection['holders'] = new Map();
const NOTHING_REMEMBERED: NodeInspection['remembered'] = new Map();

/**
 * A complete cluster node, sans-I/O. Feed it inputs, carry out the outputs in order, and tick it no later than
 * `nextDeadlineMs()`. The same inputs give the same outputs, byte for byte. If `step` throws, the process must exit.
 *
 * @throws AssertionFailure from `step` when an invariant is broken
 * @throws HoldfastError MEMBER_TOO_OLD from `step` when the cluster's feature level is too new for this version
 * @throws HoldfastError STORE_OUTDATED from `step` when the store is older than state that the node has acknowledged
 */
export class ClusterNode {
  readonly #options: NodeOptions;
  readonly #handlers: RequestHandlers;
  readonly #outbox: Outbox;
  readonly #persistCallbacks = new Map<number, (nowMs: number) => void>();
  #nextToken = 1;
  #running: RunningNode | undefined;
  #incarnation = 0;
  #boot: BootRecord = { bootId: '', since: 0 };
  /** Performs the next slice of startup work; set only while a large snapshot is being read. */
  #preparing: (() => void) | undefined;
  /** A shutdown received during startup. Deferred because only the running node knows if services may be active. */
  #shutdown: NodeInput | undefined;
  #started = false;
  #nowMs = Number.NEGATIVE_INFINITY;
  #wallOffsetMs = 0;

  constructor(options: NodeOptions, handlers: RequestHandlers) {
    this.#handlers = handlers;
    this.#options = options;
    this.#outbox = new Outbox(options.name, options.clusterUuid);
  }

  /** Processes one input and returns the outputs to carry out, in order. */
  step(input: NodeInput): readonly NodeOutput[] {
    if (this.#outbox.last) return [];
    this.#nowMs = Math.max(this.#nowMs, input.nowMs);
    // For an input without a wall-clock time, it is derived from the last known offset.
    if ('wallMs' in input) this.#wallOffsetMs = input.wallMs - input.nowMs;
    if (input.kind === 'message') this.#running?.handle(input, this.#nowMs, this.#nowMs + this.#wallOffsetMs);
    else this.#stepOther(input);
    return this.#outbox.take();
  }

  #stepOther(input: NodeInput): void {
    if (input.kind === 'start') this.#start(input.stored);
    else if (input.kind === 'persisted') this.#persisted(input.token);
    else if (this.#running) this.#running.handle(input, this.#nowMs, this.#nowMs + this.#wallOffsetMs);
    else if (input.kind === 'tick') this.#preparing?.();
    else if (input.kind === 'request') this.#refuse(input.requestId);
    else if (input.kind === 'shutdown') this.#shutdown ??= input;
    else if (input.kind === 'excluded') this.#exit(false, 'this node no longer belongs to the cluster');
  }

  /** Returns when the next tick is due, on the clock of `nowMs`, or Infinity if none is needed. */
  nextDeadlineMs(): number {
    if (this.#outbox.last) return NEVER;
    return this.#preparing ? this.#nowMs : (this.#running?.nextDeadlineMs() ?? NEVER);
  }

  /** Returns a view of internal state for invariant checkers, metrics and tests. */
  inspect(): NodeInspection {
    if (this.#running) return this.#running.inspect();
    return {
      name: this.#options.name,
      incarnation: this.#incarnation,
      role: 'learner',
      term: 0,
      leader: null,
      commitIndex: 0,
      appliedIndex: 0,
      featureLevel: 1,
      stateHash: '',
      authority: false,
      holders: NO_HOLDERS,
      voters: [],
      votersCommitted: false,
      pledge: undefined,
      remembered: NOTHING_REMEMBERED,
    };
  }

  /** Returns this node's current status report, or undefined during startup. */
  status(): StatusReport | undefined {
    return this.#running?.status();
  }

  /** Returns the configuration as applied on this node, or undefined during startup. */
  configuration(): RevisionedConfiguration | undefined {
    return this.#running?.configuration();
  }

  /** Returns the audit records of configuration changes and node actions, as applied on this node. */
  audits(): readonly AuditRecord[] {
    return this.#running?.audits() ?? [];
  }

  /** Returns the dashboard access tokens, as applied on this node. */
  dashboardTokens(): readonly PageToken[] {
    return this.#running?.dashboardTokens() ?? [];
  }

  /** Returns the CA that signs dashboard certificates, or undefined if this node knows of none. */
  dashboardAuthority(): PageAuthority | undefined {
    return this.#running?.dashboardAuthority();
  }

  /** Returns the cluster's nodes and whether each is reachable. Empty during startup. */
  nodes(): readonly { readonly name: string; readonly online: boolean }[] {
    return this.#running?.nodes() ?? [];
  }

  /** Returns a node's addresses as far as this node has applied the log; undefined if the log lacks the node. */
  addressesOf(node: string): readonly string[] | undefined {
    return this.#running?.addressesOf(node);
  }

  /** Returns the timing that the failure detector uses now; undefined during startup. */
  detectorTiming(): { heartbeatIntervalMs: number; detectionTimeoutMs: number } | undefined {
    return this.#running?.detectorTiming();
  }

  /** Returns whether the heartbeats of a peer have stopped arriving on a link. */
  isLinkSilent(peer: string, link: number): boolean {
    return this.#running?.isLinkSilent(peer, link) ?? false;
  }

  /** Returns a node's transient attributes as known to this node. Empty during startup. */
  attributesOf(node: string, isReplicated = false): Readonly<Record<string, string>> {
    return this.#running?.attributesOf(node, isReplicated) ?? {};
  }

  #start(stored: StoredState): void {
    assert(!this.#started, 'a node must be started only once');
    this.#started = true;
    const first = stored.records.get(FIRST_RECORD_KEY) as FirstRecord | undefined;
    assert(first !== undefined, 'the store must belong to a cluster node');
    assert(
      first.clusterUuid === this.#options.clusterUuid,
      'the store must belong to this cluster (rule 1)',
      {
        store: first.clusterUuid,
        options: this.#options.clusterUuid,
      },
    );
    const problem = stored.records.get(OUTDATED_KEY);
    if (typeof problem === 'string') throw this.#outdated(problem);
    const before = stored.records.get(INCARNATION_KEY);
    this.#incarnation = (typeof before === 'number' ? before : 0) + 1;
    this.#outbox.incarnation = this.#incarnation;
    this.#outbox.life = this.#options.incarnationId;
    const incarnations = appendIncarnation(stored.records.get(INCARNATIONS_KEY), [
      this.#incarnation,
      this.#options.incarnationId,
    ]);
    this.#boot = bootRecord(stored.records.get(BOOT_KEY), this.#options.bootId, this.#incarnation);
    // Rule 3: the new incarnation is on disk before any peer learns of it.
    const batch: readonly StoreOperation[] = [
      { op: 'put', key: INCARNATION_KEY, value: this.#incarnation },
      { op: 'put', key: INCARNATIONS_KEY, value: incarnations },
      { op: 'put', key: BOOT_KEY, value: this.#boot },
    ];
    this.#persist(batch, () => {
      const snapshot = readConsensus(stored)?.snapshot?.data ?? '';
      if (snapshot.length <= AT_ONCE_CHARS) this.#run(stored, first, incarnations);
      else this.#prepare(stored, first, incarnations, readSnapshot(snapshot));
    });
  }

  /** Reads a large snapshot one slice per tick. The node starts running only after the last slice. */
  #prepare(
    stored: StoredState,
    first: FirstRecord,
    incarnations: readonly IncarnationEntry[],
    reading: Generator<void, ReadSnapshot>,
  ): void {
    this.#preparing = () => {
      const { done, value } = reading.next();
      if (!done) return;
      this.#preparing = undefined;
      this.#run(stored, first, incarnations, value);
      this.#running?.settle(this.#nowMs, this.#nowMs + this.#wallOffsetMs);
    };
  }

  /** Builds the error for a rolled-back store. The node must rejoin with a new store and identity (rule 16). */
  #outdated(problem: string): HoldfastError {
    return new HoldfastError('STORE_OUTDATED', { node: this.#options.name, problem });
  }

  #run(
    stored: StoredState,
    first: FirstRecord,
    incarnations: readonly IncarnationEntry[],
    snapshot?: ReadSnapshot,
  ): void {
    this.#running = new RunningNode({
      options: this.#options,
      handlers: this.#handlers,
      outbox: this.#outbox,
      stored,
      first,
      snapshot,
      incarnation: this.#incarnation,
      bootSince: this.#boot.since,
      nowMs: this.#nowMs,
      wallMs: this.#nowMs + this.#wallOffsetMs,
      lineage: new IncarnationHistory(incarnations),
      persist: (batch, done) => this.#persist(batch, done),
      outdated: (problem) => {
        throw this.#outdated(problem);
      },
      raiseIncarnation: (to) => {
        this.#persist([{ op: 'put', key: INCARNATION_KEY, value: to }], () =>
          this.#exit(false, 'a previous node of this name had a higher incarnation number', true),
        );
      },
    });
    if (this.#shutdown) this.#running.handle(this.#shutdown, this.#nowMs, this.#nowMs + this.#wallOffsetMs);
  }

  #persist(batch: readonly StoreOperation[], done: (nowMs: number) => void): void {
    const token = this.#nextToken++;
    this.#persistCallbacks.set(token, done);
    this.#outbox.emit({ kind: 'persist', token, batch });
  }

  #persisted(token: number): void {
    const done = this.#persistCallbacks.get(token);
    this.#persistCallbacks.delete(token);
    done?.(this.#nowMs);
    this.#running?.settle(this.#nowMs, this.#nowMs + this.#wallOffsetMs);
  }

  #refuse(requestId: number): void {
    this.#outbox.emit({ kind: 'answer', requestId, response: refusal('NO_LEADER') });
  }

  #exit(clean: boolean, reason: string, again = false): void {
    this.#outbox.last = { kind: 'exit', clean, reason, ...(again ? { again: true as const } : {}) };
  }
}
