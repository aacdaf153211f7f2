import {
  type ActionGraph,
  type GraphAction,
  type GraphActionKind,
  type InstanceOperationOptions,
  OPTION_DEFAULTS,
  type Synapse,
} from '@holdfast/model';
import {
  type Action,
  ActionFlag,
  type ClusterState,
  type Relation,
  type ResourceInstance,
} from '../state/index.ts';
import { actionAttributes, type ParameterReader, showsNode } from './action-attributes.ts';
import { breakLoadLoops } from './break-load-loops.ts';
import { downedNodes } from './downed-nodes.ts';
import { belongsInGraph } from './include-action.ts';
import { belongsAsInput } from './include-input.ts';
import { replaceOrdersAroundGuests } from './orders-around-guests.ts';
import { routerNode } from './router-node.ts';
import { waitsForStarts } from './starts-in-progress.ts';
import { startsOrFindsInstance, storedStopOptions } from './stored-stop-options.ts';

type ResourceName = NonNullable<GraphAction['resource']>;

interface GraphContext {
  readonly state: ClusterState;
  readonly inGraph: (action: Action) => boolean;
  /** Returns the resource's descriptor, which all its actions share. */
  readonly nameOf: (resource: ResourceInstance) => ResourceName;
  readonly parametersOf: ParameterReader;
  /** Returns the stop and demote options that a node stores with an instance. Undefined if none are stored. */
  readonly storedOptionsOf:
    | ((resource: ResourceInstance) => InstanceOperationOptions | undefined)
    | undefined;
  /** Ids of additional inputs of an action, beyond its orderings. */
  readonly waits: ReadonlyMap<Action, readonly number[]>;
  /** For each action, the `first` actions whose orderings are left out of the graph. */
  readonly dropped: ReadonlyMap<Action, ReadonlySet<Action>>;
}

/**
 * Builds the transition graph. Synapses are emitted per resource: a group's own actions before those of its members,
 * and a clone's own after those of its instances. Actions of bundles and actions without a resource come last. Within
 * each set the newest action comes first. Inputs are sorted by id.
 */
export function buildGraph(state: ClusterState, parametersOf: ParameterReader): ActionGraph {
  const inGraph = memoize(belongsInGraph, state.actionId);
  breakLoadLoops(state, inGraph);
  // In Pacemaker's graph, dependents do not wait for a start that is already in progress (S7).
  const waits = state.pacemakerCompatible ? new Map<Action, number[]>() : waitsForStarts(state, inGraph);
  const dropped = replaceOrdersAroundGuests(state, inGraph, waits);
  // Pacemaker's graph does not carry the options that a node keeps for stopping an instance (rule 20).
  const storedOptionsOf = state.pacemakerCompatible
    ? undefined
    : memoizeByResource((resource) => storedStopOptions(state, resource));
  const nameOf = memoizeByResource(graphResource);
  const context = { state, inGraph, nameOf, parametersOf, storedOptionsOf, waits, dropped };
  const synapses: Synapse[] = [];
  const add = (actions: readonly Action[]): void => {
    for (let i = actions.length - 1; i >= 0; i--) {
      const action = actions[i] as Action;
      if (inGraph(action)) synapses.push(makeSynapse(synapses.length, action, context));
    }
  };
  const addResource = (resource: ResourceInstance): void => {
    if (resource.isGroup) add(resource.actions);
    resource.children.forEach(addResource);
    if (!resource.isGroup && !resource.isBundle) add(resource.actions);
  };
  state.resources.forEach(addResource);
  add(state.actions.filter(({ resource }) => resource === undefined || resource.isBundle));
  return { header: graphHeader(state), synapses };
}

function memoize(test: (action: Action) => boolean, count: number): (action: Action) => boolean {
  const known = new Uint8Array(count);
  return (action) => {
    if (known[action.id] === 0) known[action.id] = test(action) ? 1 : 2;
    return known[action.id] === 1;
  };
}

function graphHeader(state: ClusterState): Record<string, string> {
  const { options, recheckBySeconds } = state;
  const fencingTimeout = options.raw.get('fencing-timeout') ?? OPTION_DEFAULTS['fencing-timeout'];
  return {
    'cluster-delay': options.clusterDelay,
    'fencing-timeout': fencingTimeout,
    'failed-stop-offset': 'INFINITY',
    'failed-start-offset': options.startFailureIsFatal ? 'INFINITY' : '1',
    'batch-limit': options.batchLimit,
    transition_id: '1',
    ...(options.migrationLimit <= 0 ? {} : { 'migration-limit': String(options.migrationLimit) }),
    ...(recheckBySeconds > 0 ? { 'recheck-by': String(recheckBySeconds) } : {}),
  };
}

/** Shared empty list, because most actions have no inputs. */
const NO_INPUTS: readonly number[] = [];

function makeSynapse(id: number, action: Action, context: GraphContext): Synapse {
  const inputs = inputsOf(action, context);
  const priority = Math.max(resourcePriority(action.resource), action.priority);
  const made = graphAction(action, context);
  return priority > 0 ? { id, priority, action: made, inputs } : { id, action: made, inputs };
}

function inputsOf(action: Action, context: GraphContext): readonly number[] {
  const { state, inGraph, waits, dropped } = context;
  const awaited = waits.size === 0 ? undefined : waits.get(action);
  if (action.before.length === 0 && awaited === undefined) return NO_INPUTS;
  const droppedFirsts = dropped.size === 0 ? undefined : dropped.get(action);
  let inputs: number[] | undefined;
  for (const input of mergeRelations(action.before, ++state.walk)) {
    if (droppedFirsts?.has(input.first) || !belongsAsInput(action, input, inGraph)) continue;
    if (inputs === undefined) inputs = [input.first.id];
    else inputs.push(input.first.id);
  }
  for (const wait of awaited ?? []) {
    if (inputs === undefined) inputs = [wait];
    else if (!inputs.includes(wait)) inputs.push(wait);
  }
  return inputs?.sort((a, b) => a - b) ?? NO_INPUTS;
}

/**
 * Returns a resource's synapse priority. An instance of a promotable clone uses the clone's priority, because the
 * instance's own field holds its promotion priority. A group member within such an instance uses its own priority,
 * including additions from colocations of the promoted role.
 */
function resourcePriority(resource: ResourceInstance | undefined): number {
  if (resource === undefined) return 0;
  const { parent } = resource;
  return parent?.clone !== undefined && parent.promotable ? parent.priority : resource.priority;
}

/** Merges multiple orderings between the same two actions into one with the union of their flags. */
function mergeRelations(
  relations: readonly Relation[],
  walk: number,
): readonly { first: Action; flags: number }[] {
  let repeated = false;
  for (const { first } of relations) {
    if (first.lastWalk === walk) repeated = true;
    first.lastWalk = walk;
  }
  if (!repeated) return relations;
  const merged = new Map<Action, { first: Action; flags: number }>();
  for (const { first, flags } of relations) {
    const before = merged.get(first);
    if (before === undefined) merged.set(first, { first, flags });
    else before.flags |= flags;
  }
  return [...merged.values()];
}

const CLUSTER_TASKS = new Set(['stonith', 'do_shutdown', 'clear_failcount', 'lrm_delete']);

function kindOf(action: Action): GraphActionKind {
  if (action.flags & ActionFlag.pseudo) return 'pseudo';
  return CLUSTER_TASKS.has(action.task) ? 'cluster' : 'resource';
}

type Draft<T> = { -readonly [K in keyof T]: T[K] };

function graphAction(action: Action, context: GraphContext): GraphAction {
  const { resource, task, node } = action;
  const kind = kindOf(action);
  const onNode = node !== undefined && showsNode(action) ? node : undefined;
  const name = resource === undefined || kind === 'pseudo' ? undefined : context.nameOf(resource);
  const attributes = actionAttributes(action, context.parametersOf);
  const downed = downedNodes(action, context.state);
  // The common fields are set in one object literal, which takes half the memory of adding them later.
  const draft: Draft<GraphAction> =
    onNode === undefined || name === undefined
      ? { id: action.id, kind, operation: task, operationKey: action.key, attributes, downed }
      : {
          id: action.id,
          kind,
          operation: task,
          operationKey: action.key,
          onNode: onNode.name,
          onNodeUuid: onNode.id,
          resource: name,
          attributes,
          downed,
        };
  if (onNode !== undefined) {
    draft.onNode = onNode.name;
    draft.onNodeUuid = onNode.id;
  }
  if (name !== undefined) draft.resource = name;
  if (name !== undefined && context.storedOptionsOf !== undefined)
    addInstanceOptions(draft, action, context.storedOptionsOf);
  useHistoryId(draft, action);
  const router = onNode === undefined || kind === 'pseudo' ? undefined : routerNode(action);
  if (router !== undefined) draft.routerNode = router.name;
  if (task === 'lrm_delete') draft.mode = 'cib';
  const lock = shutdownLock(action);
  if (lock !== undefined) draft.shutdownLock = lock;
  const maintenance = task === 'maintenance_nodes' ? maintenanceModes(action) : [];
  if (maintenance.length > 0) draft.maintenance = maintenance;
  return draft;
}

/** Adds the data that a node stores with an instance, and the names of operation-specific parameters. */
function addInstanceOptions(
  draft: Draft<GraphAction>,
  action: Action,
  storedOptionsOf: (resource: ResourceInstance) => InstanceOperationOptions | undefined,
): void {
  if (action.hasExtra && action.extra.size > 0) draft.ownParameters = [...action.extra.keys()];
  const kept =
    action.resource !== undefined && startsOrFindsInstance(action)
      ? storedOptionsOf(action.resource)
      : undefined;
  if (kept !== undefined) draft.copyOptions = kept;
}

/** Rewrites the operation key of an anonymous instance to use the id by which histories know it. */
function useHistoryId(draft: Draft<GraphAction>, action: Action): void {
  const { resource, key } = action;
  if (!resource?.historyKnown || resource.historyId === resource.id) return;
  if (!key.startsWith(`${resource.id}_`)) return;
  draft.operationKey = resource.historyId + keySuffix(action, resource);
  draft.internalOperationKey = key;
}

/** Returns the key suffix after the resource id. A notification after fencing is keyed as one of a stop. */
function keySuffix({ task, key, meta }: Action, resource: ResourceInstance): string {
  if (task === 'notified') return '_notified_0';
  if (task === 'notify') return `_${meta.get('notify_type')}_notify_${meta.get('notify_operation')}_0`;
  return key.slice(resource.id.length);
}

function memoizeByResource<T>(find: (resource: ResourceInstance) => T): (resource: ResourceInstance) => T {
  const known = new Map<ResourceInstance, T>();
  return (resource) => {
    if (!known.has(resource)) known.set(resource, find(resource));
    return known.get(resource) as T;
  };
}

function graphResource(resource: ResourceInstance): ResourceName {
  const { standard, provider, agent } = resource;
  return {
    ...resourceNames(resource),
    class: standard,
    ...(provider === undefined ? {} : { provider }),
    type: agent,
  };
}

/**
 * Returns a resource's ids in the graph: the configured id, with the instance id as `longId`. An orphaned instance uses
 * the name in its node's history as `id`, because otherwise the operation could hit an instance that should keep
 * running.
 */
function resourceNames(resource: ResourceInstance): { id: string; longId?: string } {
  const { id, configured, historyId } = resource;
  if (resource.removed && resource.parent === undefined) return { id: historyId };
  if (resource.unique || id === configured.id) return { id };
  if (resource.removed && resource.historyKnown) {
    return historyId === id ? { id } : { id: historyId, longId: id };
  }
  return { id: configured.id, longId: historyId === configured.id ? id : historyId };
}

function shutdownLock({ resource, node }: Action): string | undefined {
  if (resource?.lockNode === undefined || node !== resource.lockNode) return undefined;
  return String(resource.lockTimeSeconds);
}

function maintenanceModes(action: Action): { id: string; inMaintenance: string }[] {
  return [...action.extra].map(([id, inMaintenance]) => ({ id, inMaintenance }));
}
