import type { ClusterInformation } from '@holdfast/model';
import { primitivesOf } from '@holdfast/model';
import {
  type ClusterReading,
  type InstanceState,
  type NodeStanding,
  readCluster,
} from '@holdfast/policy-engine';
import type { MemberBoard } from '../leader/members/member-board.ts';
import type { KeptTransition, TransitionPlanner } from '../leader/transitions/transition-planner.ts';
import { holdingSubject } from '../replicated/configuration-facts.ts';
import type { StatusView } from './status-view.ts';

/** Up to so many primitives all are read for each report; of more, what changed since the last plan. */
const READ_WHOLE = 200;
/** Age at which a reading is made anew: rules and expiring failures change with time. Milliseconds. */
const FRESH_MS = 1000;
/** Age at which all that has changed since the last plan is read again in a large cluster. Milliseconds. */
const FRESH_LARGE_MS = 60_000;
/** Without a plan all of a large cluster has to be read, which takes a while: at most so often. Milliseconds. */
const WITHOUT_PLAN_MS = 5000;

export type InstancesByResource = ReadonlyMap<string, readonly InstanceState[]>;

/** State that the engine finds in the histories, as reports ask for it. */
export interface FoundNow {
  readonly instances: InstancesByResource;
  readonly nodes: ReadonlyMap<string, NodeStanding>;
}

/** News that members have told of a large cluster since a plan. */
interface NewsSincePlan {
  readonly plan: string;
  /** Configuration and members that it was read with. */
  readonly basis: string;
  readonly atMs: number;
  readonly planned: FoundNow;
  readonly told: Map<string, readonly InstanceState[]>;
  /** Version of the board up to which it was read. */
  boardVersion: number;
}

type Planner = Pick<TransitionPlanner, 'problem' | 'kept' | 'view'>;

/**
 * Meaning of the members' histories now, by primitive. The policy engine reads them, as it does for its decisions, so
 * that what people are told is what the cluster acts upon.
 */
export class ResourceReading {
  readonly #context: StatusView;
  readonly #board: MemberBoard;
  readonly #planner: Planner;
  #read: FoundNow = { instances: new Map(), nodes: new Map() };
  #readFor = '';
  #readAtMs = Number.NEGATIVE_INFINITY;
  #news: NewsSincePlan | undefined;

  constructor(context: StatusView, board: MemberBoard, planner: Planner) {
    this.#context = context;
    this.#board = board;
    this.#planner = planner;
  }

  /**
   * True while a new leader of a large cluster has no plan yet. Read without one, it takes as long as a plan, and
   * the leader has nobody else do it: on a busy machine it would be replaced for that, and the next one after it.
   */
  get isBlind(): boolean {
    const { problem, kept } = this.#planner;
    return (
      kept.length === 0 && problem === undefined && this.#context.replica.facts.primitives.size > READ_WHOLE
    );
  }

  latest(): FoundNow {
    const { replica, nowMs } = this.#context;
    const board = this.#board;
    const [plan] = this.#planner.kept;
    const isLarge = replica.facts.primitives.size > READ_WHOLE;
    const readFor = `${replica.appliedIndex} ${board.version} ${plan?.id}`;
    const ageMs = nowMs - this.#readAtMs;
    if (ageMs < FRESH_MS && readFor === this.#readFor) return this.#read;
    if (isLarge && !plan && ageMs < WITHOUT_PLAN_MS) return this.#read;
    this.#readFor = readFor;
    this.#readAtMs = nowMs;
    this.#read = isLarge && plan ? this.#since(plan) : foundBy(readCluster(this.#planner.view()));
    return this.#read;
  }

  /**
   * The state that the plan was made for, with what members have told since. Each time only what is new is read: while
   * a plan with thousands of actions goes on, all of it takes longer than a heartbeat may wait.
   */
  #since(plan: KeptTransition): FoundNow {
    const { state } = this.#context.replica;
    const news = this.#newsSince(plan);
    const changed = this.#board.changedSince(news.boardVersion);
    news.boardVersion = this.#board.version;
    if (changed.length > 0) {
      const ids = new Set(changed.map((id) => holdingSubject(id).resource));
      const board = this.#board.about((id) => ids.has(holdingSubject(id).resource));
      const view = this.#planner.view(undefined, { members: state.members, board });
      const asked = { definitions: view.configuration };
      for (const id of ids) news.told.delete(id);
      for (const [id, instances] of byResource(readCluster(partOf(view, ids), asked).instances))
        news.told.set(id, instances);
    }
    const { planned, told } = news;
    return told.size === 0 ? planned : { ...planned, instances: new Map([...planned.instances, ...told]) };
  }

  #newsSince({ id, answer, boardVersion }: KeptTransition): NewsSincePlan {
    const { nowMs, replica } = this.#context;
    const { configIndex, members } = replica.state;
    const lives = [...members.values()].map(({ name, status, incarnation }) => [name, status, incarnation]);
    const basis = [configIndex, ...lives].join(' ');
    const known = this.#news;
    const isFresh = known !== undefined && nowMs - known.atMs < FRESH_LARGE_MS;
    if (isFresh && known.plan === id && known.basis === basis) return known;
    const planned = known?.plan === id ? known.planned : foundBy(answer);
    this.#news = { plan: id, basis, atMs: nowMs, planned, told: new Map(), boardVersion };
    return this.#news;
  }
}

function foundBy({ instances, nodes }: ClusterReading): FoundNow {
  return { instances: byResource(instances), nodes: new Map(nodes.map((node) => [node.name, node])) };
}

/** Instances by their primitive. */
export function byResource(instances: readonly InstanceState[]): Map<string, InstanceState[]> {
  const found = new Map<string, InstanceState[]>();
  for (const instance of instances) {
    const known = found.get(instance.resource);
    if (known) known.push(instance);
    else found.set(instance.resource, [instance]);
  }
  return found;
}

/** The view with these primitives and what contains them only. */
export function partOf(view: ClusterInformation, ids: ReadonlySet<string>): ClusterInformation {
  const { configuration, status } = view;
  const resources = configuration.resources.filter((each) =>
    primitivesOf(each).some(({ id }) => ids.has(id)),
  );
  const inside = new Set([...ids, ...resources.flatMap(primitivesOf).map(({ id }) => id)]);
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.filter(({ id }) => inside.has(id) || inside.has(holdingSubject(id).resource)),
  }));
  return {
    ...view,
    configuration: { ...configuration, resources },
    status: { ...status, nodes },
  };
}
