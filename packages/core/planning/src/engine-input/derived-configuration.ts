import { isLimited } from '@holdfast/cluster-state';
import {
  type AttributeBlock,
  type Configuration,
  type ConfiguredNode,
  isTrue,
  RENAMED_OPTIONS,
} from '@holdfast/model';
import type { ClusterViewOptions } from './cluster-view.ts';
import type { NodeRestriction } from './node-restrictions.ts';

/** Gives every member an entry among the nodes, and omits the witnesses (rule 12). */
export function withNodes(configuration: Configuration, { state }: ClusterViewOptions): Configuration {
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
 * Returns where live migration is unsafe, so that the resource must be stopped and started instead. With
 * `unsafe-recovery` a lost node must stop its resources by a deadline, which it cannot meet for an instance that
 * arrives after the node's lease has expired. An anonymous instance would count twice against `clone-max` while it
 * migrates.
 */
export function coldMoves({ state, facts, liveMigration }: ClusterViewOptions): NodeRestriction[] {
  const hosts = [...state.members.values()].filter(({ status }) => status === 'admitted');
  if (!liveMigration) return hosts.map(({ name: node }) => ({ node, kind: 'no-migration' }));
  const migratesShared = (id: string) =>
    !facts.isExclusive(id) &&
    isLimited(state, facts, id) &&
    isTrue(facts.resolved.meta(id).get('allow-migrate'));
  return [...facts.primitives.keys()]
    .filter(migratesShared)
    .flatMap((resource) =>
      hosts.map(({ name: node }) => ({ node, kind: 'no-migration', resource }) as const),
    );
}
