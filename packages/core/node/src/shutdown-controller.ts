import { hasExited, type NodeRecord, unconfirmedNodes } from '@holdfast/cluster-state';
import { isMajority } from '@holdfast/consensus';
import type { HoldfastError } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import { majorityContactMs } from './authority/majority-contact.ts';
import type { LocalNode } from './local/local-node.ts';
import { stopOrDemoteTimeout } from './local/stop-timeout.ts';
import type { Uses } from './node-context.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'incarnation'
  | 'lifecycle'
  | 'maintenanceScope'
  | 'dirtyFlags'
  | 'availability'
  | 'nowMs'
  | 'wallMs'
>;

/** Minimum time that a node is given to leave when the whole cluster stops, in milliseconds. */
const STOP_ALL_MS = 60_000;

/** Drives the daemon to its exit: on shutdown, on shutdown timeout, or when it is fenced or excluded. */
export class ShutdownController {
  readonly #context: Context;
  readonly #member: LocalNode;
  /** Persists a higher incarnation and restarts. Needed if an earlier node of this name had a higher incarnation. */
  readonly #raiseIncarnation: (to: number) => void;
  /** Returns true while an excluded node must stay, to mark its store and notify its peers. */
  readonly #isAnnouncing: () => boolean;
  #exclusion: HoldfastError | undefined;
  #raising = false;
  #deadlineMs = NEVER;
  /** The shutdown deadline extended by the stop timeouts of the local resources. */
  #limitMs = NEVER;
  #waitsForOthers = false;

  constructor(
    context: Context,
    parts: { member: LocalNode; raiseIncarnation: (to: number) => void; isAnnouncing: () => boolean },
  ) {
    this.#context = context;
    this.#member = parts.member;
    this.#raiseIncarnation = parts.raiseIncarnation;
    this.#isAnnouncing = parts.isAnnouncing;
  }

  /**
   * Starts a shutdown. The node leaves once the leader has moved its resources away, or exits on its own after
   * `timeoutMs` plus the sum of the stop timeouts of the resources that are still active.
   */
  begin(timeoutMs: number): void {
    if (this.#exclusion || !this.#context.lifecycle.send('leave')) return;
    // A node that may be running services waits to be admitted, because only a leader can stop them in order.
    if (this.#member.admitted || this.#member.mayRunServices) this.#leaveWithin(timeoutMs);
    else this.exit(true, 'the node was not active in the cluster');
  }

  #leaveWithin(timeoutMs: number): void {
    this.#deadlineMs = this.#context.nowMs + timeoutMs;
    this.#limitMs = this.#deadlineMs + this.#member.totalStopTimeoutMs;
  }

  /** Acts on this node's record in the log: raises an incarnation that is too low, and exits if fenced or left. */
  watchOwnRecord(): void {
    const { record } = this.#member;
    const { incarnation, options } = this.#context;
    if (!record || record.peerId !== options.peerId) return;
    if (record.status === 'new' && record.incarnation >= incarnation && !this.#raising) {
      this.#raising = true;
      this.#raiseIncarnation(record.incarnation);
    } else if (record.incarnation === incarnation && record.status === 'fenced') {
      this.#reactToFencing();
    } else if (record.incarnation === incarnation && record.status === 'left') {
      this.released();
    }
  }

  /** Exits because the log records that this incarnation has left. No leader relies on its watchdog after that. */
  released(unconfirmed?: readonly string[]): void {
    if (!this.#context.outbox.last) this.#member.releaseWatchdog();
    this.exit(true, 'left the cluster', unconfirmed);
  }

  /** Takes the node offline permanently, because it was removed, replaced or barred, or its store is outdated. */
  excluded(error: HoldfastError): void {
    this.#exclusion ??= error;
    this.#context.outbox.isOffline = true;
    this.#context.dirtyFlags.dirty = true;
    this.#member.operations.refuseStarts('this node no longer belongs to the cluster');
  }

  /** Only this node can stop what it started under rule 30, so it first stops its instances as a fenced node does. */
  #exitExcluded(error: HoldfastError): void {
    const { replica, lifecycle, dirtyFlags } = this.#context;
    if (replica.isBehind) return;
    const active = this.#member.operations.slots.possiblyActive();
    if (active.some((id) => replica.facts.prefersAvailability(id)) && lifecycle.state !== 'fenced') {
      if (lifecycle.send('fenced')) dirtyFlags.dirty = true;
      return;
    }
    const reset = replica.facts.value('fence-reaction') === 'panic';
    const hasStopped = lifecycle.state !== 'fenced' || this.#member.mayExitAfterFencing(reset);
    if (hasStopped && !this.#isAnnouncing()) this.exit(false, error.message);
  }

  /**
   * Acts on a peer's notice of this node's fencing. The node goes offline, because the messages that have queued up
   * during a pause would take the CPU time that its stops need.
   */
  toldOfFencing(): void {
    this.#context.outbox.isOffline = true;
    this.#reactToFencing();
  }

  /** Applies `fence-reaction`: `stop` stops the services and then the daemon, `panic` resets the host. */
  #reactToFencing(): void {
    const { outbox, replica, lifecycle } = this.#context;
    if (lifecycle.state !== 'fenced' && lifecycle.send('fenced'))
      outbox.log('error', 'fenced-alive', 'this node was fenced but is still running', {});
    const reset = replica.facts.value('fence-reaction') === 'panic';
    if (this.#member.mayExitAfterFencing(reset)) this.exit(false, 'this incarnation of the node was fenced');
  }

  advance(): void {
    if (this.#exclusion) {
      this.#exitExcluded(this.#exclusion);
      return;
    }
    const { replica, nowMs, lifecycle, timers } = this.#context;
    const isStopAllPending = replica.state.stopAll && !lifecycle.isShuttingDown && this.#member.admitted;
    if (isStopAllPending && lifecycle.send('stopAll')) {
      this.#leaveWithin(STOP_ALL_MS);
      this.#context.dirtyFlags.dirty = true;
    }
    if (lifecycle.state === 'fenced') this.#reactToFencing();
    if (this.#hasClusterStopped()) this.exit(true, 'the cluster has stopped');
    if (this.#hasStoppedAlone()) this.exit(true, 'the node has stopped its resources without a leader');
    if (!timers.hasPassed('shutdown', this.#deadlineMs)) return;
    if (replica.state.stopAll && replica.consensus.leader !== undefined && !this.#waitsForOthers) {
      // Wait for the other nodes: their stops need this node's vote, and a node that exited first would be fenced.
      this.#waitsForOthers = true;
      this.#limitMs = Math.max(this.#limitMs, nowMs + this.#clusterStopTimeoutsMs());
    }
    if (nowMs < this.#limitMs && (this.#waitsForOthers || this.#member.totalStopTimeoutMs > 0)) {
      this.#deadlineMs = timers.set('shutdown', Math.min(this.#limitMs, nowMs + 1000));
      return;
    }
    if (lifecycle.isShuttingDown && this.#member.totalStopTimeoutMs === 0) this.#member.releaseIdleWatchdog();
    this.exit(false, 'timed out waiting to leave the cluster cleanly');
  }

  /** Returns the sum of the stop timeouts of the resources that may be active on any node, in milliseconds. */
  #clusterStopTimeoutsMs(): number {
    const { facts, state } = this.#context.replica;
    let sumMs = 0;
    for (const [id, { exclusive }] of facts.primitives)
      if (!exclusive || state.owners.has(id)) sumMs += stopOrDemoteTimeout(this.#context, id, 'stop').ms;
    return sumMs;
  }

  /**
   * Returns true if the whole cluster is stopping, nothing is active here, and the remaining voters are not a majority.
   * Having no leader is not enough, because the next leader would find this node missing and fence it.
   */
  #hasClusterStopped(): boolean {
    const { replica, lifecycle, membership } = this.#context;
    const { consensus, state } = replica;
    if (!lifecycle.isShuttingDown || !state.stopAll || consensus.leader !== undefined) return false;
    // A clean exit would promise the operator that the host stays up.
    if (this.#member.isResetting) return false;
    const remains = (name: string) => name === consensus.self || membership.stateOf(name) !== 'left';
    return (
      this.#member.totalStopTimeoutMs === 0 &&
      this.#member.operations.slots.inherited().length === 0 &&
      !isMajority(consensus.members.members.voters, remains)
    );
  }

  /** Returns true if there is no leader to wait for, and nothing that one would have to stop or record (rule 30). */
  #hasStoppedAlone(): boolean {
    const { replica, lifecycle, availability, nowMs, timing } = this.#context;
    return (
      lifecycle.state === 'leaving' &&
      availability.isLocal &&
      nowMs >= majorityContactMs(this.#context) + timing.detectionMs &&
      replica.facts.guarantees.exclusive.length === 0 &&
      this.#member.operations.slots.possiblyActive().length === 0
    );
  }

  /** Returns the nodes that may run resources. One that exits cleanly without being released has stopped its own. */
  #unconfirmed(): string[] {
    const { replica, options, maintenanceScope } = this.#context;
    const hasStopped = (record: NodeRecord) =>
      record.name === options.name
        ? record.status !== 'left'
        : record.status === 'admitted' && hasExited(this.#context, record);
    return unconfirmedNodes(replica, maintenanceScope)
      .filter((each) => !hasStopped(each))
      .map(({ name }) => name);
  }

  /** @param reported the nodes that may run resources according to the leader, whose log may be ahead */
  exit(clean: boolean, reason: string, reported?: readonly string[]): void {
    const { membership, nowMs, outbox, lifecycle, replica } = this.#context;
    if (outbox.last) return;
    if (clean && replica.state.stopAll && this.#member.record?.incarnation === this.#context.incarnation) {
      const unconfirmed = reported ?? this.#unconfirmed();
      const doubt =
        unconfirmed.length > 0 ? `, but resources may still be running on ${unconfirmed.join(', ')}` : '';
      outbox.log(doubt ? 'error' : 'info', 'cluster-stopped', `the cluster has stopped${doubt}`, {
        unconfirmed,
      });
    }
    lifecycle.send('ended');
    if (clean) {
      const node = this.#context.options.name;
      outbox.log('info', 'node-stopped', `${node} has stopped`, { node });
      membership.leave(nowMs);
      this.#member.releaseIdleWatchdog();
      this.#member.left();
    }
    outbox.last = { kind: 'exit', clean, reason, ...(this.#exclusion && { error: this.#exclusion }) };
  }
}
