import type { GraphAction } from '@holdfast/model';
import type { CommandResult } from '@holdfast/protocol';
import { type GraphWalker, InFlightCounts } from '@holdfast/transition';
import type { NodeContext } from '../../node-context.ts';

/** A transition that is being walked, for all who have to do with its actions. */
export interface UnderWay {
  readonly number: number;
  readonly walker: GraphWalker;
  /** Commands that were sent to this member and have not ended. */
  openOn(member: string): readonly number[];
  /** Actions on a member that is gone have failed. */
  memberGone(member: string): void;
  /** A member has these commands. */
  received(from: string, actions: readonly number[]): void;
  result(from: string, result: CommandResult): void;
}

/** The transitions that a leader walks side by side, and the numbers given out in its term. */
export class TransitionsUnderWay {
  /** The oldest first. Empty: everything has ended. */
  walks: readonly UnderWay[] = [];
  /** Of all of them, so that limits hold for all together. */
  readonly counts = new InFlightCounts();
  /** Number of the transition that began last. */
  number = 0;
  /** The newest number given out in this term, to a transition or a barrier. */
  newest = 0;
  /** Instances whose start the release gate refused, with the reason. */
  readonly refused = new Map<string, string>();
  /** Of those: the last refusal has ended its plan. */
  readonly barred = new Set<string>();
  readonly #context: NodeContext;

  constructor(context: NodeContext) {
    this.#context = context;
  }

  get id(): string {
    return this.idOf(this.number);
  }

  idOf(number: number): string {
    return `${this.#context.replica.consensus.term}.${number}`;
  }

  get pendingCount(): number {
    return this.walks.reduce((sum, { walker }) => sum + walker.size - walker.doneCount, 0);
  }

  get doneCount(): number {
    return this.walks.reduce((sum, { walker }) => sum + walker.doneCount, 0);
  }

  /** The one with this number, if it has not ended. */
  find(number: number): UnderWay | undefined {
    return this.walks.find((walk) => walk.number === number);
  }

  /** True while anything that this member was told to do has not ended. */
  isBusy(member: string): boolean {
    return this.walks.some((walk) => walk.openOn(member).length > 0);
  }

  memberGone(member: string): void {
    for (const walk of this.walks) walk.memberGone(member);
  }

  inFlight(): readonly GraphAction[] {
    return this.walks.flatMap(({ walker }) => walker.inFlightActions());
  }

  /** Actions that wait, each with one under way that it waits for. */
  waits(): ReadonlyMap<GraphAction, GraphAction> {
    return new Map(this.walks.flatMap(({ walker }) => [...walker.waits()]));
  }

  /** Instances of which half of a live migration is under way. */
  migrating(): ReadonlySet<string> {
    const halves = this.inFlight().filter(({ operation }) => operation.startsWith('migrate_'));
    return new Set(halves.map(({ resource }) => resource?.id ?? ''));
  }

  /** Makes every older command void on this member. */
  barrier(node: string): void {
    const { replica, outbox } = this.#context;
    outbox.send(node, { kind: 'barrier', term: replica.consensus.term, transition: ++this.newest });
  }
}
