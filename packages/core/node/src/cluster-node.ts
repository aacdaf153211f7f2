import { AT_ONCE_CHARS, type ReadSnapshot, readSnapshot, refusal } from '@holdfast/cluster-state';
import type { HoldfastError, RevisionedConfiguration } from '@holdfast/model';
import { assert, NEVER, type StoredState, type StoreOperation } from '@holdfast/ports';
import type { AuditRecord, DashboardAuthority, DashboardToken, StatusReport } from '@holdfast/protocol';
import { FIRST_RECORD_KEY, type FirstRecord } from './first-record.ts';
import { BOOT_KEY, bootRecord } from './incarnations/boot-record.ts';
import {
  appendIncarnation,
  INCARNATIONS_KEY,
  IncarnationHistory,
} from './incarnations/incarnation-history.ts';
import { OfflineBoot } from './incarnations/offline-boot.ts';
import { OUTDATED_KEY, outdatedError } from './incarnations/rollback-detector.ts';
import type { NodeInput, NodeInspection, NodeOptions, NodeOutput } from './io.ts';
import type { RunningNodeInit } from './node-services.ts';
import { Outbox } from './outbox.ts';
import { readConsensus } from './replicated/stored-consensus.ts';
import type { RequestHandlers } from './request-handlers.ts';
import { RunningNode } from './running-node.ts';

const INCARNATION_KEY = 'incarnation';
/** How long a boot waits for the disk to accept the incarnation before it continues offline. Milliseconds. */
const OFFLINE_AFTER_MS = 1000;
const NO_OWNERS: NodeInspection['owners'] = new Map();
const NOTHING_REMEMBERED: NodeInspection['remembered'] = new Map();

/** What a starting node has read from its store. */
type Boot = Pick<RunningNodeInit, 'stored' | 'first' | 'incarnation' | 'bootSince' | 'lineage'>;

/**
 * A complete cluster node, sans-I/O. Feed it inputs, carry out the outputs in order, and tick it no later than
 * `nextDeadlineMs()`. The same inputs give the same outputs, byte for byte. If `step` throws, the process must exit.
 *
 * @throws AssertionFailure from `step` when an invariant is broken
 * @throws HoldfastError MEMBER_TOO_OLD from `step` when the cluster's feature level is too new for this version
 */
export class ClusterNode {
  readonly #options: NodeOptions;
  readonly #handlers: RequestHandlers;
  readonly #outbox: Outbox;
  readonly #persistCallbacks = new Map<number, (nowMs: number) => void>();
  #nextToken = 1;
  #running: RunningNode | undefined;
  #boot: Boot | undefined;
  /** Looks after the predecessor's instances while the incarnation is not on disk. */
  #offline: OfflineBoot | undefined;
  #offlineAtMs = NEVER;
  #isStored = false;
  /** Whether the node has learned during startup that it no longer belongs to the cluster. It then stays offline. */
  #isExcluded = false;
  /** Performs the next slice of startup work; set only while a large snapshot is being read. */
  #preparing: (() => void) | undefined;
  /** A shutdown received during startup. Deferred because only the running node knows if services may be active. */
  #shutdown: NodeInput | undefined;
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
    if (input.kind === 'message') this.#running?.handle(input, this.#nowMs, this.#wallMs);
    else this.#stepOther(input);
    return this.#outbox.take();
  }

  #stepOther(input: NodeInput): void {
    if (input.kind === 'start') this.#start(input.stored);
    else if (input.kind === 'persisted') {
      this.#persisted(input.token);
      if (!this.#running) this.#runIfReady(input);
      this.#running?.settle(this.#nowMs, this.#wallMs);
    } else if (this.#running) this.#running.handle(input, this.#nowMs, this.#wallMs);
    else this.#stepBooting(input);
  }

  #stepBooting(input: NodeInput): void {
    if (input.kind === 'shutdown') this.#shutdown ??= input;
    if (input.kind === 'excluded') this.#exclude(input.error);
    else if (input.kind === 'request') this.#requestBooting(input);
    else if (this.#runIfReady(input)) this.#running?.settle(this.#nowMs, this.#wallMs);
    else if (this.#offline) this.#offline.handle(input, this.#nowMs, this.#wallMs);
    else if (input.kind === 'tick' && this.#preparing) this.#preparing();
    else if (input.kind === 'tick' && this.#nowMs >= this.#offlineAtMs) {
      const text = `${this.#options.name} stays offline until its disk accepts writes`;
      this.#outbox.log('error', 'boot-offline', text, {});
      this.#goOffline().handle(this.#shutdown ?? input, this.#nowMs, this.#wallMs);
    }
  }

  /** Agents need their attributes in order to stop. A status would call peers unreachable that were never tried. */
  #requestBooting(input: Extract<NodeInput, { kind: 'request' }>): void {
    const { requestId, request } = input;
    if (this.#offline && request.kind !== 'status') {
      this.#offline.handle(input, this.#nowMs, this.#wallMs);
      return;
    }
    const problem = 'its disk accepts no writes, so it has not contacted the other nodes';
    const response =
      this.#offline && !this.#isExcluded
        ? refusal('MEMBER_STARTING', { cluster: this.#options.clusterName, problem })
        : refusal('NO_LEADER');
    this.#outbox.emit({ kind: 'answer', requestId, response });
  }

  /** Returns when the next tick is due, on the clock of `nowMs`, or Infinity if none is needed. */
  nextDeadlineMs(): number {
    if (this.#outbox.last) return NEVER;
    return this.#preparing ? this.#nowMs : (this.#local?.nextDeadlineMs() ?? this.#offlineAtMs);
  }

  /** Returns a view of internal state for invariant checkers, metrics and tests. */
  inspect(): NodeInspection {
    if (this.#running) return this.#running.inspect();
    return {
      name: this.#options.name,
      incarnation: this.#boot?.incarnation ?? 0,
      role: 'learner',
      term: 0,
      leader: null,
      commitIndex: 0,
      appliedIndex: 0,
      featureLevel: 1,
      stateHash: '',
      authority: false,
      owners: NO_OWNERS,
      voters: [],
      votersCommitted: false,
      pledge: undefined,
      remembered: NOTHING_REMEMBERED,
    };
  }

  /** Whether the cluster leaves an instance on a node alone, because of maintenance or as unmanaged (rule 21). */
  isInMaintenance(instance: string, node: string): boolean {
    return this.#running?.isInMaintenance(instance, node) === true;
  }

  /** Returns this node's current status report, or undefined during startup. */
  status(): StatusReport | undefined {
    return this.#running?.status();
  }

  /** Returns the configuration as applied on this node, or undefined during startup. */
  configuration(): RevisionedConfiguration | undefined {
    return this.#local?.configuration();
  }

  /** Returns the audit records of configuration changes and node actions, as applied on this node. */
  audits(): readonly AuditRecord[] {
    return this.#running?.audits() ?? [];
  }

  /** Returns the JSON of each part of a staged change. @throws HoldfastError STAGED_INCOMPLETE */
  stagedParts(id: string, parts: number): readonly string[] {
    return this.#running?.stagedParts(id, parts) ?? [];
  }

  /** Returns the dashboard access tokens, as applied on this node. */
  dashboardTokens(): readonly DashboardToken[] {
    return this.#running?.dashboardTokens() ?? [];
  }

  /** Returns the CA that signs dashboard certificates, or undefined if this node knows of none. */
  dashboardAuthority(): DashboardAuthority | undefined {
    return this.#running?.dashboardAuthority();
  }

  /** Returns the cluster's nodes and whether each is reachable. Empty during startup. */
  nodes(): readonly { readonly name: string; readonly online: boolean }[] {
    return this.#local?.nodes() ?? [];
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
    return this.#local?.attributesOf(node, isReplicated) ?? {};
  }

  #start(stored: StoredState): void {
    assert(!this.#boot && !this.#running, 'a node must be started only once');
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
    const before = stored.records.get(INCARNATION_KEY);
    const incarnation = (typeof before === 'number' ? before : 0) + 1;
    const { name, incarnationId, bootId } = this.#options;
    this.#outbox.incarnation = incarnation;
    this.#outbox.life = incarnationId;
    const incarnations = appendIncarnation(stored.records.get(INCARNATIONS_KEY), [
      incarnation,
      incarnationId,
    ]);
    const boot = bootRecord(stored.records.get(BOOT_KEY), bootId, incarnation);
    const lineage = new IncarnationHistory(incarnations);
    this.#boot = { stored, first, incarnation, bootSince: boot.since, lineage };
    const problem = stored.records.get(OUTDATED_KEY);
    if (typeof problem === 'string') {
      this.#exclude(outdatedError(name, problem));
      return;
    }
    // Rule 3: the new incarnation is on disk before any peer learns of it.
    const batch: readonly StoreOperation[] = [
      { op: 'put', key: INCARNATION_KEY, value: incarnation },
      { op: 'put', key: INCARNATIONS_KEY, value: incarnations },
      { op: 'put', key: BOOT_KEY, value: boot },
    ];
    this.#offlineAtMs = this.#nowMs + OFFLINE_AFTER_MS;
    this.#persist(batch, () => {
      this.#offlineAtMs = NEVER;
      this.#isStored = true;
    });
  }

  #goOffline(): OfflineBoot {
    this.#offline ??= new OfflineBoot(this.#parts());
    return this.#offline;
  }

  /** An earlier incarnation may have been killed before it had stopped what it started without a leader. */
  #exclude(error: HoldfastError): void {
    this.#isExcluded = true;
    this.#preparing = undefined;
    this.#goOffline().handle({ kind: 'excluded', nowMs: this.#nowMs, error }, this.#nowMs, this.#wallMs);
  }

  /** Begins to run if the incarnation is on disk and the stand-in has ended. Returns whether it has begun now. */
  #runIfReady(input: NodeInput): boolean {
    if (!this.#isStored || this.#isExcluded || this.#preparing) return false;
    if (this.#offline && !this.#offline.tryEnd(input)) return false;
    this.#offline = undefined;
    const snapshot = readConsensus(this.#parts().stored)?.snapshot?.data ?? '';
    if (snapshot.length <= AT_ONCE_CHARS) this.#run();
    else this.#prepare(readSnapshot(snapshot));
    return true;
  }

  /** Reads a large snapshot one slice per tick. The node starts running only after the last slice. */
  #prepare(reading: Generator<void, ReadSnapshot>): void {
    this.#preparing = () => {
      const { done, value } = reading.next();
      if (!done) return;
      this.#preparing = undefined;
      this.#run(value);
      this.#running?.settle(this.#nowMs, this.#wallMs);
    };
  }

  #parts(): Omit<RunningNodeInit, 'persist' | 'raiseIncarnation'> {
    assert(this.#boot, 'a node must be started first');
    return {
      ...this.#boot,
      options: this.#options,
      handlers: this.#handlers,
      outbox: this.#outbox,
      snapshot: undefined,
      nowMs: this.#nowMs,
      wallMs: this.#wallMs,
    };
  }

  #run(snapshot?: ReadSnapshot): void {
    this.#running = new RunningNode({
      ...this.#parts(),
      snapshot,
      persist: (batch, done) => this.#persist(batch, done),
      raiseIncarnation: (to) => {
        this.#persist([{ op: 'put', key: INCARNATION_KEY, value: to }], () => {
          const reason = 'a previous node of this name had a higher incarnation number';
          this.#outbox.last = { kind: 'exit', clean: false, reason, again: true };
        });
      },
    });
    // Release the stored state, which may be large.
    this.#boot = undefined;
    if (this.#shutdown) this.#running.handle(this.#shutdown, this.#nowMs, this.#wallMs);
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
  }

  get #wallMs(): number {
    return this.#nowMs + this.#wallOffsetMs;
  }

  /** The node that runs this host's agents, and answers their queries. */
  get #local(): RunningNode | undefined {
    return this.#running ?? this.#offline?.node;
  }
}
