import {
  definitionsOf,
  hasRecord,
  idsOf,
  type NodeRecord,
  namesIn,
  provesStopped,
  type ReplicatedState,
  type ReportRegistry,
  type Retired,
  type Retirement,
  serviceKeys,
  wasPeer,
} from '@holdfast/cluster-state';
import {
  type AttributeBlock,
  type Configuration,
  type Constraint,
  type OrderConstraint,
  ownershipSubject,
  type Primitive,
  type Resource,
  removalMarkerId,
} from '@holdfast/model';

/** A transition orders the stops of at most this many deleted resources. The others are stopped in any order. */
const MAX_ORDERED = 500;

const STOPPED = { 'target-role': 'Stopped', 'is-managed': 'true', maintenance: 'false' };
const LEFT_RUNNING = { 'is-managed': 'false' };

export interface ActiveRetired extends Retired {
  /** Set if the log names an owner that reports no history of the resource, so that this node must probe it. */
  readonly needsProbe?: true;
}

/**
 * Returns the deleted primitives that may still be active. Either an admitted node reports an instance that is not
 * confirmed stopped, or the log names an owner that reports nothing, e.g. because its daemon exited before the start
 * arrived. Nothing else would probe that node.
 */
export function activeRetired(
  { retired, members, owners }: Pick<ReplicatedState, 'retired' | 'members' | 'owners'>,
  reports: ReportRegistry,
): ReadonlyMap<string, ActiveRetired> {
  const active = new Map<string, ActiveRetired>();
  if (retired.size === 0) return active;
  const add = (known: ActiveRetired) => {
    if (active.size < MAX_ORDERED) active.set(known.definition.id, known);
  };
  for (const { name, status, incarnation } of members.values()) {
    if (status !== 'admitted') continue;
    for (const history of reports.current(name, incarnation)?.histories.values() ?? []) {
      const { resource } = ownershipSubject(history.id);
      const known = retired.get(resource);
      if (known && history.copy !== undefined && !provesStopped(history)) add(known);
    }
  }
  for (const [instance, all] of owners) {
    const { resource } = ownershipSubject(instance);
    const known = retired.get(resource);
    if (known && all.some(({ node }) => reportsNoHistory(members.get(node), reports, instance)))
      add({ ...known, needsProbe: true });
  }
  return active;
}

/** Returns true if the node is admitted and has reported, but has no history for the owned instance. */
function reportsNoHistory(
  member: NodeRecord | undefined,
  reports: ReportRegistry,
  ownershipName: string,
): boolean {
  const entry = member?.status === 'admitted' && reports.current(member.name, member.incarnation);
  return entry ? !hasRecord(entry, ownershipName) : false;
}

/**
 * Adds the deleted resources that still run back into the configuration, as stopped and with their old ordering. Their
 * dependents stop first and then restart under the current configuration, as if an operator had stopped the resource,
 * waited, and then deleted it. A renamed resource starts only after the old instance has stopped.
 *
 * @param stops the option `stop-removed-resources`; if false, the resources are added as unmanaged and unordered
 */
export function withRemoved(
  configuration: Configuration,
  active: ReadonlyMap<string, ActiveRetired>,
  stops = true,
): Configuration {
  if (active.size === 0) return configuration;
  const values = stops ? STOPPED : LEFT_RUNNING;
  const present = new Set(configuration.resources.flatMap(idsOf));
  const added = new Map<string, Resource>();
  const orders: Constraint[] = [];
  for (const [id, { definition, top, needsProbe }] of active) {
    if (idsOf(top).every((each) => !present.has(each) || added.has(top.id)))
      added.set(top.id, forced(top, values));
    else if (isPlain(top) && definition.kind === 'primitive') {
      added.set(id, forced(definition, values));
      orders.push(...neighbours(definition, top, present));
    } else if (
      top.kind === 'clone' &&
      definition.kind === 'primitive' &&
      (needsProbe || top.child.id === id)
    ) {
      // The clone still exists with other children, so the deleted child gets its own clone. The engine probes only
      // configured instances, and only those can be ordered to stop before their successors start.
      const former = { ...top, id: `${removalMarkerId(id)}-clone`, child: definition };
      added.set(former.id, forced(former, values));
    }
  }
  for (const id of [...added.values()].flatMap(idsOf)) present.add(id);
  const known = new Set(configuration.constraints.map(({ id }) => id));
  for (const retirement of retirementsOf(active))
    for (const each of retirement.orders) {
      const names = namesIn(each);
      if (!names.some((name) => added.has(name) || active.has(name))) continue;
      if (!names.every((name) => present.has(name))) continue;
      const id = known.has(each.id) ? `${each.id}-before` : each.id;
      if (!known.has(id)) orders.push({ ...each, id });
      known.add(id);
    }
  return {
    ...configuration,
    templates: withTemplates(configuration.templates, active),
    resources: [...configuration.resources, ...added.values()],
    constraints: stops
      ? [...configuration.constraints, ...orders, ...renameOrders(configuration, active, present)]
      : configuration.constraints,
  };
}

/**
 * Keeps the policy engine from probing a deleted resource on a node that runs the same service under a new name and
 * does not own it under the old name. The probe would find the renamed instance, and the resulting stop would interrupt
 * the service.
 *
 * @param configuration the result of `withRemoved`
 */
export function withoutProbesOfRenamed(
  configuration: Configuration,
  active: ReadonlyMap<string, ActiveRetired>,
  { members, owners, configuration: stored }: Pick<ReplicatedState, 'members' | 'owners' | 'configuration'>,
  reports: ReportRegistry,
): Configuration {
  if (active.size === 0) return configuration;
  const newNamesOf = renameFinder(stored.configuration, active);
  const running = new Map<string, Set<string>>();
  const note = (instance: string, node: string) => {
    const { resource } = ownershipSubject(instance);
    running.set(resource, (running.get(resource) ?? new Set()).add(node));
  };
  for (const { name, incarnation } of members.values())
    for (const history of reports.current(name, incarnation)?.histories.values() ?? [])
      if (history.copy !== undefined && !provesStopped(history)) note(history.id, name);
  const renamedNodes = new Map(
    [...active].map(([id, retired]) => [
      id,
      newNamesOf(retired).flatMap((newName) => [...(running.get(newName) ?? [])]),
    ]),
  );
  for (const [instance, all] of owners) for (const { node } of all) note(instance, node);
  const configured = new Set(stored.configuration.resources.map(({ id }) => id));
  const skips = configuration.resources
    .filter(({ id }) => !configured.has(id))
    .flatMap((top) => {
      const ids = idsOf(top);
      const nodes = new Set(ids.flatMap((id) => renamedNodes.get(id) ?? []));
      return [...nodes]
        .filter((node) => !ids.some((id) => running.get(id)?.has(node)))
        .map(
          (node): Constraint => ({
            kind: 'location',
            id: `${removalMarkerId(top.id)}-on-${node}`,
            resource: top.id,
            node,
            score: '-INFINITY',
            resourceDiscovery: 'never',
            sets: [],
            rules: [],
          }),
        );
    });
  return skips.length === 0
    ? configuration
    : { ...configuration, constraints: [...configuration.constraints, ...skips] };
}

function retirementsOf(active: ReadonlyMap<string, Retired>): Retirement[] {
  return [...new Set([...active.values()].map(({ retirement }) => retirement))];
}

/** Excludes clones: the policy engine handles the removed members of a surviving clone through its instances. */
function isPlain({ kind }: Resource): boolean {
  return kind === 'primitive' || kind === 'group';
}

/** Returns order constraints that keep a removed group member between its remaining neighbours. */
function neighbours(primitive: Primitive, top: Resource, present: ReadonlySet<string>): Constraint[] {
  if (top.kind !== 'group') return [];
  const ids = top.members.map(({ id }) => id);
  const at = ids.indexOf(primitive.id);
  const before = ids.slice(0, at).findLast((id) => present.has(id));
  const after = ids.slice(at + 1).find((id) => present.has(id));
  return [
    ...(before === undefined ? [] : [order(before, primitive.id)]),
    ...(after === undefined ? [] : [order(primitive.id, after)]),
  ];
}

function order(first: string, then: string, more: Partial<OrderConstraint> = {}): OrderConstraint {
  const id = `removed-${first}-${then}`;
  return { kind: 'order', id, orderKind: 'Mandatory', first, then, sets: [], ...more };
}

function renameOrders(
  configuration: Configuration,
  active: ReadonlyMap<string, Retired>,
  present: ReadonlySet<string>,
): Constraint[] {
  const stopFirst = { firstAction: 'stop', thenAction: 'start', symmetrical: 'false' };
  const newNamesOf = renameFinder(configuration, active);
  return [...active]
    .filter(([id]) => present.has(id))
    .flatMap(([id, retired]) => newNamesOf(retired).map((newName) => order(id, newName, stopFirst)));
}

/** Returns a lookup from a deleted resource to the configured resources that are the same service, renamed. */
function renameFinder(
  configuration: Configuration,
  active: ReadonlyMap<string, Retired>,
): (retired: Retired) => string[] {
  const byKey = new Map<string, string[]>();
  for (const { keys } of active.values()) for (const key of keys) byKey.set(key, []);
  for (const each of configuration.resources.flatMap(definitionsOf))
    for (const key of serviceKeys(configuration, each.id)) byKey.get(key)?.push(each.id);
  // Cache the result, because hundreds of deleted resources may share one key with hundreds of others.
  const found = new Map<Retirement, Map<string, readonly string[]>>();
  const newNamesBy = (retirement: Retirement, key: string): readonly string[] => {
    const known = found.get(retirement) ?? new Map<string, readonly string[]>();
    const ids = known.get(key) ?? (byKey.get(key) ?? []).filter((id) => !wasPeer(retirement, key, id));
    found.set(retirement, known.set(key, ids));
    return ids;
  };
  return ({ keys, retirement }) => [...new Set(keys.flatMap((key) => newNamesBy(retirement, key)))];
}

function withTemplates(
  templates: Configuration['templates'],
  active: ReadonlyMap<string, Retired>,
): Configuration['templates'] {
  const known = new Set(templates.map(({ id }) => id));
  const added: Configuration['templates'][number][] = [];
  for (const old of retirementsOf(active).flatMap((each) => each.templates)) {
    if (!known.has(old.id)) added.push(old);
    known.add(old.id);
  }
  return added.length > 0 ? [...templates, ...added] : templates;
}

/** Returns the resource with meta attributes that override its own. */
function forced<T extends Resource>(resource: T, values: Readonly<Record<string, string>>): T {
  switch (resource.kind) {
    case 'primitive':
    case 'bundle':
      return { ...resource, meta: [removalMarker(resource.id, values), ...resource.meta] };
    case 'group':
      return { ...resource, members: resource.members.map((each) => forced(each, values)) };
    case 'clone':
      return { ...resource, child: forced(resource.child, values) };
  }
}

function removalMarker(resource: string, values: Readonly<Record<string, string>>): AttributeBlock {
  const id = removalMarkerId(resource);
  const pairs = Object.entries(values).map(([name, value]) => ({ id: `${id}-${name}`, name, value }));
  return { id, score: 'INFINITY', rules: [], pairs };
}
