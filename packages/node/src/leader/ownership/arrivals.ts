import type { ResourceHistory } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import { newestRecord, provesStopped } from '../../member/operation-history.ts';
import type { NodeContext } from '../../node-context.ts';
import type { Holding } from '../../replicated/command.ts';
import { readTransitionKey } from '../../transition-key.ts';
import { isInterrupted, withFailedMigration } from '../engine-input/interrupted-migrations.ts';
import type { BoardEntry, MemberBoard } from '../members/member-board.ts';
import type { TransitionsUnderWay } from '../transitions/transitions-under-way.ts';
import { judge } from './holding-evidence.ts';

/**
 * A live migration is carried out on the source, and a virtual machine may be on the target with the first half:
 * without anything having been executed there, and after its last probe. So what the target knew before proves nothing.
 * Only an operation does that was ordered by this leader once nothing that could bring the service was under way any
 * more; where there is none, the target is told to forget what it knew, so that it is probed anew.
 */
export class Arrivals {
  readonly #context: NodeContext;
  readonly #board: MemberBoard;
  readonly #current: TransitionsUnderWay;
  /** Holdings by their names -> the transition in which something was last sent off that they are for. */
  readonly #dispatched: ReadonlyMap<string, number>;
  /** Holdings by their names -> the transition since which nothing is under way that could bring them. */
  readonly #quietSince = new Map<string, number>();
  readonly #askAtMs = new Map<string, number>();

  constructor(
    context: NodeContext,
    parts: { board: MemberBoard; current: TransitionsUnderWay; dispatched: ReadonlyMap<string, number> },
  ) {
    this.#context = context;
    this.#board = parts.board;
    this.#current = parts.current;
    this.#dispatched = parts.dispatched;
  }

  /**
   * True if the target knows that the copy may come: by its own word its state had followed the log up to there. Until
   * then nothing is sent to it. A target that is cut off before would not know what it has to stop, and would go on
   * feeding its watchdog, whose time is proof of its end (rules 11 and 15). Undefined: that life of it is not here any
   * more.
   */
  isAnnounced({ instance, node, incarnation }: Holding): boolean | undefined {
    const { members, holders } = this.#context.replica.state;
    const record = members.get(node);
    const here = record?.status === 'admitted' && record.incarnation === incarnation;
    const entry = here ? this.#board.current(node, incarnation) : undefined;
    const holder = holders
      .get(instance)
      ?.find((each) => each.node === node && each.incarnation === incarnation && each.arriving);
    if (!entry || !holder) return undefined;
    // Rule 6 of the target: its probes come first.
    return record?.probed === true && entry.appliedIndex >= (holder.since ?? 0);
  }

  /** True if the newest record of the target is about the time after anything could have arrived. */
  isFresh(holding: Holding, entry: BoardEntry): boolean {
    const quietSince = this.#quietSince.get(holdingName(holding));
    if (quietSince === undefined) return false;
    const { term } = this.#context.replica.consensus;
    const newest = newestOrder(entry, holding.instance);
    const from = Math.max(quietSince, this.#dispatched.get(holdingName(holding)) ?? 0);
    if (newest?.term !== term || newest.transition <= from) return false;
    return this.isQuiet(holding);
  }

  /** True if a migration to this holder was interrupted, and no stop has succeeded there since. */
  needsStop(holding: Holding, entry: BoardEntry): boolean {
    const history = entry.histories.get(holding.instance);
    const { state } = this.#context.replica;
    const source = state.members.get(holding.from?.node ?? '');
    const atSource =
      source && this.#board.current(source.name, source.incarnation)?.histories.get(holding.instance);
    if (!history || !isInterrupted(state, holding, history, atSource)) return false;
    const isStopped = provesStopped(history) && newestRecord(history)?.operation === 'stop';
    return !(isStopped && this.isFresh(holding, entry));
  }

  /** The history of a member as the policy engine is to see it. */
  read(member: string, entry: BoardEntry, history: ResourceHistory): ResourceHistory {
    const { holdings, holders } = this.#context.replica.state;
    if (!holdings.arriving.has(history.id)) return history;
    const holder = holders.get(history.id)?.find(({ node, from }) => node === member && from);
    if (!holder?.from || !this.needsStop({ instance: history.id, ...holder }, entry)) return history;
    return withFailedMigration(history, holder.from.node);
  }

  /** True if nothing is in progress that could bring the instance to this holder. */
  isQuiet(holding: Holding): boolean {
    return this.#isQuiet(holding, this.#current.migrating());
  }

  /**
   * Has targets probed anew of which only old news say that nothing arrived there. Returns the members whose reports
   * prove more than before.
   */
  advance(): readonly string[] {
    const { state } = this.#context.replica;
    if (state.holdings.arriving.size === 0 && this.#quietSince.size === 0) return [];
    const settled: string[] = [];
    const known = new Set<string>();
    const migrating = this.#current.migrating();
    for (const instance of state.holdings.arriving) {
      for (const holder of state.holders.get(instance) ?? []) {
        if (!holder.arriving) continue;
        known.add(holdingName({ instance, ...holder }));
        if (this.#isSettled({ instance, ...holder }, migrating)) settled.push(holder.node);
      }
    }
    for (const name of [...this.#quietSince.keys()]) if (!known.has(name)) this.#forget(name);
    return settled;
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const atMs of this.#askAtMs.values()) soonestMs = Math.min(soonestMs, atMs);
    return soonestMs;
  }

  /** True if the target's newest word says for certain that nothing has arrived. */
  #isSettled(holding: Holding, migrating: ReadonlySet<string>): boolean {
    const { instance, node } = holding;
    const name = holdingName(holding);
    const record = this.#context.replica.state.members.get(node);
    const entry = record?.status === 'admitted' && this.#board.current(node, record.incarnation);
    if (!entry || !this.#isQuiet(holding, migrating)) {
      this.#forget(name);
      return false;
    }
    if (!this.#quietSince.has(name)) this.#quietSince.set(name, this.#current.newest);
    if (judge(entry, instance) !== 'released' || this.needsStop(holding, entry)) {
      this.#askAtMs.delete(name);
      return false;
    }
    if (this.isFresh(holding, entry)) {
      this.#askAtMs.delete(name);
      return true;
    }
    const { nowMs, timing } = this.#context;
    if ((this.#askAtMs.get(name) ?? nowMs) > nowMs) return false;
    this.#askAtMs.set(name, nowMs + timing.repeatMs);
    this.#forgetOn(node, instance);
    return false;
  }

  #forget(name: string): void {
    this.#quietSince.delete(name);
    this.#askAtMs.delete(name);
  }

  #forgetOn(node: string, resource: string): void {
    const { replica, outbox } = this.#context;
    const { term } = replica.consensus;
    outbox.send(node, {
      kind: 'records',
      term,
      order: 'reprobe',
      resource,
      operation: null,
      name: null,
      value: null,
    });
  }

  /** Every other holder is here and has told of itself, and nobody is about to send the service anywhere. */
  #isQuiet({ instance, node }: Holding, migrating: ReadonlySet<string>): boolean {
    if (migrating.has(instance)) return false;
    const { members, holders } = this.#context.replica.state;
    for (const other of holders.get(instance) ?? []) {
      if (other.node === node) continue;
      const record = members.get(other.node);
      if (record?.status !== 'admitted' || record.incarnation < other.incarnation) return false;
      // A later life has ended what the holder had under way before it probed.
      if (record.incarnation > other.incarnation && !record.probed) return false;
    }
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted') continue;
      const entry = this.#board.current(name, incarnation);
      if (!entry || entry.inFlight.includes(`${instance}_migrate_to_0`)) return false;
    }
    return true;
  }
}

/** Order by which the operation was executed that tells the present state. */
function newestOrder(entry: BoardEntry, instance: string): ReturnType<typeof readTransitionKey> {
  const history = entry.histories.get(instance);
  return readTransitionKey((history && newestRecord(history)?.transitionKey) ?? '');
}

/** Name of what one life of a member holds. */
export function holdingName({ instance, node, incarnation }: Holding): string {
  return `${instance}@${node}#${incarnation}`;
}
