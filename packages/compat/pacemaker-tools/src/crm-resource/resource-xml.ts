import { type XmlOutput, xml } from '@holdfast/formats';
import type { Configuration, Constraint, Resource } from '@holdfast/model';
import { resourceXml, statusXml } from '@holdfast/what-if';
import type { Cluster } from '../cluster.ts';
import { statusContext } from '../node-view.ts';
import { runningInstances } from './resource-moves.ts';
import { configuredXml, instanceNames, stateOf } from './resource-views.ts';

/** The `crm_resource` queries that `queryXml` can format as XML. */
export const XML_QUERIES = [
  'list',
  'list-raw',
  'locate',
  'query-xml',
  'query-xml-raw',
  'get-parameter',
  'constraints',
] as const;

/** A query about one resource or about all of them. */
export interface XmlQuery {
  readonly query: (typeof XML_QUERIES)[number];
  readonly id: string;
  /** Absent for a query about all resources. */
  readonly resource?: Resource | undefined;
  /** The top-level resource that contains `resource`. Constraints refer to this one. */
  readonly top?: Resource | undefined;
  /** Name of the parameter for `--get-parameter`. */
  readonly parameter: string;
  /** The text output of the same query. */
  readonly textOutput: string;
}

/** Returns the XML elements for a query, in Pacemaker's order. */
export async function queryXml(cluster: Cluster, request: XmlQuery): Promise<readonly XmlOutput[]> {
  const { query, id, resource, top = resource, parameter, textOutput } = request;
  const items = (name: string, item: string, texts: readonly string[]): XmlOutput[] => {
    const children = texts.map((text) => ({ ...xml('item', { name: item }), text }));
    return [xml('list', { name, count: String(texts.length) }, children)];
  };
  if (query === 'list-raw') return items('resource names', 'resource', await instanceNames(cluster));
  if (query === 'get-parameter')
    return textOutput === '' ? [] : items('attributes', parameter, [textOutput.trimEnd()]);
  if (query === 'list' || !resource || !top)
    return statusXml(statusContext(cluster, await stateOf(cluster)), { resources: true });
  if (query === 'constraints')
    return [xml('constraints', {}, constraintsXml(cluster.configuration().configuration, top.id))];
  if (query === 'locate') {
    const instances = await runningInstances(cluster, resource);
    const promoted = new Set(instances.flatMap(({ node, role }) => (role === 'Promoted' ? [node] : [])));
    const nodes = [...new Set(instances.map(({ node }) => node))];
    const children = nodes.map((node) => ({
      ...xml('node', promoted.has(node) ? { state: 'promoted' } : {}),
      text: node,
    }));
    return [xml('nodes', { resource: id }, children)];
  }
  const context = statusContext(cluster, await stateOf(cluster));
  const instances = context.state.allResources.filter(({ configured }) => configured.id === resource.id);
  const running = instances.filter(({ runningOn }) => runningOn.length > 0);
  const shown = running.length > 0 ? running : instances.slice(0, 1);
  const text = await configuredXml(cluster, resource, query === 'query-xml-raw');
  return [
    xml('resource_config', {}, [
      ...shown.map((each) => resourceXml(each, context)),
      { ...xml('xml'), text, isCharacterData: true },
    ]),
  ];
}

function constraintsXml({ constraints }: Configuration, id: string): XmlOutput[] {
  const locations = (resource: string): XmlOutput[] =>
    constraints.flatMap((each) => {
      if (each.kind !== 'location' || each.resource !== resource || each.node === undefined) return [];
      return [xml('rsc_location', { node: each.node, rsc: resource, id: each.id, score: each.score })];
    });
  const pairs = constraints.flatMap((each) => (each.kind === 'colocation' ? [each] : []));
  return [
    ...locations(id),
    ...pairs
      .filter((each) => each.resource === id)
      .flatMap((each) => [pairXml(each), ...locations(each.withResource ?? '')]),
    ...pairs
      .filter((each) => each.withResource === id)
      .flatMap((each) => [pairXml(each), ...locations(each.resource ?? '')]),
  ];
}

function pairXml(pair: Extract<Constraint, { kind: 'colocation' }>): XmlOutput {
  const { id, resource, withResource, score, nodeAttribute, role, withRole } = pair;
  return xml('rsc_colocation', {
    id,
    rsc: resource,
    'with-rsc': withResource,
    score,
    'node-attribute': nodeAttribute,
    'rsc-role': role,
    'with-rsc-role': withRole,
  });
}
