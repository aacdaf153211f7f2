import { formatCib, readXml, type XmlElement } from '@holdfast/formats';
import type { PreviewAnswer } from '@holdfast/protocol';
import { ask, type Cluster } from '../cluster.ts';

/** The configuration as this member has it, in the reference's document. */
export function configurationDocument(cluster: Cluster): XmlElement {
  const { configuration } = cluster.configuration();
  const header = { 'validate-with': 'pacemaker-3.9' };
  return readXml(formatCib({ header, configuration, status: { nodes: [], tickets: [] } }));
}

/** The same with what the leader knows of the nodes. @throws CommandFailure */
export async function cibDocument(cluster: Cluster): Promise<XmlElement> {
  const { now } = (await ask(cluster, { kind: 'preview' })) as PreviewAnswer;
  // The leader's view has options as the policy engine is to see them, not as they were written.
  return readXml(formatCib({ ...now, configuration: cluster.configuration().configuration }));
}

/** An element of the document anywhere below another one. */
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
