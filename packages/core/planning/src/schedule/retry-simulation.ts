import {
  type ActionGraph,
  type ClusterInformation,
  type NodeState,
  OCF,
  OP_STATUS,
  type ResourceHistory,
  resourceIdOf,
} from '@holdfast/model';
import { executingNode } from '@holdfast/transition';
import { supportingMembers } from '../answer/exhausted-resources.ts';

/** Operations that interrupt or move an active resource. */
const DISRUPTIVE: ReadonlySet<string> = new Set(['stop', 'demote', 'migrate_to']);

/**
 * Returns the nodes whose failures keep a resource off `node`: that node itself, and those on which the agent returned
 * "not configured", which bans a resource everywhere.
 */
export function nodesToClear({ status }: ClusterInformation, resource: string, node: string): string[] {
  const isFatal = ({ id, operations }: ResourceHistory) =>
    id === resource && operations.some(({ rcCode }) => rcCode === OCF.notConfigured);
  return status.nodes
    .filter(({ name, resources }) => name === node || resources.some(isFatal))
    .map(({ name }) => name);
}

/** Returns the policy engine input as it would be after a cleanup on these nodes and a probe that finds nothing. */
export function afterCleanup(
  input: ClusterInformation,
  resource: string,
  nodes: readonly string[],
): ClusterInformation {
  const isCount = (name = '') =>
    ['fail-count', 'last-failure'].some((each) => name.startsWith(`${each}-${resource}#`));
  const cleaned = (node: NodeState): NodeState => ({
    ...node,
    transientAttributes: node.transientAttributes.map((block) => ({
      ...block,
      pairs: block.pairs.filter(({ name }) => !isCount(name)),
    })),
    resources: node.resources.map((each) => (each.id === resource ? foundStopped(each) : each)),
  });
  const all = input.status.nodes.map((each) => (nodes.includes(each.name) ? cleaned(each) : each));
  return { ...input, status: { ...input.status, nodes: all } };
}

function foundStopped({ id, class: standard, provider, type }: ResourceHistory): ResourceHistory {
  const probe = {
    id: `${id}_last_0`,
    operation: 'monitor',
    operationKey: `${id}_monitor_0`,
    intervalMs: 0,
    callId: 1,
    rcCode: OCF.notRunning,
    opStatus: OP_STATUS.done,
    transitionKey: `0:0:${OCF.notRunning}:trial`,
  };
  return { id, class: standard, ...(provider === undefined ? {} : { provider }), type, operations: [probe] };
}

/** Returns the resources that a graph stops, demotes or migrates, apart from those that only support `retried`. */
export function disruptedBy(
  { synapses }: ActionGraph,
  { configuration }: ClusterInformation,
  retried: string,
): Set<string> {
  const supporting = supportingMembers(configuration, retried);
  const disruptive = synapses.filter(
    ({ action }) => action.kind === 'resource' && DISRUPTIVE.has(action.operation),
  );
  return new Set(
    disruptive.flatMap(({ action }) => action.resource?.id ?? []).filter((id) => !supporting.includes(id)),
  );
}

export function startsOn({ synapses }: ActionGraph, resource: string, node: string): boolean {
  return synapses.some(
    ({ action }) =>
      action.operation === 'start' &&
      [action.resource?.id, resourceIdOf(action.resource?.id ?? '')].includes(resource) &&
      executingNode(action) === node,
  );
}
