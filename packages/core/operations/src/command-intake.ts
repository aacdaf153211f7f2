import { type GraphAction, OCF, STARTING } from '@holdfast/model';
import type { Command, CommandResult } from '@holdfast/protocol';
import type { ChangeLog } from './change-log.ts';
import { CommandGuard } from './command-guard.ts';
import type { MemberFacts } from './member-facts.ts';
import type { Job } from './resource-slot.ts';

interface Waiting {
  readonly command: Command;
  readonly expiresAtMs: number;
}

const MAX_WAITING = 10_000;
const APPLY_WAIT_MS = 2000;
/** Maximum number of commands of earlier transitions that are retained with their results. */
const MAX_KNOWN = 5000;

/** Accepts the leader's commands: applies rule 7, deduplicates, and waits for the log. Each command gets one result. */
export class CommandIntake {
  readonly guard = new CommandGuard();
  readonly #facts: MemberFacts;
  readonly #changes: ChangeLog;
  #waiting: Waiting[] = [];
  /**
   * The commands accepted from the current leader, with their results once known, so that a duplicate is not executed
   * twice. They may belong to several transitions that are in progress at once.
   */
  readonly #known = new Map<string, CommandResult | null>();
  #knownTerm = 0;

  constructor(facts: MemberFacts, changes: ChangeLog) {
    this.#facts = facts;
    this.#changes = changes;
  }

  accept(command: Command, nowMs: number): void {
    const { token } = command;
    const known = this.knownResult(command);
    if (known !== undefined) {
      // The leader resent the command, so it may have missed the result. A running command reports when it finishes.
      if (known !== null) this.#changes.results.push(known);
      return;
    }
    const refusal = this.#staleness(command);
    if (refusal !== null) {
      this.refuse(command, refusal);
      return;
    }
    if (this.guard.raise(token.term, token.transition, token.configIndex)) this.#prune(token.term);
    if (this.#waiting.length >= MAX_WAITING) {
      this.refuse(command, 'too many commands are waiting');
      return;
    }
    this.#known.set(keyOf(command), null);
    this.#waiting.push({ command, expiresAtMs: nowMs + APPLY_WAIT_MS });
  }

  /** Returns the result of a duplicate command, null if it is still in progress, or undefined if it is new. */
  knownResult(command: Command): CommandResult | null | undefined {
    const isForThisIncarnation = command.token.incarnation === this.#facts.incarnation;
    return isForThisIncarnation ? this.#known.get(keyOf(command)) : undefined;
  }

  /** Returns the commands whose required log index has been applied and that have not been superseded. */
  takeReady(nowMs: number): Command[] {
    if (this.#waiting.length === 0) return [];
    const ready: Command[] = [];
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const entry of waiting) {
      const { command, expiresAtMs } = entry;
      if (command.afterIndex <= this.#facts.appliedIndex) ready.push(command);
      else if (nowMs < expiresAtMs) this.#waiting.push(entry);
      else this.refuse(command, 'this node is behind on the replicated log');
    }
    return ready.filter((command) => this.#isStillValid(command, nowMs));
  }

  /**
   * Returns why a command may no longer be executed, or null. A start needs authority and its grant in the log, and
   * either may be gone if the command was delayed. Other commands only need a current token.
   */
  refusal({ token, action }: Pick<Command, 'token' | 'action'>, nowMs: number): string | null {
    const older = this.#staleness({ token, action });
    if (older !== null || !STARTING.has(action.operation)) return older;
    return this.#facts.startsRefused(nowMs) ?? this.#facts.notGranted(action);
  }

  /**
   * Like `refusal`, for an accepted command that had to wait for its resource. Transitions may run concurrently, so a
   * newer transition of the same leader does not void a stop.
   */
  refusalAfterWait(command: Pick<Command, 'token' | 'action'>, nowMs: number): string | null {
    if (STARTING.has(command.action.operation)) return this.refusal(command, nowMs);
    return this.guard.isOfOldLeader(command.token) ? 'superseded by a newer leader' : null;
  }

  /** Refuses all waiting starts, because this node has lost its authority (rule 15). */
  refuseStarts(reason: string): void {
    this.#waiting = this.#waiting.filter(({ command }) => {
      if (!STARTING.has(command.action.operation)) return true;
      this.refuse(command, reason);
      return false;
    });
  }

  refuse(command: Pick<Command, 'token' | 'action'>, reason: string): void {
    this.answer(command, 'refused', OCF.unknown, reason);
  }

  answer(
    { token, action }: { readonly token: Command['token']; readonly action: Pick<GraphAction, 'id'> },
    outcome: CommandResult['outcome'],
    rcCode: number,
    reason: string | null,
  ): void {
    const { term, transition } = token;
    const result: CommandResult = { term, transition, action: action.id, outcome, rcCode, reason };
    const key = keyOf({ token, action });
    if (this.#known.has(key)) this.#known.set(key, result);
    this.#changes.results.push(result);
  }

  /** Reports the result of the command that a job belongs to, if any. */
  reportJobResult(
    { token, action }: Pick<Job, 'token' | 'action'>,
    outcome: CommandResult['outcome'],
    rcCode: number,
    reason: string | null,
  ): void {
    if (token) this.answer({ token, action }, outcome, rcCode, reason);
  }

  nextDeadlineMs(): number {
    let soonestMs = Number.POSITIVE_INFINITY;
    for (const { expiresAtMs } of this.#waiting) soonestMs = Math.min(soonestMs, expiresAtMs);
    return soonestMs;
  }

  /** Prunes the retained commands when a newer transition starts. */
  #prune(term: number): void {
    if (term !== this.#knownTerm) this.#known.clear();
    this.#knownTerm = term;
    if (this.#known.size <= MAX_KNOWN) return;
    for (const [key, answer] of this.#known) {
      if (answer !== null) this.#known.delete(key);
      if (this.#known.size <= MAX_KNOWN / 2) return;
    }
  }

  /**
   * Returns why a command is too old, or null. A transition sends its notifications even after a concurrent one has
   * begun, and no later transition would repeat them, so they only need to come from the current leader.
   */
  #staleness({ token, action }: Pick<Command, 'token' | 'action'>): string | null {
    const { transition } = action.operation === 'notify' ? this.guard.obeyed : token;
    return this.guard.refuse({ ...token, transition }, this.#facts.incarnation);
  }

  #isStillValid(command: Command, nowMs: number): boolean {
    const reason =
      this.refusal(command, nowMs) ?? (command.action.resource ? null : 'the command names no resource');
    if (reason !== null) this.refuse(command, reason);
    return reason === null;
  }
}

function keyOf({
  token,
  action,
}: {
  readonly token: Command['token'];
  readonly action: Pick<GraphAction, 'id'>;
}): string {
  return `${token.term}.${token.transition}.${action.id}`;
}
