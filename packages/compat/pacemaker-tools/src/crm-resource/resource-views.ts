import { formatCib, formatXml, readXml, type XmlElement } from '@holdfast/formats';
import { type Configuration, EMPTY_CONFIGURATION, primitivesOf, type Resource } from '@holdfast/model';
import { type ClusterState, unpackCluster } from '@holdfast/policy-engine';
import type { PreviewAnswer } from '@holdfast/protocol';
import { formatSection, primitiveLine, resourceLines, statusLine } from '@holdfast/what-if';
import { configurationDocument, findElement } from '../cib/cib-document.ts';
import { type Cluster, sendRequest } from '../cluster.ts';
import { withUnreported } from '../last-known-state.ts';
import { shownState } from '../node-view.ts';

/** Returns the leader's view of the cluster or, where that is allowed, the last known one. @throws CommandFailure */
export async function stateOf(cluster: Cluster): Promise<ClusterState> {
  const stale = cluster.staleState?.();
  if (stale) return unpackCluster(stale);
  const answer = (await sendRequest(cluster, { kind: 'preview' })) as PreviewAnswer;
  const status = await cluster.status();
  return shownState(withUnreported(answer, status), status);
}

/** Lists every resource with its state. As in Pacemaker, the node of a single instance is omitted. */
export async function resourceList(cluster: Cluster): Promise<string> {
  const lines = resourceLines({ state: await stateOf(cluster), pending: true, omitNodes: true }, 'all');
  return formatSection(statusLine('Full List of Resources:', lines));
}

/** Lists the ids of all primitive instances (`--list-raw`). */
export async function instanceNames(cluster: Cluster): Promise<string[]> {
  const { allResources } = await stateOf(cluster);
  return allResources.flatMap((each) => (each.isPrimitive ? [each.id] : []));
}

/** Returns a resource's XML. Unless `isRaw`, a primitive's template is merged into it. */
export async function configuredXml(cluster: Cluster, { id }: Resource, isRaw: boolean): Promise<string> {
  const merged = isRaw
    ? undefined
    : (await stateOf(cluster)).allResources.find(({ configured }) => configured.id === id)?.configured;
  if (merged?.kind === 'primitive' && merged.template !== undefined) {
    const { template: _, ...own } = merged;
    const configuration = { ...EMPTY_CONFIGURATION, resources: [own] };
    return elementText(
      readXml(formatCib({ header: {}, configuration, status: { nodes: [], tickets: [] } })),
      id,
    );
  }
  return elementText(configurationDocument(cluster), id);
}

function elementText(document: XmlElement, id: string): string {
  const element = findElement(document, ({ attributes }) => attributes.id === id);
  return element ? formatXml(element) : '';
}

/** Formats a resource's state and XML configuration (`--query-xml`). */
export async function resourceXmlText(cluster: Cluster, resource: Resource, isRaw: boolean): Promise<string> {
  const ids = new Set(primitivesOf(resource).map(({ id }) => id));
  const state = await stateOf(cluster);
  // Stopped instances are omitted for a group, clone or bundle.
  const lines = state.allResources
    .filter((each) => each.isPrimitive && ids.has(each.configured.id))
    .filter((each) => resource.kind === 'primitive' || each.runningOn.length > 0)
    .map((each) => `${primitiveLine(each, { state, pending: true }).text}\n`);
  return `${lines.join('')}Resource XML:\n${await configuredXml(cluster, resource, isRaw)}`;
}

/** Formats the location and colocation constraints of a resource (`--constraints`). */
export function constraintLines({ constraints }: Configuration, { id }: Resource): string {
  const locations = (resource: string, indent: string): string[] => {
    const own = constraints.flatMap((each) => {
      if (each.kind !== 'location' || each.resource !== resource || each.node === undefined) return [];
      return [`${indent}  * Node ${each.node} (score=${each.score}, id=${each.id}, rsc=${resource})`];
    });
    return own.length === 0 ? [] : [`${indent}${indent === '' ? '' : '* '}Locations:`, ...own];
  };
  const pairs = constraints.flatMap((each) => (each.kind === 'colocation' ? [each] : []));
  const list = (title: string, lines: readonly string[]) => (lines.length === 0 ? [] : [title, ...lines]);
  const role = (word: string, text: string | undefined) =>
    text === undefined ? '' : `, ${word} role=${text}`;
  const lines = [
    ...locations(id, ''),
    ...list(
      `Resources ${id} is colocated with:`,
      pairs
        .filter((each) => each.resource === id)
        .flatMap(({ withResource = '', withRole, score, id: name }) => [
          `  * ${withResource} (score=${score}${role('with', withRole)}, id=${name})`,
          ...locations(withResource, '    '),
        ]),
    ),
    ...list(
      `Resources colocated with ${id}:`,
      pairs
        .filter((each) => each.withResource === id)
        .flatMap(({ resource = '', withRole, score, id: name }) => [
          `  * ${resource} (score=${score}${role('needs', withRole)}, id=${name})`,
          ...locations(resource, '    '),
        ]),
    ),
  ];
  return lines.map((line) => `${line}\n`).join('');
}
