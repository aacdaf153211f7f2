import {
  booleanOr,
  type ClusterInformation,
  type GraphAction,
  INFINITY_SCORE,
  resourceIdOf,
} from '@holdfast/model';
import { completeAction } from './actions/complete-actions.ts';
import { actionAttributes } from './graph/action-attributes.ts';
import type { ComputeOptions } from './result.ts';
import type { Action, OnFail } from './state/action.ts';
import type { ClusterState } from './state/cluster-state.ts';
import type { NodeInstance } from './state/node-instance.ts';
import { OrderFlag } from './state/ordering.ts';
import type { ResourceInstance } from './state/resource-instance.ts';
import { Role } from './state/role.ts';
import { createAction } from './steps/create-action.ts';
import { resourceParameters } from './steps/digests.ts';
import { unpackCluster } from './unpack/cluster.ts';
import { unpackConstraints } from './unpack/constraints/constraints.ts';
import { failureStrategy } from './unpack/failure-strategy.ts';
import { targetRole } from './unpack/resource-options.ts';

/** What a mandatory order or a group demands before a primitive starts or is promoted. */
export interface Prerequisite {
  /** The configured ids of the primitives of each resource that can meet it. */
  readonly alternatives: readonly (readonly string[])[];
  /** How many of the alternatives must be met. */
  readonly required: number;
  readonly needsPromoted: boolean;
  /** Whether only the promotion of the dependent waits. */
  readonly isForPromotion: boolean;
  /** Whether the dependent must stop first. */
  readonly isSymmetrical: boolean;
  /** Whether it orders two members of a group, and so holds within each instance of a cloned one. */
  readonly isInGroup: boolean;
}

/** What the configuration says about starting and stopping one instance on one node. */
export interface StartRules {
  readonly prerequisites: readonly Prerequisite[];
  /** Why the instance is not meant to run on the node. */
  readonly exclusion: 'disabled' | 'banned' | 'standby' | undefined;
  readonly needsNotifications: boolean;
  onFail(operation: string, intervalMs: number): OnFail;
  /** Returns the action as a transition would have it. */
  action(operation: 'start' | 'stop'): GraphAction;
}

const MANDATORY = OrderFlag.asymmetric | OrderFlag.firstImpliesThen | OrderFlag.thenImpliesFirst;

/**
 * Reads the configuration as a transition would (rule 29), but assigns and schedules nothing. The result gives the
 * rules for the id of a history, or undefined if no such primitive is configured.
 */
export function readStartRules(
  input: ClusterInformation,
  nodeName: string,
  options: ComputeOptions,
): (id: string) => StartRules | undefined {
  const state = unpackCluster(input, options);
  unpackConstraints(state);
  const node = state.nodes.find(({ name }) => name === nodeName);
  const prerequisites = readPrerequisites(state);
  const primitives = Map.groupBy(
    state.allResources.filter(({ isPrimitive }) => isPrimitive),
    ({ configured }) => configured.id,
  );
  return (id) => {
    const instances = primitives.get(resourceIdOf(id)) ?? [];
    const instance = instances.find((each) => each.id === id) ?? instances[0];
    if (instance === undefined || node === undefined) return undefined;
    return {
      prerequisites: prerequisites.get(instance.configured.id) ?? [],
      exclusion: exclusionOf(state, instance, node),
      needsNotifications: instance.top().isClone && instance.top().notify,
      onFail: (task, intervalMs) => failureStrategy(state, instance, { node, task, intervalMs }).onFail,
      action: (task) => graphAction(state, instance, { id, node, task }),
    };
  };
}

function readPrerequisites(state: ClusterState): Map<string, Prerequisite[]> {
  const found = new Map<string, Prerequisite[]>();
  const add = (dependent: ResourceInstance, prerequisite: Prerequisite) => {
    for (const id of idsIn(dependent)) found.set(id, [...(found.get(id) ?? []), prerequisite]);
  };
  // An order that needs only some of several resources leads through a pseudo-action.
  const choices = Map.groupBy(state.orderings, ({ thenAction }): Action | undefined => thenAction);
  for (const ordering of state.orderings) {
    const { flags, firstAction, thenResource, thenKey } = ordering;
    if ((flags & MANDATORY) === 0 || !thenResource || !activates(thenResource, thenKey)) continue;
    const firsts = (firstAction ? (choices.get(firstAction) ?? []) : [ordering]).flatMap(
      ({ firstResource: resource, firstKey: key }) =>
        resource && activates(resource, key) ? { resource, key } : [],
    );
    if (firsts.length === 0) continue;
    add(thenResource, {
      alternatives: [
        ...new Map(firsts.map(({ resource }) => [resource.configured, idsIn(resource)])).values(),
      ],
      required: firstAction?.requiredRunnableBefore || 1,
      needsPromoted: firsts.some(({ resource, key }) => key === resource.key('promote')),
      isForPromotion: thenKey === thenResource.key('promote'),
      isSymmetrical: (flags & OrderFlag.asymmetric) === 0,
      isInGroup: false,
    });
  }
  const groups = new Map(
    state.allResources.filter(({ isGroup }) => isGroup).map((each) => [each.configured, each]),
  );
  for (const { children, meta } of groups.values()) {
    if (!booleanOr(meta.get('ordered'), true)) continue;
    const inGroup = {
      required: 1,
      needsPromoted: false,
      isForPromotion: false,
      isSymmetrical: true,
      isInGroup: true,
    };
    for (const [at, member] of children.slice(1).entries())
      add(member, { ...inGroup, alternatives: [idsIn(children[at] as ResourceInstance)] });
  }
  return found;
}

function activates(resource: ResourceInstance, key: string | undefined): boolean {
  return key === resource.key('start') || key === resource.key('promote');
}

function idsIn(resource: ResourceInstance): string[] {
  return [...new Set(resource.primitives().map(({ configured }) => configured.id))];
}

/** Only a ban that names the node counts. A rule may depend on an attribute that only a running service sets. */
function exclusionOf(
  state: ClusterState,
  instance: ResourceInstance,
  node: NodeInstance,
): StartRules['exclusion'] {
  if (state.options.stopAllResources || targetRole(instance) === Role.stopped) return 'disabled';
  if (node.standby) return 'standby';
  const isBanned = state.locations.some(
    ({ resource, ruleId, role, nodes }) =>
      ruleId === undefined &&
      role !== Role.promoted &&
      nodes.some(({ index, score }) => index === node.index && score <= -INFINITY_SCORE) &&
      resource.primitives().includes(instance),
  );
  return isBanned ? 'banned' : undefined;
}

function graphAction(
  state: ClusterState,
  instance: ResourceInstance,
  { id, node, task }: { id: string; node: NodeInstance; task: string },
): GraphAction {
  const action = createAction(state, {
    resource: instance,
    key: instance.key(task),
    task,
    node,
    optional: true,
  });
  completeAction(state, action, instance);
  const { standard, provider, agent } = instance;
  return {
    id: 0,
    kind: 'resource',
    operation: task,
    operationKey: `${id}_${task}_0`,
    onNode: node.name,
    resource: { id, class: standard, ...(provider === undefined ? {} : { provider }), type: agent },
    attributes: actionAttributes(action, (resource, on) => resourceParameters(state, resource, on)),
    ownParameters: action.hasExtra ? [...action.extra.keys()] : [],
    downed: [],
  };
}
