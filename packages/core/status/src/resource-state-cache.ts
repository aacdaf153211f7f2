import type { ReportRegistry } from '@holdfast/cluster-state';
import { ownershipSubject } from '@holdfast/model';
import { type KeptTransition, type PlannerView, partOf } from '@holdfast/planning';
import {
  type ClusterReading,
  type InstanceState,
  type NodeModes,
  readCluster,
} from '@holdfast/policy-engine';
import type { StatusView } from './status-view.ts';

/** Up to this many primitives, each report reads them all. Above it, only the changes since the last transition. */
const FULL_READ_LIMIT = 200;
/** Maximum age of the cached state, as rules and failure expiry depend on time. Milliseconds. */
const FRESH_MS = 1000;
/** In a large cluster, the age at which all changes since the last transition are read again. Milliseconds. */
const FRESH_LARGE_MS = 60_000;
/** Minimum interval between the slow full reads of a large cluster that has no transition yet. Milliseconds. */
const FULL_READ_INTERVAL_MS = 5000;

export type InstancesByResource = ReadonlyMap<string, readonly InstanceState[]>;

/** The instance and node states that the policy engine derives from the histories, indexed for reports. */
export interface ObservedState {
  readonly instances: InstancesByResource;
  readonly nodes: ReadonlyMap<string, NodeModes>;
}

/** The changes that the nodes of a large cluster have reported since a transition. */
interface ChangesSinceTransition {
  readonly transitionId: string;
  /** Fingerprint of the configuration and node states that the changes were read with. */
  readonly basis: string;
  readonly atMs: number;
  readonly planned: ObservedState;
  readonly updated: Map<string, readonly InstanceState[]>;
  /** Version of the report registry up to which changes have been read. */
  reportsVersion: number;
}

type Planner = Pick<PlannerView, 'problem' | 'kept' | 'view'>;

/**
 * Derives the current state of each primitive from the nodes' histories. The policy engine interprets them, as it does
 * for its decisions, so that operators see the same state that the cluster acts on.
 */
export class ResourceStateCache {
  readonly #context: StatusView;
  readonly #reports: ReportRegistry;
  readonly #planner: Planner;
  #read: ObservedState = { instances: new Map(), nodes: new Map() };
  #readFor = '';
  #readAtMs = Number.NEGATIVE_INFINITY;
  #changes: ChangesSinceTransition | undefined;

  constructor(context: StatusView, reports: ReportRegistry, planner: Planner) {
    this.#context = context;
    this.#reports = reports;
    this.#planner = planner;
  }

  /**
   * Whether a new leader of a large cluster has no transition yet. A full read would then block its main thread for as
   * long as a transition takes to compute. On a busy host that pause would cost it the leadership, and its successor
   * likewise.
   */
  get awaitsFirstTransition(): boolean {
    const { problem, kept } = this.#planner;
    return (
      kept.length === 0 &&
      problem === undefined &&
      this.#context.replica.facts.primitives.size > FULL_READ_LIMIT
    );
  }

  latest(): ObservedState {
    const { replica, nowMs } = this.#context;
    const reports = this.#reports;
    const [transition] = this.#planner.kept;
    const isLarge = replica.facts.primitives.size > FULL_READ_LIMIT;
    const readFor = `${replica.appliedIndex} ${reports.version} ${transition?.id}`;
    const ageMs = nowMs - this.#readAtMs;
    if (ageMs < FRESH_MS && readFor === this.#readFor) return this.#read;
    if (isLarge && !transition && ageMs < FULL_READ_INTERVAL_MS) return this.#read;
    this.#readFor = readFor;
    this.#readAtMs = nowMs;
    this.#read = isLarge && transition ? this.#since(transition) : foundBy(readCluster(this.#planner.view()));
    return this.#read;
  }

  /**
   * Returns the state that a transition was computed from, updated with later reports. Each call reads only new
   * changes, because during a transition with thousands of actions a full read would delay heartbeats.
   */
  #since(transition: KeptTransition): ObservedState {
    const { state } = this.#context.replica;
    const changes = this.#changesSince(transition);
    const changed = this.#reports.changedSince(changes.reportsVersion);
    changes.reportsVersion = this.#reports.version;
    if (changed.length > 0) {
      const ids = new Set(changed.map((id) => ownershipSubject(id).resource));
      const reports = this.#reports.filtered((id) => ids.has(ownershipSubject(id).resource));
      const view = this.#planner.view(undefined, { members: state.members, reports });
      const readOptions = { definitions: view.configuration };
      for (const id of ids) changes.updated.delete(id);
      // The unchanged parts of a group or bundle were read without their histories, and would appear stopped.
      for (const [id, instances] of byResource(readCluster(partOf(view, ids), readOptions).instances))
        if (ids.has(id)) changes.updated.set(id, instances);
    }
    const { planned, updated } = changes;
    return updated.size === 0
      ? planned
      : { ...planned, instances: new Map([...planned.instances, ...updated]) };
  }

  #changesSince(transition: KeptTransition): ChangesSinceTransition {
    const { id, reportsVersion } = transition;
    const { nowMs, replica } = this.#context;
    const { configIndex, members } = replica.state;
    const nodeStates = [...members.values()].map(({ name, status, incarnation }) => [
      name,
      status,
      incarnation,
    ]);
    const basis = [configIndex, ...nodeStates].join(' ');
    const known = this.#changes;
    const isFresh = known !== undefined && nowMs - known.atMs < FRESH_LARGE_MS;
    if (isFresh && known.transitionId === id && known.basis === basis) return known;
    const planned = known?.transitionId === id ? known.planned : foundBy(transition.answer);
    this.#changes = { transitionId: id, basis, atMs: nowMs, planned, updated: new Map(), reportsVersion };
    return this.#changes;
  }
}

function foundBy({ instances, nodes }: ClusterReading): ObservedState {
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
