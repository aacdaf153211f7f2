import {
  type Configuration,
  type Definition,
  EMPTY_CONFIGURATION,
  type OrderConstraint,
  type Resource,
} from '@holdfast/model';
import type { OwnershipRecord } from '@holdfast/protocol/log';
import { definitionsOf, enabledDefinitions, serviceKeys, strongKeys } from './service-identity.ts';

/**
 * The definitions that one configuration change removed, with the parts of the previous configuration that are needed
 * to stop them and to recognize them under another name. Plain data: snapshots store it as it is.
 */
export interface Retirement {
  /** The removed primitives and bundles. */
  readonly ids: readonly string[];
  /** The top-level resources that contained the removed definitions. */
  readonly resources: readonly Resource[];
  /** The order constraints that named the top-level resources or their parts. */
  readonly orders: readonly OrderConstraint[];
  readonly templates: Configuration['templates'];
  /** The service keys of each removed definition. Absent in snapshots before version 0.11.0. */
  readonly keys?: readonly (readonly [id: string, keys: readonly string[]])[];
  /** Per service key, the enabled resources that had the same key. They coexisted, so they are other services. */
  readonly peers: readonly (readonly [key: string, ids: readonly string[]])[];
  /**
   * Set if the ids have since been given another definition. Only these owners, which were absent when that change was
   * made, can still run the old definition.
   */
  readonly holders?: readonly OwnershipRecord[];
}

/** One removed definition. */
export interface Retired {
  readonly definition: Definition;
  /** The group, clone or bundle that contained the deleted resource, or that resource itself. */
  readonly top: Resource;
  /** The service keys by which it is recognized under another name. */
  readonly keys: readonly string[];
  readonly retirement: Retirement;
}

/** Records the removal of definitions from a configuration. */
export function retire(before: Configuration, removed: readonly Omit<Retired, 'retirement'>[]): Retirement {
  const resources = [...new Set(removed.map(({ top }) => top))];
  const names = new Set(resources.flatMap(idsOf));
  const templates = new Set(
    resources.flatMap(definitionsOf).map((each) => (each.kind === 'primitive' ? each.template : undefined)),
  );
  const peers = new Map<string, string[]>();
  for (const { keys } of removed) for (const key of keys) peers.set(key, []);
  const ids = new Set(removed.map(({ definition }) => definition.id));
  for (const each of enabledDefinitions(before))
    if (!ids.has(each.id)) for (const key of serviceKeys(before, each.id)) peers.get(key)?.push(each.id);
  return {
    ids: [...ids],
    resources,
    orders: before.constraints
      .filter((each) => each.kind === 'order')
      .filter((each) => namesIn(each).some((name) => names.has(name))),
    templates: before.templates.filter(({ id }) => templates.has(id)),
    keys: removed.map(({ definition, keys }) => [definition.id, keys]),
    peers: [...peers].filter(([, each]) => each.length > 0),
  };
}

/** Returns the retirement restricted to some of its definitions. */
export function narrowed(retirement: Retirement, ids: readonly string[]): Retirement {
  if (ids.length === retirement.ids.length) return retirement;
  const kept = new Set(ids);
  const resources = retirement.resources.filter((top) => definitionsOf(top).some(({ id }) => kept.has(id)));
  const keys = retirement.keys?.filter(([id]) => kept.has(id));
  return { ...retirement, ids, resources, ...(keys && { keys }) };
}

const entriesByRetirement = new WeakMap<Retirement, readonly Retired[]>();

/** Returns the definitions of a retirement. */
export function entriesOf(retirement: Retirement): readonly Retired[] {
  const known = entriesByRetirement.get(retirement);
  if (known) return known;
  const ids = new Set(retirement.ids);
  const stored = new Map(retirement.keys);
  const rest = { ...EMPTY_CONFIGURATION, resources: retirement.resources, templates: retirement.templates };
  const keysOf = (id: string) => stored.get(id) ?? strongKeys(rest, id);
  const entries = retirement.resources.flatMap((top) =>
    definitionsOf(top)
      .filter(({ id }) => ids.has(id))
      .map((definition) => ({ definition, top, keys: keysOf(definition.id), retirement })),
  );
  entriesByRetirement.set(retirement, entries);
  return entries;
}

const peersByList = new WeakMap<Retirement['peers'], ReadonlyMap<string, ReadonlySet<string>>>();

/** True if a resource had this service key while the removed definitions were configured. */
export function wasPeer({ peers }: Retirement, key: string, id: string): boolean {
  const byKey = peersByList.get(peers) ?? new Map(peers.map(([each, ids]) => [each, new Set(ids)]));
  peersByList.set(peers, byKey);
  return byKey.get(key)?.has(id) === true;
}

/**
 * Returns true if the resource with this id and these service keys may be the removed service under a new name. A key
 * that the two already shared while both were enabled, such as a network interface, is no evidence.
 */
export function mayBeRenamedTo(former: Retired, id: string, keys: readonly string[]): boolean {
  if (id === former.definition.id) return false;
  return keys.some((key) => former.keys.includes(key) && !wasPeer(former.retirement, key, id));
}

/** Returns the ids of a resource and of everything in it. */
export function idsOf(resource: Resource): string[] {
  if (resource.kind === 'primitive') return [resource.id];
  if (resource.kind === 'group') return [resource.id, ...resource.members.map(({ id }) => id)];
  return [resource.id, ...(resource.child ? idsOf(resource.child) : [])];
}

export function namesIn({ first, then, sets }: OrderConstraint): string[] {
  return [first, then, ...sets.flatMap(({ members }) => members)].filter((name) => name !== undefined);
}
