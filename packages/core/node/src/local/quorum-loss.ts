import { isLimited, type QuorumLossAction } from '@holdfast/cluster-state';
import type { OperationExecutor } from '@holdfast/operations';
import type { AuthorityLease } from '../authority/authority-lease.ts';
import { majorityContactMs } from '../authority/majority-contact.ts';
import type { Uses } from '../node-context.ts';
import { overdueTicket, ticketTimeMs, withdrawnTicketUses } from '../tickets/lost-tickets.ts';
import { WAITS } from '../waits.ts';
import { stopOrDemoteTimeout } from './stop-timeout.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'waits'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'maintenanceScope'
  | 'autonomy'
  | 'clock'
  | 'nowMs'
  | 'wallMs'
>;

type Policy = 'stop' | 'demote' | 'leave' | 'fence';

/** The wall clock can be stepped, so a node without quorum checks the expiry of tickets at this interval. */
const TICKET_POLL_MS = 500;

/** The conditions under which other nodes may take over this node's resources. */
export interface TakeoverChecks {
  /** Returns true if other nodes recover without fencing as soon as this node's lease has expired. */
  readonly withoutConfirmation: () => boolean;
  /** Returns true if other nodes count everything here as stopped once the watchdog timeout has passed. */
  readonly byWatchdog: () => boolean;
  /** Returns true if other nodes may recover in another way that does not itself stop the resources here. */
  readonly needsStop: () => boolean;
}

/** Applies `no-quorum-policy` on this node's own initiative when it has lost its authority (rule 15). */
export class QuorumLoss {
  readonly #context: Context;
  readonly #operations: OperationExecutor;
  readonly #lease: AuthorityLease;
  readonly #takeover: TakeoverChecks;
  /** Until when a new incarnation may wait for its first lease before running resources count as without quorum. */
  readonly #firstLeaseMs: number;
  #lapsed = false;
  /** Operations already attempted during this loss of quorum, such as `stop web`. */
  readonly #tried = new Set<string>();
  /** Whether the watchdog must no longer be fed, for example because a stop has failed. */
  selfFence = false;
  action: QuorumLossAction;
  /** Whether this node has no lease, and the others can take over only after it has been powered off or reset. */
  keepsInstances = false;
  /** Whether this node was fenced, and has stopped its instances or can do nothing more to stop them. */
  hasFinished = false;

  constructor(
    context: Context,
    operations: OperationExecutor,
    lease: AuthorityLease,
    takeover: TakeoverChecks,
  ) {
    this.#context = context;
    this.#operations = operations;
    this.#lease = lease;
    this.#takeover = takeover;
    this.#firstLeaseMs = context.nowMs + context.timing.leaseMs;
  }

  /** Refuses queued starts at once. After the delay, stops or demotes the instances, newest first. */
  advance(): void {
    const { nowMs, wallMs, outbox, replica, autonomy, timers, waits, options } = this.#context;
    const { mustStopAll } = autonomy;
    if (this.#lease.holds(nowMs) && !mustStopAll) {
      this.#lapsed = false;
      this.selfFence = false;
      this.action = undefined;
      this.keepsInstances = false;
      if (this.#tried.size > 0) this.#tried.clear();
      return;
    }
    if (!this.#lapsed) {
      this.#lapsed = true;
      this.#operations.refuseStarts('the lease of this node has expired');
    }
    const { slots } = this.#operations;
    const hasLostTicket =
      overdueTicket(replica.state, ticketTimeMs(this.#context)) !== undefined ||
      withdrawnTicketUses(this.#context, slots, { hasLease: false }).length > 0;
    const policy = mustStopAll ? 'stop' : this.#policy(hasLostTicket);
    this.action = this.#resourceAction(policy);
    this.keepsInstances = policy === 'leave' && !this.#takeover.byWatchdog() && !this.#takeover.needsStop();
    if (replica.state.siteTickets.list.length > 0) timers.after('ticket expiry', TICKET_POLL_MS);
    const stopAtMs = mustStopAll ? nowMs : this.#stopAtMs();
    const isWaiting = !timers.hasPassed('stop without quorum', stopAtMs);
    const mustStop = (id: string) => replica.facts.isExclusive(id) && !replica.facts.prefersAvailability(id);
    if (isWaiting && this.action !== 'keep' && slots.possiblyActive().some(mustStop))
      waits.lasts(WAITS.quorum, options.name, stopAtMs);
    if (isWaiting || policy === 'leave') return;
    if (policy === 'fence' && autonomy.maySelfFence) this.selfFence = true;
    // If other nodes recover without fencing, this stop replaces fencing, so it includes unmanaged resources too.
    const sparesUnmanaged = !this.#takeover.withoutConfirmation();
    const stopsAll = hasLostTicket || this.#takeover.byWatchdog();
    const active = slots
      .possiblyActive()
      .filter((id) =>
        replica.facts.prefersAvailability(id) ? mustStopAll : stopsAll || this.#isLimited(id, policy),
      )
      .filter((id) => autonomy.mayStop(id) || (!sparesUnmanaged && slots.known(id) !== undefined));
    this.#operations.cancelBeforeStops(active);
    // Monitors keep starting, so a moment without any may never come. A stop queues behind its own.
    if (active.some((id) => slots.hasOneTimeJob(id))) return;
    for (const id of active) {
      const operation = this.#nextStep(id, policy);
      if (!operation) continue;
      this.#tried.add(`${operation} ${id}`);
      const text = `${operation === 'stop' ? 'stopping' : 'demoting'} ${id}: this node has lost quorum`;
      outbox.log('warn', `quorum-loss-${operation}`, text, { resource: id });
      this.#operations.runLocally(id, operation, stopOrDemoteTimeout(this.#context, id, operation), wallMs);
      return;
    }
    this.hasFinished = mustStopAll;
    if (active.length > 0) this.selfFence = true;
  }

  /** Returns true if the instance is promoted, or if another node would start one in its place. */
  #isLimited(id: string, policy: Policy): boolean {
    const { state, facts } = this.#context.replica;
    if (facts.isExclusive(id) || this.#mayBePromoted(id)) return true;
    const staysUnpromoted =
      policy === 'demote' && facts.promotedRole(id) !== undefined && !this.#takeover.needsStop();
    return !staysUnpromoted && isLimited(state, facts, id);
  }

  #mayBePromoted(id: string): boolean {
    return (
      this.#context.replica.facts.promotedRole(id) !== undefined && this.#operations.slots.mayBePromoted(id)
    );
  }

  /** Summarises the effect of a policy for the status. */
  #resourceAction(policy: Policy): 'keep' | 'stop' | 'demote' {
    const { autonomy, maintenanceScope, options } = this.#context;
    const isSpared =
      !autonomy.mustStopAll &&
      maintenanceScope.coversNode(options.name) &&
      !this.#takeover.withoutConfirmation();
    if (policy === 'leave' || isSpared) return 'keep';
    return policy === 'demote' && !this.#takeover.byWatchdog() ? 'demote' : 'stop';
  }

  /** Returns the next operation to try. Under `demote`, a promoted instance is demoted first. */
  #nextStep(id: string, policy: Policy): 'demote' | 'stop' | undefined {
    const demotes = policy === 'demote' && this.#mayBePromoted(id);
    if (demotes && !this.#tried.has(`demote ${id}`)) return 'demote';
    return this.#tried.has(`stop ${id}`) ? undefined : 'stop';
  }

  /**
   * Returns when resources are stopped. If other nodes need fencing to recover, the stop is not needed for safety. It
   * then waits out brief outages, and any time in which a majority is in contact and can elect a leader. With
   * `unsafe-recovery` the stop must not wait. After a ticket has expired there is no delay either, because the other
   * site does not fence; during an election, `ExpiryEnforcer` stops only what needs the ticket.
   */
  #stopAtMs(): number {
    const { replica, timing } = this.#context;
    const unsafe = replica.facts.value('unsafe-recovery');
    const usualMs = unsafe ? 0 : timing.holdMs;
    const delayMs = replica.facts.value('no-quorum-delay') ?? usualMs;
    const contactUntilMs = unsafe
      ? Number.NEGATIVE_INFINITY
      : majorityContactMs(this.#context) + timing.leaseMs;
    if (overdueTicket(replica.state, ticketTimeMs(this.#context)) !== undefined)
      return Math.max(this.#lease.untilMs, this.#firstLeaseMs, contactUntilMs);
    // A restarted daemon needs time to connect before it may give up the services of its predecessor.
    const connectMs = Number.isFinite(this.#lease.untilMs) ? 0 : timing.linksReturnMs;
    return Math.max(this.#lease.untilMs, this.#firstLeaseMs + connectMs, contactUntilMs) + delayMs;
  }

  #policy(hasLostTicket: boolean): Policy {
    switch (this.#context.replica.facts.value('no-quorum-policy')) {
      case undefined:
      case 'ignore':
        return hasLostTicket || this.#takeover.byWatchdog() || this.#takeover.needsStop() ? 'stop' : 'leave';
      case 'freeze':
        return hasLostTicket || this.#takeover.withoutConfirmation() ? 'stop' : 'leave';
      case 'demote':
        return 'demote';
      case 'fence':
      case 'suicide':
        return 'fence';
      default:
        return 'stop';
    }
  }
}
