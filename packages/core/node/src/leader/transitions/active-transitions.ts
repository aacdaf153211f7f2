import type { GraphAction } from '@holdfast/model';
import type { CommandResult } from '@holdfast/protocol';
import { ActionDelays, DeliveredNotifications, type GraphWalker, InFlightCounts } from '@holdfast/transition';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'outbox' | 'replica'>;

/** A transition in progress, as seen by the components that handle its actions. */
export interface ActiveTransition {
  readonly number: number;
  readonly walker: GraphWalker;
  /** Returns the ids of the unfinished actions that were sent to a node. */
  openOn(member: string): readonly number[];
  /** Fails the unfinished actions of a node that is gone. */
  memberGone(member: string): void;
  /** Records that a node has acknowledged these commands. */
  received(from: string, actions: readonly number[]): void;
  result(from: string, result: CommandResult): void;
}

/** The transitions that the leader is executing concurrently, and the transition numbers issued in its term. */
export class ActiveTransitions {
  /** The transitions in progress, oldest first. */
  walks: readonly ActiveTransition[] = [];
  /** In-flight counts shared by all transitions, so that limits apply to their total. */
  readonly counts = new InFlightCounts();
  readonly delays = new ActionDelays();
  readonly notifications: DeliveredNotifications;
  /** Number of the most recently started transition. */
  number = 0;
  /** The highest number issued in this term, to a transition or a barrier. */
  newest = 0;
  /** Instances whose start the start gate refused, with the reason. */
  readonly refused = new Map<string, string>();
  /** The refused instances whose last refusal aborted its transition. */
  readonly barred = new Set<string>();
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
    const { replica } = context;
    this.notifications = new DeliveredNotifications({
      cloneOf: (id) => replica.facts.primitives.get(id)?.parents[0] ?? id,
      incarnationOf: (node) => replica.state.members.get(node)?.incarnation,
    });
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

  find(number: number): ActiveTransition | undefined {
    return this.walks.find((walk) => walk.number === number);
  }

  /** Returns true while any command that was sent to this node is unfinished. */
  isBusy(member: string): boolean {
    return this.walks.some((walk) => walk.openOn(member).length > 0);
  }

  memberGone(member: string): void {
    for (const walk of this.walks) walk.memberGone(member);
  }

  inFlight(): readonly GraphAction[] {
    return this.walks.flatMap(({ walker }) => walker.inFlightActions());
  }

  /**
   * Returns the actions that a concurrent transition must stay clear of: those in flight or delayed, and all actions of
   * a transition that was not aborted, because it has gone on while the concurrent one was computed.
   */
  reserved(): readonly GraphAction[] {
    return this.walks.flatMap(({ walker }) =>
      walker.phase === 'running'
        ? walker.actions()
        : [...walker.inFlightActions(), ...walker.delayedActions()],
    );
  }

  /** Maps each waiting action to an action under way that it waits for. */
  waits(): ReadonlyMap<GraphAction, GraphAction> {
    return new Map(this.walks.flatMap(({ walker }) => [...walker.blockedActions()]));
  }

  migrating(): ReadonlySet<string> {
    const halves = this.inFlight().filter(({ operation }) => operation.startsWith('migrate_'));
    return new Set(halves.map(({ resource }) => resource?.id ?? ''));
  }

  /** Sends a barrier, which makes the node reject every older command. */
  barrier(node: string): void {
    const { replica, outbox } = this.#context;
    outbox.send(node, { kind: 'barrier', term: replica.consensus.term, transition: ++this.newest });
  }
}
