import { resourceIdOf, ticketExpiryMs, ticketLapse } from '@holdfast/model';
import type { OperationExecutor } from '@holdfast/operations';
import { NEVER } from '@holdfast/ports';
import type { LocalNode } from '../local/local-node.ts';
import { stopOrDemoteTimeout } from '../local/stop-timeout.ts';
import type { Uses } from '../node-context.ts';
import { ticketTimeMs, withdrawnTicketUses } from './lost-tickets.ts';
import { resourcesUnorderedWith } from './unordered-resources.ts';

type Context = Uses<'options' | 'timers' | 'outbox' | 'replica' | 'autonomy' | 'clock' | 'nowMs' | 'wallMs'>;

/** How long the leader may leave this node without a stop or demotion before the node acts by itself. */
const LEADER_GRACE_MS = 5000;
const POLL_MS = 500;

/**
 * Stops the local instances of an expired or lapsed ticket if the leader does not (rule 27). Its transition may be
 * waiting for a fencing, a report or a blocked resource, but the other site waits for none of them.
 */
export class ExpiryEnforcer {
  readonly #context: Context;
  readonly #operations: OperationExecutor;
  readonly #lease: LocalNode['lease'];
  /** The operations that this node has run by itself, such as `stop web`. Each is tried once. */
  readonly #tried = new Set<string>();
  #actAtMs = NEVER;

  constructor(context: Context, { operations, lease }: Pick<LocalNode, 'operations' | 'lease'>) {
    this.#lease = lease;
    this.#context = context;
    this.#operations = operations;
  }

  advance(): void {
    const { replica, outbox, nowMs, wallMs, timers } = this.#context;
    const timeMs = ticketTimeMs(this.#context);
    const { slots } = this.#operations;
    const expiries = new Map<string, number>();
    for (const ticket of replica.state.siteTickets.list) {
      const expiryMs = ticketLapse(ticket) ? timeMs : ticketExpiryMs(ticket);
      if (expiryMs !== undefined) expiries.set(ticket.id, expiryMs);
    }
    const uses =
      expiries.size > 0
        ? withdrawnTicketUses(this.#context, slots, { hasLease: this.#lease.holds(nowMs) })
        : [];
    if (uses.length > 0) timers.after('ticket expiry', POLL_MS);
    const overdue = uses.filter(({ id }) => (expiries.get(id) ?? NEVER) <= timeMs);
    if (overdue.length === 0) {
      this.#actAtMs = NEVER;
      this.#tried.clear();
      return;
    }
    const isStopping = this.#isStopping(overdue.map(({ instance }) => resourceIdOf(instance)));
    if (this.#actAtMs === NEVER || (isStopping && this.#tried.size === 0))
      this.#actAtMs = nowMs + LEADER_GRACE_MS;
    const next = overdue.find(({ instance }) => !this.#tried.has(`stop ${instance}`));
    if (!next || isStopping || nowMs < this.#actAtMs || slots.hasOneTimeJob(next.instance)) return;
    const { instance: resource, id: ticket, promotedOnly } = next;
    const operation = promotedOnly && !this.#tried.has(`demote ${resource}`) ? 'demote' : 'stop';
    this.#tried.add(`${operation} ${resource}`);
    const text = `${operation === 'stop' ? 'stopping' : 'demoting'} ${resource}: ticket ${ticket} has expired`;
    outbox.log('warn', 'ticket-enforced', text, { resource, ticket });
    this.#operations.runLocally(
      resource,
      operation,
      stopOrDemoteTimeout(this.#context, resource, operation),
      wallMs,
    );
  }

  /** Returns whether this node runs a stop or demotion that may have to precede those of the given resources. */
  #isStopping(resources: readonly string[]): boolean {
    const stopping = [...this.#operations.slots.all()].filter(({ running }) =>
      /^(stop|demote)$/.test(running?.job.operation ?? ''),
    );
    if (stopping.length === 0) return false;
    const { configuration } = this.#context.replica.state.configuration;
    const unordered = resourcesUnorderedWith(configuration, resources);
    return stopping.some(({ id }) => !unordered.has(resourceIdOf(id)));
  }
}
