import {
  type AttributeBlock,
  type Configuration,
  type ConfiguredNode,
  isReplicationRecord,
  SBD_ATTRIBUTE,
} from '@holdfast/model';
import { MONITOR_ADVICE_ATTRIBUTE, UNREADY_ATTRIBUTE } from '@holdfast/protocol';

/** Prefixes of the node attributes that the policy engine reads regardless of the configuration. */
const BUILT_IN_PREFIX = /^(#|master-|fail-count-|last-failure-)/;
const BUILT_IN_NAMES = new Set([
  'standby',
  'maintenance',
  'shutdown',
  'terminate',
  'site-name',
  'resource-discovery-enabled',
  MONITOR_ADVICE_ATTRIBUTE,
  SBD_ATTRIBUTE,
  UNREADY_ATTRIBUTE,
]);
/** Configuration fields that name a node attribute, in rules, colocations and fencing levels. */
const NAMING = new Set(['attribute', 'scoreAttribute', 'nodeAttribute', 'targetAttribute']);

/** Cache of the attribute names per configuration list. Unchanged lists are shared between configurations. */
const namesByList = new WeakMap<readonly unknown[], ReadonlySet<string>>();

/** Returns true if placement may depend on this node attribute. Agents set many attributes just for their own use. */
export function mattersForPlacement(configuration: Configuration, name: string): boolean {
  if (BUILT_IN_PREFIX.test(name) || BUILT_IN_NAMES.has(name)) return true;
  const lists: readonly (readonly unknown[])[] = Object.values(configuration);
  return lists.some((list) => namesIn(list).has(name));
}

/** Returns true if two configurations differ only in agent records and node attributes that placement ignores. */
export function hasSamePlacement(before: Configuration, after: Configuration): boolean {
  const lists = Object.keys(after) as (keyof Configuration)[];
  const isComparedSeparately = (list: keyof Configuration) => list === 'nodes' || list === 'options';
  if (lists.some((list) => !isComparedSeparately(list) && before[list] !== after[list])) return false;
  const [options, others] = [before.options, after.options].map((blocks) => blocks.filter(setsSomething));
  if (options?.length !== others?.length || options?.some((block, at) => block !== others?.[at]))
    return false;
  const matters = (name: string) => mattersForPlacement(after, name);
  return serializeNodes(before.nodes, matters) === serializeNodes(after.nodes, matters);
}

/** Returns false for a block that holds only the replication records that agents store among the cluster options. */
function setsSomething({ pairs }: AttributeBlock): boolean {
  return pairs.length === 0 || pairs.some(({ name }) => name === undefined || !isReplicationRecord(name));
}

/** Serializes the nodes without irrelevant attributes, and without the blocks that this leaves empty. */
function serializeNodes(nodes: readonly ConfiguredNode[], matters: (name: string) => boolean): string {
  const kept = ({ pairs, ...block }: AttributeBlock) => ({
    ...block,
    pairs: pairs.filter(({ name }) => name === undefined || matters(name)),
  });
  const isEmpty = ({ pairs, rules }: AttributeBlock) => pairs.length === 0 && rules.length === 0;
  return JSON.stringify(
    nodes.map((node) => ({
      ...node,
      attributes: node.attributes.map(kept).filter((each) => !isEmpty(each)),
    })),
  );
}

function namesIn(list: readonly unknown[]): ReadonlySet<string> {
  const known = namesByList.get(list);
  if (known) return known;
  const names = new Set<string>();
  collect(list, names);
  namesByList.set(list, names);
  return names;
}

function collect(value: unknown, names: Set<string>): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [key, each] of Object.entries(value)) {
    if (typeof each === 'string') {
      if (NAMING.has(key)) names.add(each);
    } else collect(each, names);
  }
}
