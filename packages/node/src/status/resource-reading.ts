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

/** Up to this many primitives, all are read for each report. Above it, only changes since the last transition are. */
const READ_WHOLE = 200;
/** Maximum age of the cached state, as rules and failure expiry depend on time. Milliseconds. */
const FRESH_MS = 1000;
/** In a large cluster, the age at which all changes since the last transition are read again. Milliseconds. */
const FRESH_LARGE_MS = 60_000;
/** Minimum interval between the slow full reads of a large cluster that has no transition yet. Milliseconds. */
const WITHOUT_PLAN_MS = 5000;

export type InstancesByResource = ReadonlyMap<string, readonly InstanceState[]>;

/** The instance and node states that the policy engine derives from the histories, indexed for reports. */
export interface FoundNow {
  readonly instances: InstancesByResource;
  readonly nodes: ReadonlyMap<string, NodeStanding>;
}

/** The changes that the nodes of a large cluster have reported since a transition. */
interface NewsSincePlan {
  readonly plan: string;
  /** Fingerprint of the configuration and node states that the changes were read with. */
  readonly basis: string;
  readonly atMs: number;
  readonly planned: FoundNow;
  readonly told: Map<string, readonly InstanceState[]>;
  /** Version of the report registry up to which changes have been read. */
  boardVersion: number;
}

type Planner = Pick<TransitionPlanner, 'problem' | 'kept' | 'view'>;

/**
 * Derives the current state of each primitive from the nodes' histories. The policy engine interprets them, as it does
 * for its decisions, so that operators see the same state that the cluster acts on.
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
   * Whether a new leader of a large cluster has no transition yet. A full read would then block its main thread for as
   * long as a transition takes to compute. On a busy host it would be deposed for that, and so would its successor.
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
   * Returns the state that a transition was computed from, updated with later reports. Each call reads only new
   * changes, because during a transition with thousands of actions a full read would delay heartbeats.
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

/** Groups instances by their primitive. */
export function byResource(instances: readonly InstanceState[]): Map<string, InstanceState[]> {
  const found = new Map<string, InstanceState[]>();
  for (const instance of instances) {
    const known = found.get(instance.resource);
    if (known) known.push(instance);
    else found.set(instance.resource, [instance]);
  }
  return found;
}

/** Returns the view restricted to these primitives and the resources that contain them. */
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
