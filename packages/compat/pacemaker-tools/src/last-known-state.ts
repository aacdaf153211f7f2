import {
  type ClusterInformation,
  isPrivateAttribute,
  type NodeState,
  type OperationRecord,
  type ResourceHistory,
} from '@holdfast/model';
import {
  type CopyReport,
  lacksMajority,
  type NodeReport,
  type PreviewAnswer,
  type ResourceReport,
  type StateAnswer,
  type StatusReport,
  withBundlesSplit,
} from '@holdfast/protocol';
import { type Cluster, failure } from './cluster.ts';
import { isLeaderless, responseWithin } from './leader-wait.ts';

/**
 * Returns the leader's view of the cluster or, without a leader, this node's last known state, because operators need
 * the status most when quorum is lost.
 * @param timeoutMs how long to wait for the leader; by default until the request fails
 * @throws CommandFailure if the leader rejects the request
 */
export async function currentState(
  cluster: Cluster,
  status: StatusReport,
  timeoutMs?: number,
): Promise<StateAnswer> {
  // Monitoring systems allow a check only a few seconds, so do not wait for a leader that cannot be elected.
  if (!isCutOff(cluster, status)) {
    const response = await (timeoutMs === undefined
      ? cluster.request({ kind: 'preview' })
      : responseWithin(cluster, { kind: 'preview' }, timeoutMs));
    if (response?.ok)
      return { information: withUnreported(response.value as PreviewAnswer, status), isCurrent: true };
    if (response && !isLeaderless(response.error)) throw failure(response.error);
  }
  // The last report of a leader may list nodes as online that this node can no longer reach.
  const reachable = new Set(cluster.nodes().flatMap(({ name, online }) => (online ? [name] : [])));
  const isOnline = ({ name, state }: NodeReport) =>
    reachable.has(name) && (state === 'online' || state === 'pending');
  return { information: lastKnown(cluster, status, isOnline), isCurrent: false };
}

/**
 * Returns the leader's view. A node that has not reported to it yet, as after an election, has no history there. It gets
 * the instances that may run on it, because a resource that is shown as stopped invites a start by hand.
 */
export function withUnreported(
  { now, unreported = [] }: PreviewAnswer,
  status: StatusReport,
): ClusterInformation {
  const nodes = now.status.nodes.map((node) => {
    if (!unreported.includes(node.name) || node.resources.length > 0) return node;
    const resources = status.resources.map((each) => ({ ...each, lastSeen: unseenInstances(each) }));
    return { ...node, resources: historiesOn(node.name, { ...status, resources }), hasHistory: true };
  });
  return { ...now, status: { ...now.status, nodes } };
}

/** Returns an instance for each node that has not confirmed that the resource is stopped there. */
export function unseenInstances({ id, mayRunOn = [] }: ResourceReport): CopyReport[] {
  return mayRunOn.map((node) => ({ id, node, role: 'Unknown', failed: false }));
}

/** Returns whether this node reaches too few voters to elect a leader. A CIB file always provides its own state. */
export function isCutOff(cluster: Cluster, status: StatusReport): boolean {
  return !cluster.fileHeader?.() && lacksMajority(status);
}

/** Like `currentState`, for callers that show either kind of state. @throws CommandFailure */
export async function currentInformation(
  cluster: Cluster,
  status: StatusReport,
): Promise<ClusterInformation> {
  return (await currentState(cluster, status)).information;
}

/** Builds the policy engine's input from a status report. `isOnline` selects the nodes that count as online. */
export function lastKnown(
  cluster: Cluster,
  status: StatusReport,
  isOnline: (node: NodeReport) => boolean,
): ClusterInformation {
  const { configuration } = cluster.configuration();
  const members = status.nodes.filter(({ witness }) => !witness);
  const nodes = members.map((node): NodeState => {
    const { name, state } = node;
    const isUp = isOnline(node);
    // The ids are those of the leader's view, because ACLs may select elements by id.
    const pairs = Object.entries(cluster.attributesOf(name))
      .filter(([key]) => !isPrivateAttribute(key))
      .map(([key, value]) => ({ id: `status-${name}-${key}`, name: key, value }));
    return {
      id: name,
      name,
      inCcm: String(isUp),
      crmd: isUp ? 'online' : 'offline',
      join: isUp ? (state === 'pending' ? 'pending' : 'member') : 'down',
      // A node that is lost but not fenced, or whose state is unknown, may still be running its resources.
      expected: state === 'offline' || state === 'fenced' ? 'down' : 'member',
      transientAttributes: pairs.length === 0 ? [] : [{ id: `status-${name}`, rules: [], pairs }],
      resources: historiesOn(name, status),
      hasHistory: true,
    };
  });
  // A node may have no entry in the configuration, so add the missing entries.
  const added = nodes
    .filter(({ name }) => !configuration.nodes.some((each) => each.name === name))
    .map(({ id, name }) => ({ id, name, attributes: [], utilization: [] }));
  return {
    header: {},
    configuration: { ...configuration, nodes: [...configuration.nodes, ...added] },
    status: { nodes, tickets: [] },
  };
}

/** Synthesizes the smallest operation history for a node that reproduces the status report. */
function historiesOn(node: string, { resources, failures }: StatusReport): ResourceHistory[] {
  return withBundlesSplit(resources).flatMap(({ id: resource, agent, copies = [], lastSeen = [] }) => {
    const [standard = '', ...names] = agent.split(':');
    const type = names.pop() ?? '';
    const [provider] = names;
    const active = [...copies, ...lastSeen].filter((each) => each.node === node && each.role !== 'Stopped');
    const failed = failures.filter((each) => each.node === node && each.resource === resource);
    const found = active.length > 0 ? active : failed.slice(0, 1).map(() => undefined);
    return found.map((instance) => {
      const id = instance?.id ?? resource;
      const steps = instance ? ['start', ...(instance.role === 'Promoted' ? ['promote'] : [])] : ['stop'];
      const last = failed.at(-1);
      const operations = steps.map((operation, at) => record(id, operation, { callId: at + 2, rcCode: 0 }));
      // If the instance has recovered, the failure is ordered before its start.
      const callId = instance?.failed ? steps.length + 2 : 1;
      if (last)
        operations.push({
          ...record(id, last.operation, { callId, rcCode: last.rcCode }),
          id: `${id}_last_failure_0`,
          exitReason: last.exitReason ?? '',
          lastRcChange: Math.floor(last.atMs / 1000),
        });
      return { id, class: standard, ...(provider ? { provider } : {}), type, operations };
    });
  });
}

function record(
  resource: string,
  operation: string,
  result: Pick<OperationRecord, 'callId' | 'rcCode'>,
): OperationRecord {
  const operationKey = `${resource}_${operation}_0`;
  return { id: operationKey, operation, operationKey, intervalMs: 0, opStatus: 0, ...result };
}
