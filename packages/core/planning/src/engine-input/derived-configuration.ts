import { isLimited } from '@holdfast/cluster-state';
import {
  type AttributeBlock,
  type Configuration,
  type ConfiguredNode,
  isTrue,
  type Primitive,
  primitivesOf,
  RENAMED_OPTIONS,
  type Resource,
} from '@holdfast/model';
import type { ClusterViewOptions } from './cluster-view.ts';
import { mapPrimitives, override } from './map-primitives.ts';

/** Gives every member an entry among the nodes, and omits the witnesses (rule 12). */
export function withMembers(configuration: Configuration, { state }: ClusterViewOptions): Configuration {
  const named = new Set(configuration.nodes.map(({ name }) => name));
  const added: ConfiguredNode[] = [...state.members.values()]
    .filter(({ name }) => !named.has(name))
    .map(({ name }) => ({ id: name, name, attributes: [], utilization: [] }));
  const nodes = [...configuration.nodes, ...added].filter(({ name }) => !state.members.get(name)?.witness);
  return { ...configuration, nodes };
}

/** Overrides the cluster options that follow from the state of the cluster. */
export function withDerivedOptions(
  configuration: Configuration,
  { state, fencing, haveWatchdog }: ClusterViewOptions,
): Configuration {
  const overrides = new Map<string, string>();
  if (!fencing) overrides.set('fencing-enabled', 'false');
  if (haveWatchdog) overrides.set('have-watchdog', 'true');
  if (state.stopAll) overrides.set('stop-all-resources', 'true');
  if (overrides.size === 0) return configuration;
  return { ...configuration, options: overrideOptions(configuration.options, overrides) };
}

function overrideOptions(
  blocks: readonly AttributeBlock[],
  overrides: ReadonlyMap<string, string>,
): AttributeBlock[] {
  const kept = blocks.map((block) => ({
    ...block,
    pairs: block.pairs.filter(
      ({ name }) => name === undefined || !overrides.has(RENAMED_OPTIONS.get(name) ?? name),
    ),
  }));
  const pairs = [...overrides].map(([name, value]) => ({ id: `holdfast-${name}`, name, value }));
  return [...kept, { id: 'holdfast-derived', rules: [], pairs }];
}

/**
 * Disables live migration where it is unsafe, so that the resource is stopped and started instead. With
 * `unsafe-recovery` a lost node must stop its resources by a deadline, which it cannot meet for an instance that
 * arrives after the node's lease has expired. An anonymous instance would count twice against `clone-max` while it
 * migrates.
 */
export function withoutLiveMigration(
  configuration: Configuration,
  { state, facts, liveMigration }: ClusterViewOptions,
): Configuration {
  const isShared = ({ id }: Primitive) => !facts.isExclusive(id) && isLimited(state, facts, id);
  const migratesShared = (each: Primitive) =>
    isShared(each) && isTrue(facts.resolved.meta(each.id).get('allow-migrate'));
  const changes = (each: Resource) =>
    !liveMigration || (each.kind === 'clone' && primitivesOf(each).some(migratesShared));
  if (!configuration.resources.some(changes)) return configuration;
  const restricted = (each: Primitive) =>
    liveMigration && !isShared(each) ? each : override(each, 'allow-migrate');
  const resources = configuration.resources.map((each) =>
    changes(each) ? mapPrimitives(each, restricted) : each,
  );
  return { ...configuration, resources };
}
