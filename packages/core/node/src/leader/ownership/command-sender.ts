import { storesNothing } from '@holdfast/cluster-state';
import type { GraphAction } from '@holdfast/model';
import type { Command } from '@holdfast/protocol';
import type { Uses } from '../../node-context.ts';

type Context = Uses<
  'options' | 'timing' | 'timers' | 'outbox' | 'replica' | 'membership' | 'stalledReports' | 'nowMs'
>;

interface Outstanding {
  readonly to: string;
  readonly command: Command;
  received: boolean;
  repeatAtMs: number;
}

/** Interval at which an acknowledged command is resent until it has finished, in milliseconds. */
const RESEND_AFTER_ACK_MS = 1000;

/**
 * Sends the commands of one transition and resends each until it has finished. A node ignores a duplicate of a running
 * command, repeats the result of a finished one, and starts or refuses one that it never received.
 */
export class CommandSender {
  readonly #context: Context;
  readonly #outstanding = new Map<number, Outstanding>();

  constructor(context: Context) {
    this.#context = context;
  }

  send(to: string, incarnation: number, transition: number, action: GraphAction): void {
    const { replica, outbox, timers, timing } = this.#context;
    const { term } = replica.consensus;
    const command: Command = {
      kind: 'command',
      token: { term, transition, configIndex: replica.state.configIndex, incarnation },
      // A node with a stalled disk would wait in vain. It still starts only what its own log assigns to it.
      afterIndex: storesNothing(this.#context, to) ? 0 : replica.appliedIndex,
      action,
    };
    this.#outstanding.set(action.id, {
      to,
      command,
      received: false,
      repeatAtMs: timers.after('command', timing.repeatMs),
    });
    outbox.send(to, command);
  }

  received(from: string, transition: number, actions: readonly number[]): void {
    for (const id of actions) {
      const entry = this.#outstanding.get(id);
      if (!entry || entry.to !== from || entry.command.token.transition !== transition || entry.received)
        continue;
      entry.received = true;
      entry.repeatAtMs = this.#context.nowMs + RESEND_AFTER_ACK_MS;
    }
  }

  settle(action: number): void {
    this.#outstanding.delete(action);
  }

  /** Returns the ids of the unfinished actions that were sent to a node. */
  openOn(member: string): number[] {
    return [...this.#outstanding].filter(([, { to }]) => to === member).map(([id]) => id);
  }

  advance(): void {
    if (this.#outstanding.size === 0) return;
    const { timers, timing, outbox } = this.#context;
    for (const entry of this.#outstanding.values()) {
      if (!timers.hasPassed('command', entry.repeatAtMs)) continue;
      entry.repeatAtMs = timers.after('command', entry.received ? RESEND_AFTER_ACK_MS : timing.repeatMs);
      outbox.send(entry.to, entry.command);
    }
  }
}
