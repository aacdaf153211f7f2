import {
  type Configuration,
  type Entity,
  entitiesOf,
  factsOf,
  type Group,
  objectsIn,
  type Primitive,
  type Resource,
} from '@holdfast/model';
import { canonicalStatement } from './canonical-statement.ts';
import { parseStatement } from './parse-statements.ts';
import { NotPrintable } from './print-attributes.ts';
import { type PrintOptions, printStatement, printXmlStatement, printXmlTopology } from './print-statement.ts';
import type { Statement } from './statement.ts';

/** A configuration object and the statement that defines it. */
export interface ShownObject {
  readonly id: string;
  readonly statement: Statement;
  /** The entity that is, or contains, the object. */
  readonly entity: Entity;
}

/** Options that select and order the objects to print. */
export interface ShowOptions extends PrintOptions {
  /** Show only the objects for which this is true. @default all */
  readonly filter?: (shown: ShownObject) => boolean;
  /** Order within each kind: `by-id` sorts by id, and `by-kind` keeps the configuration order. @default by-id */
  readonly sorted?: 'by-id' | 'by-kind';
  /** For `by-kind`, an order of ids to use instead of the configuration order. */
  readonly order?: readonly string[];
}

/** The print order of statement kinds. All constraints share one rank, so they are sorted together by id. */
const RANK: Readonly<Record<Statement['kind'], number>> = {
  node: 0,
  template: 1,
  primitive: 2,
  monitor: 2,
  bundle: 3,
  group: 4,
  clone: 5,
  tag: 7,
  constraint: 8,
  'fencing-topology': 10,
  options: 12,
  'resource-defaults': 13,
  'operation-defaults': 14,
  acl: 15,
  alert: 16,
  xml: 17,
};

/** Prints the whole configuration as newline-terminated statements that parse back to the same configuration. */
export function printConfiguration(configuration: Configuration, options: ShowOptions = {}): string {
  const chosen = showObjects(configuration).filter(options.filter ?? (() => true));
  const shown = options.order ? inOrder(chosen, options.order) : chosen;
  const nodes = configuration.nodes.map(({ name }) => name);
  const isReferenced = options.isReferenced ?? referencedIds(configuration);
  const sorted = sortShown(shown, options.sorted ?? 'by-id');
  return sorted.map((each) => `${printObject(each, { nodes, ...options, isReferenced })}\n`).join('');
}

/** Lists all objects in configuration order. Members of groups, clones and bundles are separate objects. */
export function showObjects(configuration: Configuration): ShownObject[] {
  const shown: ShownObject[] = [];
  const { fencingTopology } = configuration;
  for (const entity of entitiesOf(configuration)) {
    if (entity.kind !== 'fencing-level') shown.push(...showEntity(entity));
    else if (entity.value === fencingTopology[0])
      shown.push({
        id: 'fencing_topology',
        entity,
        statement: { kind: 'fencing-topology', levels: fencingTopology },
      });
  }
  return shown;
}

function showEntity(entity: Exclude<Entity, { kind: 'fencing-level' }>): ShownObject[] {
  const one = (id: string | undefined, statement: Statement): ShownObject[] => [
    { id: id ?? '', statement, entity },
  ];
  switch (entity.kind) {
    case 'resource':
      return showResource(entity.value);
    case 'node':
      return one(entity.value.id, { kind: 'node', node: entity.value });
    case 'template':
      return one(entity.value.id, { kind: 'template', template: entity.value });
    case 'constraint':
      return one(entity.value.id, { kind: 'constraint', constraint: entity.value });
    case 'tag':
      return one(entity.value.id, { kind: 'tag', tag: entity.value });
    case 'alert':
      return one(entity.value.attributes.id, { kind: 'alert', alert: entity.value });
    case 'acl':
      return one(entity.value.attributes.id, { kind: 'acl', acl: entity.value });
    default:
      return one(entity.value.id, { kind: entity.kind, block: entity.value });
  }
}

function showResource(resource: Resource): ShownObject[] {
  const own = (statement: Statement): ShownObject => ({
    id: resource.id,
    statement,
    entity: { kind: 'resource', value: resource },
  });
  switch (resource.kind) {
    case 'primitive':
      return [own({ kind: 'primitive', primitive: resource })];
    case 'group':
      return [
        ...resource.members.flatMap(showResource),
        own({ kind: 'group', group: { ...resource, members: resource.members.map((each) => each.id) } }),
      ];
    case 'clone':
      return [
        ...showResource(resource.child as Primitive | Group),
        own({ kind: 'clone', clone: { ...resource, child: resource.child.id } }),
      ];
    case 'bundle': {
      const { child, ...rest } = resource;
      return [
        ...(child ? showResource(child) : []),
        own({ kind: 'bundle', bundle: child ? { ...rest, child: child.id } : rest }),
      ];
    }
  }
}

function inOrder(shown: readonly ShownObject[], order: readonly string[]): ShownObject[] {
  const places = new Map(order.map((id, place) => [id, place]));
  return [...shown].sort((a, b) => (places.get(a.id) ?? 0) - (places.get(b.id) ?? 0));
}

function sortShown(shown: readonly ShownObject[], sorted: 'by-id' | 'by-kind'): ShownObject[] {
  return [...shown].sort((a, b) => {
    const byRank = RANK[a.statement.kind] - RANK[b.statement.kind] || secondaryRank(a) - secondaryRank(b);
    if (byRank !== 0 || sorted === 'by-kind') return byRank;
    return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
  });
}

/** Sorts ticket constraints after other constraints, and ACL users and groups after roles. */
function secondaryRank({ statement }: ShownObject): number {
  if (statement.kind === 'constraint') return statement.constraint.kind === 'ticket' ? 1 : 0;
  return statement.kind === 'acl' && statement.acl.name !== 'acl_role' ? 1 : 0;
}

/** Prints one object in crm syntax, or as XML if crm syntax cannot express it exactly. */
export function printObject(shown: ShownObject, options: PrintOptions = {}): string {
  try {
    const text = printStatement(shown.statement, options);
    // A carriage return does not survive in a file, whose line endings are normalized.
    if (!text.includes('\r') && (isPlain(shown.statement) || roundTrips(shown.statement, options)))
      return text;
  } catch (error) {
    if (!(error instanceof NotPrintable)) throw error;
  }
  if (shown.statement.kind === 'fencing-topology') return printXmlTopology(shown.statement.levels, options);
  return printXmlStatement(shown.entity, options);
}

/** Returns whether a statement is certain to parse back: it is no constraint, and none of its names is like syntax. */
function isPlain(statement: Statement): boolean {
  const isWord = (name: unknown) => typeof name !== 'string' || /^[\w#][\w.@-]*$/.test(name);
  return (
    statement.kind !== 'constraint' &&
    objectsIn(statement).every(
      ({ id, name, type, provider, attribute, valueSource, value }) =>
        [id, name, type, provider, attribute].every(isWord) && (valueSource === undefined || isWord(value)),
    )
  );
}

/** Returns whether the printed text parses back to the statement. */
function roundTrips(statement: Statement, options: PrintOptions): boolean {
  try {
    const text = printStatement(statement, { ...options, hide: [] });
    return canonicalStatement(parseStatement(text).statement) === canonicalStatement(statement);
  } catch {
    return false;
  }
}

/** Returns a test for the inner ids that other parts of the configuration refer to. */
export function referencedIds(configuration: Configuration): (id: string) => boolean {
  const found = new Set<string>();
  for (const entity of entitiesOf(configuration))
    for (const { id, accepts } of factsOf(entity).references)
      if (!accepts.includes('resource') || accepts.includes('operations')) found.add(id);
  return (id) => found.has(id);
}
