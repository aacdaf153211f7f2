import type { AccessNode } from '@holdfast/access';
import { formatCib, readXml, type XmlElement } from '@holdfast/formats';
import { CIB_SCHEMA, type ClusterInformation } from '@holdfast/model';
import type { PreviewAnswer } from '@holdfast/protocol';
import { type Cluster, sendRequest } from '../cluster.ts';
import { type CommandCall, isFromAgent } from '../command-call.ts';
import { currentState } from '../last-known-state.ts';
import { LEADER_TIMEOUT_MS, type LeaderWait } from '../leader-wait.ts';
import { shownConfiguration, shownInformation } from './shown-cib.ts';

/** Returns this node's configuration as a CIB with an empty status section. */
export function configurationDocument(cluster: Cluster): XmlElement {
  const configuration = shownConfiguration(cluster);
  const header = { 'validate-with': CIB_SCHEMA };
  return readXml(formatCib({ header, configuration, status: { nodes: [], tickets: [] } }));
}

/**
 * Returns the full CIB: the configuration and the leader's view of the status.
 * @param wait carries the query across elections @throws CommandFailure
 */
export async function cibDocument(cluster: Cluster, wait?: LeaderWait): Promise<XmlElement> {
  if (wait) return documentOf(cluster, await wait.leaderState());
  return documentOf(cluster, ((await sendRequest(cluster, { kind: 'preview' })) as PreviewAnswer).now);
}

/** Returns whether a query gets the node's own copy unasked. An agent never does, because it acts on the answer. */
export function getsOwnCopy(call: CommandCall, cluster: Cluster): boolean {
  return !isFromAgent(call) && cluster.staleState?.() !== undefined;
}

/** Like `cibDocument`, but uses this node's last known status unless a leader responds promptly. */
export async function localCibDocument(cluster: Cluster): Promise<XmlElement> {
  if (cluster.fileHeader?.()) return cibDocument(cluster);
  const status = await cluster.status();
  const { information, isCurrent } = await currentState(cluster, status, LEADER_TIMEOUT_MS);
  if (isCurrent) return documentOf(cluster, information);
  const header = {
    'have-quorum': status.quorate ? '1' : '0',
    ...(status.leader === null ? {} : { 'dc-uuid': status.leader }),
  };
  return documentOf(cluster, { ...information, header });
}

/** Returns the CIB of the local configuration and the given status. */
export function documentOf(cluster: Cluster, information: ClusterInformation): XmlElement {
  return readXml(formatCib(shownInformation(cluster, information)));
}

/** Returns the first element in document order that matches the predicate, including the root. */
export function findElement(
  root: XmlElement,
  isWanted: (element: XmlElement) => boolean,
): XmlElement | undefined {
  if (isWanted(root)) return root;
  for (const child of root.children) {
    const found = findElement(child, isWanted);
    if (found) return found;
  }
  return undefined;
}

/** Returns the element of the document that an XPath has selected. */
export function elementOf(root: XmlElement, node: AccessNode): XmlElement {
  const parent = node.parentElement;
  if (!parent) return root;
  return elementOf(root, parent).children[parent.childNodes.indexOf(node)] as XmlElement;
}
