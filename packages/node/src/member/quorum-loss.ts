import type { AuthorityLease } from '../authority/authority-lease.ts';
import { majorityContactMs } from '../authority/majority-contact.ts';
import type { NodeContext } from '../node-context.ts';
import type { ConfigurationFacts } from '../replicated/configuration-facts.ts';
import { endingTimeMs } from './ending-time.ts';
import type { OperationDesk } from './operation-desk.ts';

type Policy = 'stop' | 'demote' | 'leave' | 'fence';

/** Terms on which others may start elsewhere what runs here. */
export interface LossTerms {
  /** Once this member's lease has ended. */
  readonly withoutProof: () => boolean;
  /** The same, or in some other way that does not end what runs here. */
  readonly needsStop: () => boolean;
}

/** Rule 15: what a member does on its own when it has lost the right to run things. */
export class QuorumLoss {
  readonly #context: NodeContext;
  readonly #desk: OperationDesk;
  readonly #lease: AuthorityLease;
  readonly #terms: LossTerms;
  /** Time until which a new life may wait for its first lease: what it finds running has lost nothing yet. */
  readonly #firstLeaseMs: number;
  #lapsed = false;
  /** Operations that were tried in this loss, such as `stop web`. */
  readonly #tried = new Set<string>();
  /** A stop failed: the watchdog must not be petted any more. */
  selfFence = false;
  /** Nothing that must not run twice is left, or nothing more can be done about it. */
  hasEnded = false;

  constructor(context: NodeContext, desk: OperationDesk, lease: AuthorityLease, terms: LossTerms) {
    this.#context = context;
    this.#desk = desk;
    this.#lease = lease;
    this.#terms = terms;
    this.#firstLeaseMs = context.nowMs + context.timing.leaseMs;
  }

  /** Ends queued starts at once; after the delay stops (or demotes) what must not run twice, newest first. */
  advance(): void {
    const { nowMs, wallMs, outbox, replica, autonomy } = this.#context;
    const { mustStopAll } = autonomy;
    if (this.#lease.holds(nowMs) && !mustStopAll) {
      this.#lapsed = false;
      this.selfFence = false;
      if (this.#tried.size > 0) this.#tried.clear();
      return;
    }
    if (!this.#lapsed) {
      this.#lapsed = true;
      this.#desk.refuseStarts('this member has lost its authority');
    }
    const policy = mustStopAll ? 'stop' : this.#policy();
    if ((nowMs < this.#stopAtMs() && !mustStopAll) || policy === 'leave') return;
    if (policy === 'fence' && autonomy.maySelfFence) this.selfFence = true;
    // Where others recover without proof, this stop takes the place of fencing, which spares no unmanaged resource.
    const sparesUnmanaged = !this.#terms.withoutProof();
    const active = this.#desk.slots
      .activeResources()
      .filter((id) => mustNotRunTwice(replica.facts, this.#desk, id))
      .filter((id) => !sparesUnmanaged || autonomy.mayStop(id));
    this.#desk.makeWayForStops(active);
    if (active.some((id) => this.#desk.slots.isBusy(id))) return;
    for (const id of active) {
      const operation = this.#nextStep(id, policy);
      if (!operation) continue;
      this.#tried.add(`${operation} ${id}`);
      const text = `${operation} of ${id}: this member has lost quorum`;
      outbox.log('warn', `quorum-loss-${operation}`, text, { resource: id });
      this.#desk.runLocally(id, operation, endingTimeMs(this.#context, id, operation), wallMs);
      return;
    }
    this.hasEnded = true;
    if (active.length > 0) this.selfFence = true;
  }

  /** With `demote` a promoted copy is demoted and goes on; it is stopped only if that did not help. */
  #nextStep(id: string, policy: Policy): 'demote' | 'stop' | undefined {
    const demotes = policy === 'demote' && !this.#context.replica.facts.isExclusive(id);
    if (demotes && !this.#tried.has(`demote ${id}`)) return 'demote';
    return this.#tried.has(`stop ${id}`) ? undefined : 'stop';
  }

  nextDeadlineMs(): number {
    if (this.#lapsed && this.#context.nowMs >= this.#stopAtMs()) return Number.POSITIVE_INFINITY;
    return this.#lapsed ? this.#stopAtMs() : this.#lease.untilMs;
  }

  /**
   * Time at which resources are stopped. Where others need a proof the stop is a courtesy: it waits for a blip to pass,
   * and while a majority is in contact, which then elects a leader. In `unsafe` clusters it must not wait.
   */
  #stopAtMs(): number {
    const { replica, timing } = this.#context;
    const unsafe = replica.facts.value('unsafe-recovery');
    const delayMs = replica.facts.value('no-quorum-delay') ?? (unsafe ? 0 : timing.detectionMs);
    const heardMs = unsafe ? Number.NEGATIVE_INFINITY : majorityContactMs(this.#context) + timing.leaseMs;
    return Math.max(this.#lease.untilMs, this.#firstLeaseMs, heardMs) + delayMs;
  }

  #policy(): Policy {
    switch (this.#context.replica.facts.option('no-quorum-policy')) {
      case undefined:
      case 'ignore':
        return this.#terms.needsStop() ? 'stop' : 'leave';
      case 'freeze':
        return this.#terms.withoutProof() ? 'stop' : 'leave';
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

/** Exclusive here and now: a primitive, a unique instance, or the promoted copy of a clone. */
export function mustNotRunTwice(facts: ConfigurationFacts, desk: OperationDesk, id: string): boolean {
  return facts.isExclusive(id) || (facts.promotedRole(id) !== undefined && desk.slots.mayBePromoted(id));
}
