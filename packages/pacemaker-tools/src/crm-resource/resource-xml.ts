import type { XmlOutput } from '@holdfast/formats';
import type { Configuration, Constraint, Resource } from '@holdfast/model';
import { primitivesOf } from '@holdfast/model';
import type { Cluster } from '../cluster.ts';
import { resourcesXml } from '../crm-mon/crm-mon-xml.ts';
import { activeCopies } from './resource-moves.ts';
import { configuredXml } from './resource-views.ts';

/** Questions of `crm_resource` that are answered as a document, too. */
export const QUESTIONS_IN_XML = [
  'list',
  'list-raw',
  'locate',
  'query-xml',
  'query-xml-raw',
  'get-parameter',
  'constraints',
] as const;

/** A question about a resource, or about all of them. */
export interface XmlQuestion {
  readonly question: (typeof QUESTIONS_IN_XML)[number];
  readonly id: string;
  /** Absent: all resources. */
  readonly resource?: Resource | undefined;
  /** The resource, or what it is in, to which constraints are written. */
  readonly top?: Resource | undefined;
  /** Name of the value that is asked for. */
  readonly parameter: string;
  /** The answer as a text. */
  readonly told: string;
}

/** Elements of the document, in the reference's order. */
export async function questionXml(cluster: Cluster, asked: XmlQuestion): Promise<readonly XmlOutput[]> {
  const { question, id, resource, top = resource, parameter, told } = asked;
  const lines = told.split('\n').filter((line) => line !== '');
  const items = (name: string, item: string, texts: readonly string[]): XmlOutput[] => {
    const children = texts.map((text) => element('item', { name: item }, [], text));
    return [element('list', { name, count: String(texts.length) }, children)];
  };
  if (question === 'list-raw') return items('resource names', 'resource', lines);
  if (question === 'get-parameter')
    return told === '' ? [] : items('attributes', parameter, [told.trimEnd()]);
  if (question === 'list' || !resource || !top)
    return [element('resources', {}, resourcesXml((await cluster.status()).resources, cluster, 0))];
  if (question === 'constraints')
    return [element('constraints', {}, constraintsXml(cluster.configuration().configuration, top.id))];
  if (question === 'locate') {
    const copies = await activeCopies(cluster, resource);
    const promoted = new Set(copies.flatMap(({ node, role }) => (role === 'Promoted' ? [node] : [])));
    const nodes = [...new Set(copies.map(({ node }) => node))];
    const children = nodes.map((node) =>
      element('node', promoted.has(node) ? { state: 'promoted' } : {}, [], node),
    );
    return [element('nodes', { resource: id }, children)];
  }
  const own = new Set(primitivesOf(resource).map((each) => each.id));
  const reports = (await cluster.status()).resources.filter((each) => own.has(each.id));
  const isWhole = resource.kind === 'group' || resource.kind === 'clone';
  const depth = isWhole ? (reports[0]?.parents.indexOf(id) ?? 0) : Number.POSITIVE_INFINITY;
  const text = await configuredXml(cluster, resource, question === 'query-xml-raw');
  return [
    element('resource_config', {}, [
      ...resourcesXml(reports, cluster, depth),
      { ...element('xml', {}, [], text), isCharacterData: true },
    ]),
  ];
}

function constraintsXml({ constraints }: Configuration, id: string): XmlOutput[] {
  const locations = (resource: string): XmlOutput[] =>
    constraints.flatMap((each) => {
      if (each.kind !== 'location' || each.resource !== resource || each.node === undefined) return [];
      return [element('rsc_location', { node: each.node, rsc: resource, id: each.id, score: each.score })];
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
  return element('rsc_colocation', {
    id,
    rsc: resource,
    'with-rsc': withResource,
    score,
    'node-attribute': nodeAttribute,
    'rsc-role': role,
    'with-rsc-role': withRole,
  });
}

function element(
  name: string,
  attributes: XmlOutput['attributes'],
  children: readonly XmlOutput[] = [],
  text = '',
): XmlOutput {
  return { name, attributes, children, ...(text === '' ? {} : { text }) };
}
