import { findPair, type PairIds, setInBlocks } from '@holdfast/formats';
import {
  type AttributeBlock,
  type Configuration,
  type ConfiguredNode,
  HoldfastError,
  isMark,
  isOwnRecord,
  nextAttributeValue,
  type RecordPlace,
  withMarks,
} from '@holdfast/model';
import { type Cluster, nodeNumber, readBarrier, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, isFromAgent } from '../command-call.ts';
import { commit } from '../commit.ts';

/** The CIB sections that hold options and defaults, by section name. */
export const OPTION_SECTIONS = {
  crm_config: { list: 'options', set: 'cib-bootstrap-options' },
  rsc_defaults: { list: 'resourceDefaults', set: 'rsc_defaults-options' },
  op_defaults: { list: 'operationDefaults', set: 'op_defaults-options' },
} as const;

const MARK_RETRIES = 100;

/** Name of a CIB section that holds options or defaults. */
export type OptionSection = keyof typeof OPTION_SECTIONS;

/** Where in the configuration an attribute is stored. `ids` restricts it to one set or one nvpair. */
export type AttributeLocation = { readonly ids?: PairIds } & (
  | { readonly section: OptionSection }
  | { readonly section: 'nodes'; readonly node: string; readonly utilization: boolean }
);

/** An nvpair with the id under which it is displayed. */
export interface FoundPair {
  readonly id: string;
  readonly name: string;
  readonly value: string;
}

function blocksOf(cluster: Cluster, location: AttributeLocation): readonly AttributeBlock[] {
  const { configuration } = cluster.configuration();
  if (location.section !== 'nodes') return configuration[OPTION_SECTIONS[location.section].list];
  const node = configuration.nodes.find(({ name }) => name === location.node);
  return (location.utilization ? node?.utilization : node?.attributes) ?? [];
}

function isPlain({ rules, idRef }: AttributeBlock): boolean {
  return rules.length === 0 && idRef === undefined;
}

/** Returns the first nvpair of each name at a location. Sets with rules are skipped unless named by id. */
export function pairsAt(cluster: Cluster, location: AttributeLocation): FoundPair[] {
  const { set } = location.ids ?? {};
  const blocks = blocksOf(cluster, location).filter((each) =>
    set === undefined ? isPlain(each) : each.id === set,
  );
  const names = new Set(
    blocks.flatMap(({ pairs }) => pairs.flatMap((pair) => (isMark(pair) ? [] : (pair.name ?? [])))),
  );
  return [...names].flatMap((name) => pairAt(cluster, location, name) ?? []);
}

/** Finds the nvpair at a location by name, or by id alone if `name` is undefined. */
export function pairAt(
  cluster: Cluster,
  location: AttributeLocation,
  name: string | undefined,
): FoundPair | undefined {
  const { block, pair } = findPair(blocksOf(cluster, location), name, location.ids) ?? {};
  if (pair?.name === undefined || pair.value === undefined) return undefined;
  return { id: pair.id ?? `${block?.id ?? ''}-${pair.name}`, name: pair.name, value: pair.value };
}

/**
 * Marks a cluster option or node attribute as a runtime record. Hooks run outside agents and through sudo, so nothing
 * distinguishes their calls from an operator's, and every call counts. The mark precedes the value, so that no file can
 * replace the value in between. @throws CommandFailure
 */
export async function markAsRecord(
  call: CommandCall,
  cluster: Cluster,
  location: AttributeLocation,
  name: string,
): Promise<void> {
  const place = recordPlace(call, location, name);
  if (!place || isOwnRecord(name) || cluster.fileHeader?.() || cluster.isFiltered?.()) return;
  // The agents of all nodes may write their first values at once, and each round has only one winner.
  let retries = MARK_RETRIES;
  const shouldRetry = (error: unknown) =>
    error instanceof HoldfastError && error.code === 'CONFIG_CONFLICT' && retries-- > 0;
  await commit(cluster, (before) => withMarks(before, [place]), { shouldRetry }).catch((error: unknown) => {
    // Agents and hooks run as root. A user whom ACLs allow to write only the value is an operator.
    if (!(error instanceof CommandFailure && error.code === EXIT.notAllowed)) throw error;
  });
}

function recordPlace(call: CommandCall, location: AttributeLocation, name: string): RecordPlace | undefined {
  if (location.section !== 'nodes')
    return location.section === 'crm_config' ? { kind: 'option', name } : undefined;
  const { node, utilization } = location;
  if (!utilization) return { kind: 'attribute', name, node };
  return isFromAgent(call) ? { kind: 'utilization', name, node } : undefined;
}

/** Sets an attribute, or removes it if null, and waits until applied locally. @throws CommandFailure */
export async function writeAt(
  cluster: Cluster,
  location: AttributeLocation,
  name: string,
  text: string | null,
): Promise<void> {
  const value = () =>
    text === null ? null : nextAttributeValue(text, pairAt(cluster, location, name)?.value);
  const { set, pair } = location.ids ?? {};
  // An increment depends on the value that was read, so it needs the revision check of a configuration change.
  const isIncrement = text !== null && nextAttributeValue(text, undefined) !== text;
  if (location.section === 'nodes' && !location.utilization && (set ?? pair) === undefined && !isIncrement) {
    const { node } = location;
    await sendRequest(cluster, {
      kind: 'attribute',
      node,
      name,
      value: text,
      lifetime: 'forever',
      origin: 'agent',
    });
    await readBarrier(cluster);
    return;
  }
  // This node's configuration may be stale and appear to have the value already, which would skip the write.
  await readBarrier(cluster);
  await commit(cluster, () => updatedEntity(cluster, location, name, value()));
}

function updatedEntity(
  cluster: Cluster,
  location: AttributeLocation,
  name: string,
  value: string | null,
): Configuration {
  const { configuration } = cluster.configuration();
  const blocks = blocksOf(cluster, location);
  const { ids } = location;
  if (location.section === 'nodes') {
    const known = configuration.nodes.find((each) => each.name === location.node);
    const node: ConfiguredNode = known ?? {
      id: location.node,
      name: location.node,
      attributes: [],
      utilization: [],
    };
    const [list, usual] = location.utilization
      ? (['utilization', '-utilization'] as const)
      : (['attributes', ''] as const);
    const next = setInBlocks(blocks, name, value, undefined, ids);
    const own = withIds(next, `nodes-${nodeNumber(cluster, location.node)}${usual}`);
    return { ...configuration, nodes: withEntry(configuration.nodes, { ...node, [list]: own }) };
  }
  const { list, set } = OPTION_SECTIONS[location.section];
  const found = findPair(blocks, name, ids)?.block;
  const id = found?.id ?? ids?.set ?? defaultSetId(blocks, set);
  const block = found ?? blocks.find((each) => each.id === id) ?? { id, rules: [], pairs: [] };
  // A set stays in the configuration when its last nvpair is removed.
  const [next = { ...block, pairs: [] }] = withIds(
    setInBlocks([block], name, value, undefined, { ...ids, set: id }),
    id,
  );
  return { ...configuration, [list]: withEntry(blocks, next) };
}

function withEntry<T extends { readonly id?: string }>(list: readonly T[], entry: T): T[] {
  const at = list.findIndex(({ id }) => id === entry.id);
  return at < 0 ? [...list, entry] : list.with(at, entry);
}

/** Returns the id of the set for new values: the default set or, if that has rules, a set without rules. */
function defaultSetId(blocks: readonly AttributeBlock[], usual: string): string {
  const known = blocks.find((each) => each.id === usual);
  if (!known || isPlain(known)) return usual;
  const other = blocks.find(isPlain)?.id;
  if (other !== undefined) return other;
  let id = usual;
  for (let number = 1; blocks.some((each) => each.id === id); number++) id = `${usual}-${number}`;
  return id;
}

/** Gives new sets and nvpairs the ids that Pacemaker would generate. */
function withIds(blocks: readonly AttributeBlock[], id: string): AttributeBlock[] {
  return blocks.map((block) => {
    if (block.idRef !== undefined) return block;
    const pairs = block.pairs.map((pair) => ({ ...pair, id: pair.id ?? `${block.id ?? id}-${pair.name}` }));
    return { ...block, id: block.id ?? id, pairs };
  });
}
