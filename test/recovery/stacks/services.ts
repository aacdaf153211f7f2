import { readConfiguration } from '@holdfast/formats';
import type {
  AttributeBlock,
  ColocationConstraint,
  Constraint,
  OrderConstraint,
  Primitive,
  Resource,
} from '@holdfast/model';

/*
 * The judge's own reading of a configuration. It shares only the parser with the product, and understands only the
 * spellings that the table and the campaign use.
 */

/** A primitive, the instances of a cloned primitive, or a promoted role. */
export interface Service {
  readonly id: string;
  readonly agent: string;
  /** The number of nodes on which it runs if it can. */
  readonly limit: number;
  readonly isClone: boolean;
  /** Whether it is a clone without `interleave`, which waits for every instance of a clone that it starts after. */
  needsWholeClones: boolean;
  /** Whether its providers move for its sake. */
  readonly isCritical: boolean;
  readonly load: number;
  /** The services that must run on its node. */
  readonly colocated: Set<string>;
  /** The services that must run, anywhere, before it starts and until it has stopped. */
  readonly after: Set<string>;
  /** The services that must not run on its node. */
  readonly apart: Set<string>;
  /** The services that share any constraint with it, optional ones included. */
  readonly related: Set<string>;
  /** The members of its cloned group. The cluster places an instance of such a group whole or not at all. */
  readonly copy: Set<string>;
  readonly bannedFrom: Set<string>;
  needsTicket: boolean;
}

export interface Stack {
  readonly services: ReadonlyMap<string, Service>;
  /** The load that each node can carry. Absent if it is unlimited. */
  readonly capacities: ReadonlyMap<string, number>;
}

/** The services of each primitive, group and clone, in the order in which they start. */
type Members = ReadonlyMap<string, readonly Service[]>;

export const roleOf = (id: string) => `${id}#promoted`;

export function readStack(statements: string, dataNodes: number): Stack {
  const { resources, constraints, nodes } = readConfiguration(statements);
  const members = new Map<string, readonly Service[]>();
  for (const resource of resources) addResource(members, resource, dataNodes);
  for (const constraint of constraints) addConstraint(members, constraint);
  return {
    services: new Map([...members.values()].flat().map((each) => [each.id, each])),
    capacities: new Map(nodes.map(({ name, utilization }) => [name, Number(valueIn(utilization, 'memory'))])),
  };
}

function valueIn(blocks: readonly AttributeBlock[], name: string): string | undefined {
  return blocks.flatMap(({ pairs }) => pairs).find((pair) => pair.name === name)?.value;
}

function serviceOf({ id, type = '', meta, utilization }: Primitive, instances?: number): Service {
  return {
    id,
    agent: type,
    limit: instances ?? 1,
    isClone: instances !== undefined,
    needsWholeClones: false,
    isCritical: valueIn(meta, 'critical') !== 'false',
    load: Number(valueIn(utilization, 'memory') ?? 0),
    colocated: new Set(),
    after: new Set(),
    apart: new Set(),
    related: new Set(),
    copy: new Set(),
    bannedFrom: new Set(),
    needsTicket: false,
  };
}

function addResource(members: Map<string, readonly Service[]>, resource: Resource, dataNodes: number): void {
  if (resource.kind === 'bundle') throw new Error('the judge does not know bundles');
  const inner = resource.kind === 'clone' ? resource.child : resource;
  const primitives = inner.kind === 'group' ? inner.members : [inner];
  const instances = inner === resource ? undefined : Number(valueIn(resource.meta, 'clone-max') ?? dataNodes);
  const services = primitives.map((each) => serviceOf(each, instances));
  for (const [at, service] of services.entries()) {
    members.set(service.id, [service]);
    service.needsWholeClones = service.isClone && valueIn(resource.meta, 'interleave') !== 'true';
    if (service.isClone) for (const { id } of services) service.copy.add(id);
    if (at > 0) stackOn(service, services[at - 1] as Service);
  }
  members.set(resource.id, services);
  if (valueIn(resource.meta, 'promotable') !== 'true') return;
  const role = serviceOf({ ...(inner as Primitive), id: roleOf(inner.id), utilization: [] });
  stackOn(role, services[0] as Service);
  members.set(roleOf(resource.id), [role]);
}

function stackOn(dependent: Service, provider: Service): void {
  dependent.colocated.add(provider.id);
  dependent.after.add(provider.id);
  relate(dependent, provider);
}

function relate(one: Service, other: Service): void {
  one.related.add(other.id);
  other.related.add(one.id);
}

/** Returns the first and the last service of a resource, or its promoted role. */
function endsOf(members: Members, id = '', isPromoted = false): { first: Service; last: Service } {
  const services = members.get(isPromoted ? roleOf(id) : id);
  if (!services) throw new Error(`the judge does not know the resource "${id}"`);
  return { first: services[0] as Service, last: services.at(-1) as Service };
}

function addConstraint(members: Members, constraint: Constraint): void {
  if (constraint.kind === 'colocation') addColocation(members, constraint);
  else if (constraint.kind === 'order') addOrder(members, constraint);
  else if (constraint.kind === 'ticket') endsOf(members, constraint.resource).first.needsTicket = true;
  else if (constraint.score === '-INFINITY')
    endsOf(members, constraint.resource).first.bannedFrom.add(constraint.node ?? '');
}

function addColocation(
  members: Members,
  { resource, withResource, withRole, score }: ColocationConstraint,
): void {
  const dependent = endsOf(members, resource).first;
  const { first, last } = endsOf(members, withResource, withRole === 'Promoted');
  relate(dependent, last);
  if (score === 'INFINITY') dependent.colocated.add(last.id);
  if (score !== '-INFINITY') return;
  dependent.apart.add(first.id);
  first.apart.add(dependent.id);
}

function addOrder(members: Members, order: OrderConstraint): void {
  const provider = endsOf(members, order.first, order.firstAction === 'promote').last;
  const dependent = endsOf(members, order.then).first;
  relate(dependent, provider);
  const isMandatory = order.orderKind === 'Mandatory' || order.score === 'INFINITY';
  if (isMandatory && order.firstAction !== 'stop') dependent.after.add(provider.id);
}
