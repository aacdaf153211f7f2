import { type ReportRegistry, storesNothing } from '@holdfast/cluster-state';
import { type GraphAction, STARTING } from '@holdfast/model';
import type { TransitionSchedule } from '@holdfast/planning';
import type { OwnershipRecord, ReplicatedCommand } from '@holdfast/protocol/log';
import { executingNode, type GraphWalker } from '@holdfast/transition';
import type { Uses } from '../../node-context.ts';
import type { ActiveTransitions } from '../transitions/active-transitions.ts';
import { CommandSender } from './command-sender.ts';
import { instanceOf, type OwnershipTracker } from './ownership-tracker.ts';
import type { ProbeTracker } from './probe-tracker.ts';

type Context = Uses<
  'options' | 'timing' | 'timers' | 'outbox' | 'replica' | 'membership' | 'stalledReports' | 'nowMs'
>;

/** The leader components that the dispatcher uses. */
export interface DispatchParts {
  readonly reports: ReportRegistry;
  readonly current: ActiveTransitions;
  readonly schedule: TransitionSchedule;
  readonly ownership: OwnershipTracker;
  readonly survey: ProbeTracker;
}

interface Dispatched {
  readonly action: GraphAction;
  readonly node: string;
  readonly incarnation: number;
  readonly ownershipRecord: OwnershipRecord | undefined;
  /** Whether the releases of all other owners have been proposed but are not committed yet. */
  readonly followsRelease?: true;
}

const STOPPING: ReadonlySet<string> = new Set(['stop', 'demote']);

/** Operations that delete a resource's history on a node. */
const DELETES_HISTORY: ReadonlySet<string> = new Set(['delete', 'lrm_delete']);

/** Sends a transition's actions to the nodes. A start waits for probes, the start gate and a committed grant. */
export class ActionDispatcher {
  readonly commands: CommandSender;
  readonly #transition: number;
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  readonly #ownership: OwnershipTracker;
  readonly #survey: ProbeTracker;
  readonly #current: ActiveTransitions;
  readonly #schedule: TransitionSchedule;
  /** `migrate_to` actions that wait for their target to acknowledge the grant. */
  #unannounced: Dispatched[] = [];
  /** Actions that found the same migration step already in progress. */
  readonly #overtaken = new Set<number>();
  /** Whether the log is known to accept entries. */
  #logCheck: 'due' | 'pending' | 'passed' = 'due';

  constructor(context: Context, transition: number, parts: DispatchParts) {
    this.#transition = transition;
    this.#context = context;
    this.#reports = parts.reports;
    this.#ownership = parts.ownership;
    this.#survey = parts.survey;
    this.#current = parts.current;
    this.#schedule = parts.schedule;
    this.commands = new CommandSender(context);
  }

  /** Dispatches actions that the walker has marked as in flight. Those that must wait are put back. */
  dispatch(walker: GraphWalker, actions: readonly GraphAction[]): void {
    const unannounced = this.#unannounced;
    this.#unannounced = [];
    for (const each of unannounced) this.#resume(walker, each);
    const ready: Dispatched[] = [];
    const deferred: number[] = [];
    for (const action of actions) {
      if (
        DELETES_HISTORY.has(action.operation) &&
        this.#ownership.needsHistory(action, executingNode(action))
      ) {
        // The history is still needed. Skip the deletion; the next transition will schedule it again.
        walker.complete(action.id, true);
        continue;
      }
      if (this.#isInProgress(action)) {
        this.#overtaken.add(action.id);
        deferred.push(action.id);
        continue;
      }
      if (this.#overtaken.has(action.id)) {
        this.#fail(walker, action, 'already executed by an earlier transition');
        continue;
      }
      const prepared = this.#prepare(walker, action);
      if (prepared === 'wait') deferred.push(action.id);
      else if (prepared === 'impossible') this.#fail(walker, action, 'the node is unavailable');
      else ready.push(prepared);
    }
    for (const id of deferred) walker.requeue(id);
    this.#survey.review(walker);
    this.#grantAndSend(walker, ready);
  }

  /** Returns true if this migration step, ordered by an earlier leader, is still running. A second run would fail. */
  #isInProgress(action: GraphAction): boolean {
    const { operation, resource } = action;
    if (!operation.startsWith('migrate_') || !resource) return false;
    return (
      this.#reports.get(executingNode(action))?.inFlight.includes(`${resource.id}_${operation}_0`) === true
    );
  }

  #fail(walker: GraphWalker, action: GraphAction, reason: string): void {
    walker.complete(action.id, false);
    this.#schedule.invalidate(`${action.operationKey}: ${reason}`, 'operation');
  }

  #prepare(walker: GraphWalker, action: GraphAction): Dispatched | 'wait' | 'impossible' {
    const node = executingNode(action);
    const record = this.#context.replica.state.members.get(node);
    if (record?.status !== 'admitted' || !this.#reports.current(node, record.incarnation))
      return 'impossible';
    const { incarnation } = record;
    // A source that cannot write never learns of the target's grant, and refuses. Each such grant would cost a probe.
    if (action.operation === 'migrate_to' && storesNothing(this.#context, node)) return 'impossible';
    if (STOPPING.has(action.operation) && !this.#mayStop()) return 'wait';
    if (!STARTING.has(action.operation)) return { action, node, incarnation, ownershipRecord: undefined };
    // Rule 6: nothing starts on a node until all probes of its current incarnation are recorded. An aborted transition
    // starts no more probes, so an action that survives the abort would wait for ever.
    if (!record.probed && walker.hasOpenProbe(node))
      return walker.phase === 'draining' ? 'impossible' : 'wait';
    const ownershipRecord = this.#ownership.ownershipRecordFor(action, node);
    if (ownershipRecord) {
      // The instance has just stopped elsewhere and its release is in flight. A grant that follows the release in the
      // log is committed in the same round. The start gate is checked after that commit.
      const rivals = this.#ownership.rivals(action, ownershipRecord);
      if (rivals.some((each) => this.#ownership.isReleasing(each))) {
        const areEnding = rivals.every((each) => this.#ownership.isEnding(each));
        if (!areEnding || this.#ownership.isGranted(ownershipRecord)) return 'wait';
        return { action, node, incarnation, ownershipRecord, followsRelease: true };
      }
    }
    return { action, node, incarnation, ownershipRecord };
  }

  /**
   * Returns whether what is stopped now could be granted a start again. Disks that have become read-only show only at
   * the next write, so an empty entry is committed first unless one has just been.
   */
  #mayStop(): boolean {
    const { replica, nowMs, timing } = this.#context;
    if (this.#logCheck !== 'due') return this.#logCheck === 'passed';
    this.#logCheck = nowMs - replica.appliedAtMs > timing.detectionMs ? 'pending' : 'passed';
    if (this.#logCheck === 'passed') return true;
    replica.propose([], (outcomes) => {
      this.#logCheck = 'passed';
      if (outcomes === null) this.#schedule.invalidate('the log does not accept entries');
    });
    return false;
  }

  #grantAndSend(walker: GraphWalker, all: readonly Dispatched[]): void {
    const { state } = this.#context.replica;
    const committing: Dispatched[] = [];
    for (const each of all) {
      const { ownershipRecord } = each;
      if (ownershipRecord) this.#ownership.noteDispatch(ownershipRecord, this.#transition);
      const unprobed = STARTING.has(each.action.operation) && !state.members.get(each.node)?.probed;
      if (unprobed || (ownershipRecord && !this.#ownership.isGranted(ownershipRecord))) committing.push(each);
      else this.#sendAnnounced(walker, each);
    }
    if (committing.length === 0) return;
    const commands: ReplicatedCommand[] = [];
    const unprobed = new Map<string, number>();
    for (const { node, incarnation } of committing) {
      if (!state.members.get(node)?.probed) unprobed.set(node, incarnation);
    }
    for (const [node, incarnation] of unprobed) commands.push({ kind: 'probed', node, incarnation });
    // Skip the grant for an instance that another node may still own, so that the log never shows two owners
    // needlessly.
    const free = committing.filter((each) => each.followsRelease || this.#passesGate(walker, each));
    const ownershipRecords = free
      .map(({ ownershipRecord }) => ownershipRecord)
      .filter((ownershipRecord) => ownershipRecord !== undefined);
    if (ownershipRecords.length > 0) commands.push({ kind: 'grant', holdings: ownershipRecords });
    if (commands.length === 0) return;
    this.#context.replica.propose(commands, (outcomes) => {
      if (this.#current.find(this.#transition) === undefined) return;
      for (const each of free) {
        if (outcomes === null) this.#fail(walker, each.action, 'the ownership record was not committed');
        else this.#resume(walker, each);
      }
    });
  }

  /** Sends an action that was waiting, unless it has timed out or its transition was aborted. */
  #resume(walker: GraphWalker, each: Dispatched): void {
    const { id } = each.action;
    if (walker.stateOf(id) !== 'inFlight') return;
    // Put the action back: the abort may concern one of its dependencies (S7). The next transition reuses the grant.
    if (walker.phase === 'draining') walker.requeue(id);
    else this.#sendAnnounced(walker, each);
  }

  /** Sends an action at once, except that `migrate_to` waits until its target has applied the grant. */
  #sendAnnounced(walker: GraphWalker, each: Dispatched): void {
    const { action, ownershipRecord } = each;
    const waits = action.operation === 'migrate_to' && ownershipRecord?.arriving;
    const announced = waits ? this.#ownership.arrivals.isAnnounced(ownershipRecord) : true;
    if (announced === undefined) this.#fail(walker, action, 'the migration target is no longer available');
    else if (announced) this.#send(walker, each);
    else this.#unannounced.push(each);
  }

  #send(walker: GraphWalker, each: Dispatched): void {
    if (!this.#passesGate(walker, each)) return;
    const { action, node, incarnation } = each;
    const record = this.#context.replica.state.members.get(node);
    if (record?.status !== 'admitted' || record.incarnation !== incarnation) {
      this.#fail(walker, action, 'the node is no longer available');
      return;
    }
    this.#current.notifications.sent(action);
    this.commands.send(node, incarnation, this.#transition, this.#ownership.previous.addTo(action));
  }

  /**
   * The start gate: refuses a start while the log shows another owner, whatever the policy engine decided. The first
   * refusal sends barriers to the possible owners. Those void the transition's commands to them, so the transition is
   * aborted. If the conflict persists, every second transition continues without that start, so that unrelated actions
   * are not blocked.
   */
  #passesGate(walker: GraphWalker, { action, ownershipRecord }: Dispatched): boolean {
    if (!ownershipRecord || walker.stateOf(action.id) !== 'inFlight') return !ownershipRecord;
    const rivals = this.#ownership.rivals(action, ownershipRecord);
    if (rivals.length === 0) return true;
    const names = rivals.map(({ node }) => node).join(', ');
    const reason = `it may still be active on ${names}`;
    const { instance: resource, node } = ownershipRecord;
    const subject = action.resource ? instanceOf(action.resource) : resource;
    const isRepeatedRefusal =
      this.#current.refused.get(subject) === reason && this.#current.barred.delete(subject);
    this.#current.refused.set(subject, reason);
    const text = `${action.operationKey} on ${node}: ${reason}`;
    this.#context.outbox.log('error', 'start-refused', text, { resource, node, rivals });
    if (isRepeatedRefusal) {
      walker.complete(action.id, false);
      return false;
    }
    this.#current.barred.add(subject);
    for (const rival of rivals) this.#current.barrier(rival.node);
    this.#fail(walker, action, reason);
    return false;
  }
}
