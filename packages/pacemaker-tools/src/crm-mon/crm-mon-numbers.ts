import type { ClusterOptions, NodeInstance } from '@holdfast/policy-engine';
import { nodeStateText } from '@holdfast/simulate';
import { type Cluster, nodeNumber } from '../cluster.ts';

/** `Node n1: online` */
export function nodeText(node: NodeInstance, options: ClusterOptions): string {
  return `${kindOf(node)} ${node.name}: ${nodeStateText(node, options)}`;
}

/** `Node n1 (1): online`, and of a configuration in a file the features that the node has. */
export function detailedNode(node: NodeInstance, options: ClusterOptions, cluster: Cluster): string {
  const features = featureSet(node, cluster);
  const more = features === undefined ? '' : `, feature set ${features}`;
  const number = nodeNumber(cluster, node.name);
  return `${kindOf(node)} ${node.name} (${number}): ${nodeStateText(node, options)}${more}`;
}

function kindOf({ isGuest, isRemote }: NodeInstance): string {
  return isGuest ? 'GuestNode' : isRemote ? 'RemoteNode' : 'Node';
}

/** Nodes of Pacemaker tell it by an attribute, since 3.15.1. */
function featureSet({ name, online, isGuest, isRemote }: NodeInstance, cluster: Cluster): string | undefined {
  if (!cluster.written?.() || !online || isGuest || isRemote) return undefined;
  return cluster.attributesOf(name)['#feature-set'] ?? '<3.15.1';
}

/** The text with the number of each node that stands above its attributes, operations or failures. */
export function withNumbers(text: string, cluster: Cluster): string {
  const title = /^( *\* Node: )(\S+):$/gm;
  return text.replace(
    title,
    (_, start: string, name: string) => `${start}${name} (${nodeNumber(cluster, name)}):`,
  );
}
