import { type ClusterInformation, isPrivateAttribute, TRANSIENT_UTILIZATION } from '@holdfast/model';
import { type ClusterState, unpackCluster } from '@holdfast/policy-engine';
import type { NodeReport, StatusReport } from '@holdfast/protocol';
import type { StatusContext } from '@holdfast/what-if';
import { type Cluster, nodeNumber } from './cluster.ts';
import { timeText } from './time-text.ts';

/** Returns the state to print. An unmonitored exit is shown as a failure, although no operation records it. */
export function shownState(information: ClusterInformation, { resources }: StatusReport): ClusterState {
  const state = unpackCluster(information);
  const exits = new Map(resources.map(({ id, exitedOn }) => [id, exitedOn]));
  for (const instance of state.allResources)
    if (instance.runningOn.some(({ name }) => exits.get(instance.configured.id)?.includes(name)))
      instance.failed = true;
  return state;
}

/** Returns the options with which Pacemaker's programs print a status: numeric node ids and local time. */
export function statusContext(cluster: Cluster, state: ClusterState): StatusContext {
  const nodeId: StatusContext['nodeId'] = ({ kind, id, name }) =>
    kind === 'cluster' ? nodeNumber(cluster, name) : id;
  return { state, pending: true, nodeId, formatTime: timeText };
}

/** Returns a node's state as Pacemaker's flags, in Pacemaker's order, which scripts rely on. */
export function nodeFlags({ state, standby, standbyOnFail = false, maintenance }: NodeReport) {
  return {
    online: state === 'online',
    standby,
    standby_onfail: standbyOnFail,
    maintenance,
    pending: state === 'pending',
    unclean: state === 'unclean' || state === 'unknown',
    shutdown: false,
    expected_up: state === 'online' || state === 'pending',
  };
}

/** Returns a node's transient attributes, without fail counts, failure times, utilization and private attributes. */
export function shownAttributes(cluster: Cluster, node: string): [name: string, value: string][] {
  return Object.entries(cluster.attributesOf(node)).filter(
    ([name]) =>
      !/^(fail-count|last-failure)-/.test(name) &&
      !isPrivateAttribute(name) &&
      !name.startsWith(TRANSIENT_UTILIZATION),
  );
}
