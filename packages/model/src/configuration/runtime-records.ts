import { DRILL_CALENDAR_PREFIX, RUNNING_DRILL } from '../drills/drill-property-set.ts';
import { withRecordsRenamed } from '../replication/renamed-databases.ts';
import { isReplicationRecord } from '../replication/replication-record.ts';
import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';
import type { Constraint, LocationConstraint } from './constraint.ts';

/*
 * Runtime records are state that agents and the cluster store in cluster options and node attributes, because those are
 * replicated. They describe past events, so the values in a backup, a shadow CIB or an old version are stale. Only a
 * command that names a record, or renames its database, changes it.
 */

type Pair = AttributeBlock['pairs'][number];

/** The default `--id-prefix` of DRBD's crm-fence-peer.sh. */
const DRBD_FENCE_PREFIX = 'drbd-fence-by-handler-';

/** Matches Holdfast's own records: the primary of a replicated database, and the running drill. */
function isOwnRecord(name: string): boolean {
  return isReplicationRecord(name) || name === RUNNING_DRILL;
}

/** Matches records of the resource-agents project: the primary of mysql, mariadb and redis, and pgsql's data status. */
function isForeignRecord(name: string): boolean {
  return name.endsWith('_REPL_INFO') || name.endsWith('-data-status');
}

/** True if a cluster option or a node attribute of this name is a runtime record. */
export function isRuntimeRecord(name: string | undefined): boolean {
  return name !== undefined && (isOwnRecord(name) || isForeignRecord(name));
}

/** True if DRBD's fence handler has placed this constraint. */
export function isDrbdFence(constraint: Constraint): constraint is LocationConstraint {
  return constraint.kind === 'location' && constraint.id.startsWith(DRBD_FENCE_PREFIX);
}

const isRecord = ({ name }: Pair): boolean => isRuntimeRecord(name);

/** Returns the configuration without its runtime records, for comparisons. */
export function withoutRecords(configuration: Configuration): Configuration {
  const options = mapPairs(removePairs(configuration.options, isRecord), (pair) =>
    withHandledMs(pair, undefined),
  );
  const nodes = configuration.nodes.map((node) => {
    const attributes = removePairs(node.attributes, isRecord);
    return attributes === node.attributes ? node : { ...node, attributes };
  });
  return { ...configuration, options, nodes };
}

/**
 * Returns `wanted` with the runtime records of `present`. A record of a third-party agent is kept from `wanted` if
 * `present` has none of that name, because an import from Pacemaker must carry such records over.
 */
export function withRecordsOf(present: Configuration, wanted: Configuration): Configuration {
  const calendar = new Map(present.options.flatMap(({ pairs }) => pairs).map((pair) => [pair.name, pair]));
  const options = mapPairs(mergeRecords(present.options, wanted.options), (pair) => {
    const handledMs = calendarEntry(calendar.get(pair.name))?.handledMs;
    return handledMs === undefined ? pair : withHandledMs(pair, handledMs);
  });
  const nodes = wanted.nodes.map((node) => {
    const known = present.nodes.find(({ name }) => name === node.name);
    const attributes = mergeRecords(known?.attributes ?? [], node.attributes);
    return attributes === node.attributes ? node : { ...node, attributes };
  });
  const omitted = present.nodes
    .filter(({ name, attributes }) => hasRecords(attributes) && !nodes.some((each) => each.name === name))
    .map((node) => ({ ...node, attributes: mergeRecords(node.attributes, []), utilization: [] }));
  const constraints = withDrbdFences(present, wanted);
  return withRecordsRenamed(present, { ...wanted, options, nodes: [...nodes, ...omitted], constraints });
}

/**
 * Returns the constraints of `wanted`, with those that DRBD's fence handler has placed in `present` on resources that
 * remain. Such a constraint is all that prevents the promotion of a node that lacks acknowledged writes.
 */
function withDrbdFences(present: Configuration, wanted: Configuration): Configuration['constraints'] {
  const fences = present.constraints.filter(
    (each) => isDrbdFence(each) && wanted.resources.some(({ id }) => id === each.resource),
  );
  if (fences.length === 0) return wanted.constraints;
  const missing = new Map(fences.map((each) => [each.id, each]));
  const constraints = wanted.constraints.map((each) => {
    const fence = missing.get(each.id);
    missing.delete(each.id);
    return fence ?? each;
  });
  return [...constraints, ...missing.values()];
}

/** Returns the values of all runtime records, keyed by name, or by `NAME of NODE` for node attributes. */
export function runtimeRecords({ options, nodes }: Configuration): Map<string, string | undefined> {
  const entries = (blocks: readonly AttributeBlock[], suffix: string) =>
    blocks
      .flatMap(({ pairs }) => pairs.filter(isRecord))
      .map(({ name, value }) => [`${name}${suffix}`, value] as const);
  return new Map([
    ...entries(options, ''),
    ...nodes.flatMap((node) => entries(node.attributes, ` of ${node.name}`)),
  ]);
}

function hasRecords(blocks: readonly AttributeBlock[]): boolean {
  return blocks.some(({ pairs }) => pairs.some(isRecord));
}

/** Inserts the records of `present` at their existing positions, so that an unrelated change does not move them. */
function mergeRecords(
  present: readonly AttributeBlock[],
  wanted: readonly AttributeBlock[],
): readonly AttributeBlock[] {
  if (!hasRecords(present) && !hasRecords(wanted)) return wanted;
  const known = new Set(present.flatMap(({ pairs }) => pairs.map(({ name }) => name)));
  const blocks = [
    ...removePairs(
      wanted,
      ({ name = '' }) => isOwnRecord(name) || (isForeignRecord(name) && known.has(name)),
    ),
  ];
  for (const [index, block] of present.entries()) {
    if (!hasRecords([block])) continue;
    const at = blocks.findIndex(({ id }) => id === block.id);
    const pairs = [...(blocks[at]?.pairs ?? [])];
    for (const [position, pair] of block.pairs.entries()) if (isRecord(pair)) pairs.splice(position, 0, pair);
    if (at >= 0) {
      blocks[at] = { ...(blocks[at] ?? block), pairs };
      continue;
    }
    const later = new Set(present.slice(index + 1).map(({ id }) => id));
    const next = blocks.findIndex(({ id }) => later.has(id));
    blocks.splice(next < 0 ? blocks.length : next, 0, { ...block, pairs });
  }
  return blocks;
}

function removePairs(
  blocks: readonly AttributeBlock[],
  isRemoved: (pair: Pair) => boolean,
): readonly AttributeBlock[] {
  if (!blocks.some(({ pairs }) => pairs.some(isRemoved))) return blocks;
  return blocks.flatMap((block) => {
    const pairs = block.pairs.filter((pair) => !isRemoved(pair));
    if (pairs.length === block.pairs.length) return block;
    return pairs.length === 0 ? [] : { ...block, pairs };
  });
}

function mapPairs(blocks: readonly AttributeBlock[], map: (pair: Pair) => Pair): AttributeBlock[] {
  return blocks.map((block) => {
    const pairs = block.pairs.map(map);
    return pairs.every((pair, at) => pair === block.pairs[at]) ? block : { ...block, pairs };
  });
}

/** Sets a scheduled drill's last run time. This is runtime state: restoring an older time would repeat the drill. */
function withHandledMs(pair: Pair, handledMs: unknown): Pair {
  const entry = calendarEntry(pair);
  return entry && entry.handledMs !== handledMs
    ? { ...pair, value: JSON.stringify({ ...entry, handledMs }) }
    : pair;
}

function calendarEntry(pair: Pair | undefined): { readonly handledMs?: unknown } | undefined {
  if (!pair?.name?.startsWith(DRILL_CALENDAR_PREFIX)) return undefined;
  try {
    const entry: unknown = JSON.parse(pair.value ?? '');
    return typeof entry === 'object' && entry !== null ? entry : undefined;
  } catch {
    return undefined;
  }
}
