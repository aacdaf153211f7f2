import { type GraphAction, OCF, OP_STATUS, type ResourceHistory } from '@holdfast/model';
import { isProbe, placeOf } from '@holdfast/transition';
import { isFailedProbe, newestRecord } from '../../member/operation-history.ts';
import type { NodeContext } from '../../node-context.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import type { BoardEntry, MemberBoard } from '../members/member-board.ts';
import type { CopiesInCare } from './copies-in-care.ts';
import { neverRan, unusable } from './never-ran.ts';

interface Question {
  pauseMs: number;
  /** Time at which it is asked again; undefined while it is being asked. */
  dueAtMs: number | undefined;
}

/** Pause before a probe without a clear answer is made again, which doubles. Milliseconds. */
const PAUSE_MS = 60_000;
const LONGEST_PAUSE_MS = 15 * 60_000;

/**
 * Probes that ended with an error or not in time, of resources that were in care elsewhere. To the reference such a
 * resource is active twice, and it ends both copies: an agent that hangs on a machine that is just back would stop
 * what runs well on another one. By the log there is no second copy. So the resource counts as stopped there,
 * and the member is asked again until it has a clear answer.
 */
export class UnclearProbes {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #care: CopiesInCare;
  /** By life of a member and resource. */
  readonly #questions = new Map<string, Question>();

  constructor(context: NodeContext, board: MemberBoard, care: CopiesInCare) {
    this.#context = context;
    this.#board = board;
    this.#care = care;
  }

  /** The history as it is to be taken. */
  readonly read = (member: MemberRecord, entry: BoardEntry, history: ResourceHistory): ResourceHistory =>
    this.#isUnclear(member, entry, history) ? asStopped(history) : history;

  /** True if the action is such a probe that is made again. */
  isAsked(action: GraphAction): boolean {
    const { resource } = action;
    const member = placeOf(action);
    const incarnation = this.#context.replica.state.members.get(member)?.incarnation ?? 0;
    return (
      resource !== undefined &&
      isProbe(action) &&
      this.#questions.has(nameOf(member, incarnation, resource.id))
    );
  }

  /** Notes what is unclear now. */
  look(): void {
    const { nowMs, replica } = this.#context;
    const unclear = new Set<string>();
    for (const member of replica.state.members.values()) {
      const entry = this.#board.current(member.name, member.incarnation);
      if (member.status !== 'admitted' || !entry) continue;
      for (const history of entry.histories.values())
        if (this.#isUnclear(member, entry, history))
          unclear.add(nameOf(member.name, member.incarnation, history.id));
    }
    for (const [key, { dueAtMs }] of this.#questions)
      if (!unclear.has(key) && (dueAtMs !== undefined || this.#isAnswered(key))) this.#questions.delete(key);
    for (const key of unclear) {
      const known = this.#questions.get(key);
      if (known?.dueAtMs !== undefined) continue;
      const pauseMs = known ? Math.min(LONGEST_PAUSE_MS, 2 * known.pauseMs) : PAUSE_MS;
      this.#questions.set(key, { pauseMs, dueAtMs: nowMs + pauseMs });
    }
  }

  /** Has members asked again whose time has come. */
  advance(): void {
    const { nowMs, replica, outbox } = this.#context;
    if (this.nextDeadlineMs() > nowMs) return;
    const { term } = replica.consensus;
    for (const [key, question] of this.#questions) {
      if (question.dueAtMs === undefined || question.dueAtMs > nowMs) continue;
      question.dueAtMs = undefined;
      const [name = '', , resource = ''] = key.split(' ');
      this.#board.forget(name, resource);
      const order = { kind: 'records', term, order: 'reprobe', resource, name: null, value: null } as const;
      outbox.send(name, { ...order, operation: null });
    }
  }

  nextDeadlineMs(): number {
    let soonestMs = Number.POSITIVE_INFINITY;
    for (const { dueAtMs } of this.#questions.values()) soonestMs = Math.min(soonestMs, dueAtMs ?? soonestMs);
    return soonestMs;
  }

  #isAnswered(key: string): boolean {
    const [name = '', incarnation, resource = ''] = key.split(' ');
    const entry = this.#board.current(name, Number(incarnation));
    return entry === undefined || entry.histories.has(resource);
  }

  #isUnclear(member: MemberRecord, entry: BoardEntry, history: ResourceHistory): boolean {
    const { replica } = this.#context;
    return (
      history.triedWith !== undefined &&
      isFailedProbe(history) &&
      newestRecord(history)?.opStatus !== OP_STATUS.pending &&
      unusable(history) === undefined &&
      replica.facts.isExclusive(history.id) &&
      this.#care.wasBeside(member.name, history.id) &&
      neverRan(replica.state, member, entry, history)
    );
  }
}

function nameOf(member: string, incarnation: number, resource: string): string {
  return `${member} ${incarnation} ${resource}`;
}

/** The history as if the probe had found nothing. */
function asStopped({ triedWith: _, ...history }: ResourceHistory): ResourceHistory {
  const newest = newestRecord(history);
  if (newest === undefined) return history;
  const { exitReason: _reason, ...probe } = newest;
  const [opStatus, rcCode] = [OP_STATUS.done, OCF.notRunning];
  const transitionMagic = `${opStatus}:${rcCode};${probe.transitionKey}`;
  return {
    ...history,
    operations: [{ ...probe, id: `${history.id}_last_0`, opStatus, rcCode, transitionMagic }],
  };
}
