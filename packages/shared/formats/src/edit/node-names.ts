import {
  type AttributeBlock,
  type Configuration,
  type ConfiguredNode,
  type Entity,
  entitiesOf,
  entityKey,
  matchNodeName,
  resolveNodeName,
  shortHostName,
} from '@holdfast/model';
import { configurationOf } from './build-configuration.ts';
import { setInBlocks } from './edit-attributes.ts';

/*
 * A full host name is replaced by the name of its node when it is written, with a note. Placement and fencing
 * therefore compare only node names, and what is already stored never changes its meaning.
 */

type Fields = Readonly<Record<string, unknown>>;
/** Returns the name to store. `field` is the whole value in which the name occurs. */
type Rename = (name: string, field: string) => string;

const WHOLE = /^.+$/g;
const MAP_KEYS = /(?<=^|(?<!\\)[\s;])[\w.-]+(?=[:=])/g;
/** Matches the node names in the parameters of a fence device. */
const IN_PARAMETER: ReadonlyMap<unknown, RegExp> = new Map([
  ['pcmk_host_list', /[^\s,;]+/g],
  ['pcmk_host_map', MAP_KEYS],
  ['pcmk_delay_base', MAP_KEYS],
]);

/** Returns whether the configuration names a node by a full host name. */
export function hasFullHostNames(configuration: Configuration): boolean {
  return entitiesOf(configuration).some((each) => fullNamesIn(each).length > 0);
}

/** Replaces the full host names that an edit has introduced by the names of the members that they refer to. */
export function withNodeNames(
  before: Configuration,
  after: Configuration,
  members: readonly string[],
): { readonly configuration: Configuration; readonly notes: readonly string[] } {
  const written = new Set(entitiesOf(after).flatMap(fullNamesIn));
  if (written.size === 0) return { configuration: after, notes: [] };
  const hostsOf = Map.groupBy(written, shortHostName);
  const names = [...members, ...before.nodes.map(({ name }) => name)];
  const stored = new Map(entitiesOf(before).map((each) => [entityKey(each), fullNamesIn(each)]));
  const notes = new Set<string>();
  const entities = entitiesOf(after).map((entity) =>
    renamed(entity, (name, field) => {
      const node = matchNodeName(names, name) === undefined ? resolveNodeName(members, name) : undefined;
      if (node === undefined || stored.get(entityKey(entity))?.includes(name.toLowerCase())) return name;
      // A shared fence device may list a namesake from another domain, which must never be fenced in the node's place.
      const isListed = matchNodeName(field.match(/(?<=^|[\s,;])[\w.-]+/g) ?? [], node) !== undefined;
      if (isListed || hostsOf.get(node.toLowerCase())?.length !== 1) return name;
      notes.add(`${name} is stored as ${node}, the name of that node`);
      return node;
    }),
  );
  if (notes.size === 0) return { configuration: after, notes: [] };
  const configuration = withoutReplacedLevels(after, configurationOf(entities));
  const entries = [...Map.groupBy(configuration.nodes, ({ name }) => name).values()];
  const isStored = ({ id }: ConfiguredNode) => Number(before.nodes.some((each) => each.id === id));
  const nodes = entries.map((same) => same.toSorted((a, b) => isStored(b) - isStored(a)).reduce(mergeNodes));
  const withShortId = (node: ConfiguredNode) =>
    !isStored(node) && shortHostName(node.id) === node.name ? { ...node, id: node.name } : node;
  return { configuration: { ...configuration, nodes: nodes.map(withShortId) }, notes: [...notes] };
}

/** Lets a renamed fencing level replace the one that its node already has at that index. */
function withoutReplacedLevels(written: Configuration, result: Configuration): Configuration {
  const levels = result.fencingTopology;
  const added = levels.filter(({ target }, at) => target !== written.fencingTopology[at]?.target);
  const fencingTopology = levels.filter(
    (each) =>
      added.includes(each) ||
      !added.some(({ target, index }) => target === each.target && index === each.index),
  );
  return { ...result, fencingTopology };
}

/** Returns the full host names of an entity in lower case. */
function fullNamesIn(entity: Entity): string[] {
  const found: string[] = [];
  renamed(entity, (name) => {
    if (shortHostName(name) !== name) found.push(name.toLowerCase());
    return name;
  });
  return found;
}

function renamed(entity: Entity, rename: Rename): Entity {
  const ownField = { node: 'name', constraint: 'node', 'fencing-level': 'target' }[entity.kind as string];
  const visit = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(visit);
    if (typeof value !== 'object' || value === null) return value;
    const fields = Object.entries(value).map(([key, field]) => {
      if (typeof field !== 'string') return [key, visit(field)];
      const pattern =
        value === entity.value && key === ownField ? WHOLE : key === 'value' && namesInValue(value as Fields);
      return [key, pattern ? field.replace(pattern, (name) => rename(name, field)) : field];
    });
    return Object.fromEntries(fields);
  };
  return { kind: entity.kind, value: visit(entity.value) } as Entity;
}

/** Returns the pattern of the node names in the value of a rule's expression or of a parameter. */
function namesInValue({ attribute, valueSource = 'literal', name }: Fields): RegExp | undefined {
  return attribute === '#uname' && valueSource === 'literal' ? WHOLE : IN_PARAMETER.get(name);
}

function mergeNodes(node: ConfiguredNode, added: ConfiguredNode): ConfiguredNode {
  return {
    ...node,
    attributes: added.attributes.reduce(mergeBlock, node.attributes),
    utilization: added.utilization.reduce(mergeBlock, node.utilization),
  };
}

function mergeBlock(blocks: readonly AttributeBlock[], added: AttributeBlock): readonly AttributeBlock[] {
  if (blocks.some(({ id }) => id === added.id))
    return blocks.map((each) => (each.id === added.id ? withPairs(each, added) : each));
  if (added.rules.length > 0) return [...blocks, added];
  // The first value of a name wins, so the earlier one must go.
  return [...added.pairs.reduce((rest, { name = '' }) => setInBlocks(rest, name, null), blocks), added];
}

function withPairs(block: AttributeBlock, added: AttributeBlock): AttributeBlock {
  const pairs = new Map([...block.pairs, ...added.pairs].map((each) => [each.name ?? each.idRef, each]));
  return { ...added, pairs: [...pairs.values()] };
}
