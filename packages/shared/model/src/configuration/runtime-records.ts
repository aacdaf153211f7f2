import type { AttributeBlock } from './attributes.ts';
import type { Configuration, ConfiguredNode } from './configuration.ts';
import type { Constraint, LocationConstraint } from './constraint.ts';
import { isReplicationRecord, withRecordsRenamed } from './database-records.ts';
import { DRILL_CALENDAR_PREFIX, RUNNING_DRILL } from './drill-property-set.ts';
import { resourceParts } from './primitives-of.ts';
import {
  isMark,
  isMarked,
  MARKS_SET,
  markName,
  type RecordMarks,
  type RecordPlace,
  recordMarks,
} from './record-marks.ts';
import { isTimerRecord } from './timer-records.ts';

/*
 * Runtime records are state that agents and the cluster store in cluster options and node attributes, because those are
 * replicated. They describe past events, so the values in a backup, a shadow CIB or an old version are stale. Only a
 * command that names a record, or renames its database, changes it. A value is a record if it has a mark (see
 * record-marks.ts). The names below also cover values that were imported, or written before marks existed.
 */

type Pair = AttributeBlock['pairs'][number];

/** The default `--id-prefix` of DRBD's crm-fence-peer.sh. */
const DRBD_FENCE_PREFIX = 'drbd-fence-by-handler-';

/**
 * Matches Holdfast's own records: the primary of a replicated database, the last run of a timer, and the running drill.
 */
export function isOwnRecord(name: string): boolean {
  return isReplicationRecord(name) || isTimerRecord(name) || name === RUNNING_DRILL;
}

/** Matches records of the resource-agents project: the primary of mysql, mariadb and redis, and pgsql's data status. */
function isForeignRecord(name: string): boolean {
  return name.endsWith('_REPL_INFO') || name.endsWith('-data-status');
}

/** True if a cluster option or a node attribute of this name is a runtime record even without a mark. */
export function isRuntimeRecord(name: string | undefined): boolean {
  return name !== undefined && (isOwnRecord(name) || isForeignRecord(name));
}

/** True if DRBD's fence handler has placed this constraint. */
function isDrbdFence(constraint: Constraint): constraint is LocationConstraint {
  return constraint.kind === 'location' && constraint.id.startsWith(DRBD_FENCE_PREFIX);
}

/** True if a constraint is a runtime record. */
export function isRecordConstraint(constraint: Constraint, marks: RecordMarks): boolean {
  return isDrbdFence(constraint) || isMarked(marks, { kind: 'constraint', name: constraint.id });
}

/** The cluster options, or the attributes or the utilization of one node. */
type Scope = Omit<RecordPlace, 'name'>;
type PairTest = (pair: Pair) => boolean;

const OPTIONS: Scope = { kind: 'option' };

function recordTest(marks: RecordMarks, scope: Scope): PairTest {
  return ({ name = '' }) => isRuntimeRecord(name) || isMarked(marks, { ...scope, name });
}

function mapNodeBlocks(
  node: ConfiguredNode,
  map: (list: 'attributes' | 'utilization', scope: Scope) => readonly AttributeBlock[],
): ConfiguredNode {
  const attributes = map('attributes', { kind: 'attribute', node: node.name });
  const utilization = map('utilization', { kind: 'utilization', node: node.name });
  const isSame = attributes === node.attributes && utilization === node.utilization;
  return isSame ? node : { ...node, attributes, utilization };
}

/** Returns the configuration without the options and node attributes that are records, but with their marks. */
export function withoutRecordValues(configuration: Configuration, marks: RecordMarks): Configuration {
  const options = mapPairs(removePairs(configuration.options, recordTest(marks, OPTIONS)), (pair) =>
    withHandledMs(pair, undefined),
  );
  const nodes = configuration.nodes.map((node) =>
    mapNodeBlocks(node, (list, scope) => removePairs(node[list], recordTest(marks, scope))),
  );
  return { ...configuration, options, nodes };
}

/** Returns the configuration without the marks that make records. */
export function withoutMarks(configuration: Configuration): Configuration {
  return { ...configuration, options: removePairs(configuration.options, isMark) };
}

/** Returns the configuration without its runtime records. Both sides of a comparison need the same `marks`. */
export function withoutRecords(
  configuration: Configuration,
  marks = recordMarks(configuration),
): Configuration {
  return withoutMarks(withoutRecordValues(configuration, marks));
}

/** Returns `wanted` with the marks of `present`, except for those that it releases. */
export function withMarksOf(present: Configuration, wanted: Configuration): Configuration {
  const released = new Set(pairsIn(wanted.options).flatMap((pair) => (isMark(pair) ? [] : pair.name)));
  const isKept: PairTest = (pair) => isMark(pair) && !released.has(pair.name);
  return { ...wanted, options: mergeRecords(present.options, wanted.options, isKept, () => false) };
}

/**
 * Returns `wanted` with the runtime records of `present`. A record of a third-party agent is kept from `wanted` if
 * `present` has neither a value nor a mark for it, because an import or a backup must carry it to a new cluster.
 */
export function withRecordsOf(
  present: Configuration,
  wanted: Configuration,
  marks = recordMarks(present, wanted),
): Configuration {
  const own = recordMarks(present);
  const merge = (known: readonly AttributeBlock[], stated: readonly AttributeBlock[], scope: Scope) =>
    mergeRecords(
      known,
      stated,
      recordTest(marks, scope),
      ({ name = '' }) => isOwnRecord(name) || isMarked(own, { ...scope, name }),
    );
  const calendar = new Map(pairsIn(present.options).map((pair) => [pair.name, pair]));
  const options = mapPairs(merge(present.options, withMarksOf(present, wanted).options, OPTIONS), (pair) => {
    const handledMs = calendarEntry(calendar.get(pair.name))?.handledMs;
    return handledMs === undefined ? pair : withHandledMs(pair, handledMs);
  });
  const nodes = wanted.nodes.map((node) => {
    const known = present.nodes.find(({ name }) => name === node.name);
    return mapNodeBlocks(node, (list, scope) => merge(known?.[list] ?? [], node[list], scope));
  });
  const omitted = present.nodes
    .filter(({ name }) => !nodes.some((each) => each.name === name))
    .map((node) => mapNodeBlocks(node, (list, scope) => merge(node[list], [], scope)))
    .filter(({ attributes, utilization }) => attributes.length + utilization.length > 0);
  const constraints = withRecordConstraints(present, wanted, marks);
  return withRecordsRenamed(present, { ...wanted, options, nodes: [...nodes, ...omitted], constraints });
}

/**
 * Returns the constraints of `wanted`, with those that agents and handlers have placed in `present` on resources that
 * remain, and without those that they have removed. The constraint of DRBD's fence handler is all that prevents the
 * promotion of a node that lacks acknowledged writes.
 */
function withRecordConstraints(
  present: Configuration,
  wanted: Configuration,
  marks: RecordMarks,
): Configuration['constraints'] {
  const own = recordMarks(present);
  const records = present.constraints.filter((each) => isRecordConstraint(each, marks));
  const isStale = (each: Constraint) =>
    isRecordConstraint(each, marks) && isMarked(own, { kind: 'constraint', name: each.id });
  if (records.length === 0 && !wanted.constraints.some(isStale)) return wanted.constraints;
  const remaining = new Set(wanted.resources.flatMap(resourceParts).map(({ id }) => id));
  const kept = records.filter((each) => each.kind === 'location' && remaining.has(each.resource ?? ''));
  const missing = new Map(kept.map((each) => [each.id, each]));
  const constraints = wanted.constraints.flatMap((each) => {
    const record = missing.get(each.id);
    missing.delete(each.id);
    return record ?? (isStale(each) ? [] : each);
  });
  return [...constraints, ...missing.values()];
}

/** A value that can be a runtime record. */
interface PlacedValue {
  readonly place: RecordPlace;
  readonly value: string | undefined;
}

/** Returns all values that can be runtime records, keyed by a description such as `NAME of NODE`. */
function placedValues({ options, nodes, constraints }: Configuration): Map<string, PlacedValue> {
  const entries = (blocks: readonly AttributeBlock[], scope: Scope, suffix: string) =>
    pairsIn(blocks).map(
      ({ name = '', value }) => [name + suffix, { place: { ...scope, name }, value }] as const,
    );
  return new Map<string, PlacedValue>([
    ...entries(options, OPTIONS, ''),
    ...nodes.flatMap(({ name: node, attributes, utilization }) => [
      ...entries(attributes, { kind: 'attribute', node }, ` of ${node}`),
      ...entries(utilization, { kind: 'utilization', node }, ` in the utilization of ${node}`),
    ]),
    ...constraints.flatMap((each) => {
      if (each.kind !== 'location' || each.resource === undefined) return [];
      const place = { kind: 'constraint', name: each.id } as const;
      return [[`constraint ${each.id}`, { place, value: constraintMeaning(each) }] as const];
    }),
  ]);
}

/** Returns a text that is equal for a constraint as the cluster stores it and as a file states it. */
function constraintMeaning({ resource, node, score, role, rules }: LocationConstraint): string {
  return JSON.stringify([resource, node, score, role, rules], (key, value) => {
    if (key === 'id') return undefined;
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      return value === 'Master' ? 'Promoted' : value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}

/** Returns the places whose values were created, changed or deleted. */
export function changedPlaces(before: Configuration, after: Configuration): RecordPlace[] {
  const [old, next] = [placedValues(before), placedValues(after)];
  return [...new Map([...old, ...next])].flatMap(([key, { place }]) =>
    old.get(key)?.value === next.get(key)?.value ? [] : place,
  );
}

/** Explains each marked record that `wanted` states and that has another value, or none, in `result`. */
export function keptRecordNotes(wanted: Configuration, result: Configuration): string[] {
  const marks = recordMarks(result);
  const kept = placedValues(result);
  return [...placedValues(wanted)].flatMap(([key, { place, value }]) => {
    if (kept.get(key)?.value === value) return [];
    if (isRuntimeRecord(place.name) || !isMarked(marks, place)) return [];
    return (
      `${key} is a runtime record and is not loaded, because crm_attribute or an agent wrote it; ` +
      `to manage it from files, add "property ${MARKS_SET}: ${markName(place)}=false" to them`
    );
  });
}

/** Returns the values that are records by their name alone, keyed by `NAME` or `NAME of NODE`. */
export function runtimeRecords(configuration: Configuration): Map<string, string | undefined> {
  const plain = placedValues(withoutRecordValues(configuration, new Map()));
  return new Map(
    [...placedValues(configuration)].flatMap(([key, { value }]) => (plain.has(key) ? [] : [[key, value]])),
  );
}

function pairsIn(blocks: readonly AttributeBlock[]): Pair[] {
  return blocks.flatMap(({ pairs }) => pairs);
}

/**
 * Inserts the records of `present` at their existing positions, so that an unrelated change does not move them.
 * @param isStale selects the records of `wanted` that are dropped even if `present` has no value for them
 */
function mergeRecords(
  present: readonly AttributeBlock[],
  wanted: readonly AttributeBlock[],
  isRecord: PairTest,
  isStale: PairTest,
): readonly AttributeBlock[] {
  const known = new Set(pairsIn(present).flatMap((pair) => (isRecord(pair) ? pair.name : [])));
  const rest = removePairs(wanted, (pair) => isRecord(pair) && (isStale(pair) || known.has(pair.name)));
  if (known.size === 0) return rest;
  const blocks = [...rest];
  for (const [index, block] of present.entries()) {
    if (!block.pairs.some(isRecord)) continue;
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
