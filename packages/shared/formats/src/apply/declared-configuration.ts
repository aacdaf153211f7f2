import { type Configuration, EMPTY_CONFIGURATION, ENTITY_LISTS, keptRecordNotes } from '@holdfast/model';
import { type ShownObject, showObjects } from '../crm-syntax/print-configuration.ts';
import type { ParsedStatement, Statement } from '../crm-syntax/statement.ts';
import { withAlertDefaults } from '../edit/alert-defaults.ts';
import { buildConfiguration } from '../edit/build-configuration.ts';
import { completeIds, idsIn } from '../edit/complete-ids.ts';
import { ConfigurationDraft } from '../edit/configuration-draft.ts';
import { withNodeNames } from '../edit/node-names.ts';
import { isAclUserOrGroup, keyOf } from '../edit/statement-objects.ts';
import { ObjectMeanings } from './object-meaning.ts';
import { liftedSwitches, withOperationalState } from './operational-state.ts';

const SET_KINDS = ['options', 'resource-defaults', 'operation-defaults'] as const;

/** The configuration that a set of statements asks for. */
export interface DeclaredConfiguration {
  /** Equal to the present configuration if that already matches the statements. */
  readonly configuration: Configuration;
  /** Effects that the statements do not show. */
  readonly notes: readonly string[];
  /** Those of the notes that name a stated value which is not applied. They hold even if nothing changes. */
  readonly recordNotes: readonly string[];
}

/**
 * Returns the configuration that results from making `present` match the statements. Operational state is kept, and an
 * object whose meaning stays the same keeps its text and its position, so the difference contains only real changes.
 * @param members the cluster's nodes; fencing levels without a target apply to them if the statements name no node
 * @throws HoldfastError as `ConfigurationDraft.replaceSelection`
 */
export function declaredConfiguration(
  present: Configuration,
  statements: readonly ParsedStatement[],
  members: readonly string[],
): DeclaredConfiguration {
  const namesNodes = statements.some(({ statement }) =>
    statement.kind === 'xml'
      ? statement.entities.some(({ kind }) => kind === 'node')
      : statement.kind === 'node',
  );
  const hasLevels = statements.some(({ statement }) => statement.kind === 'fencing-topology');
  const implied = namesNodes || !hasLevels ? [] : members;
  const nodes = implied.map((name) => ({ id: name, name, attributes: [], utilization: [] }));
  // Start from nothing, so that the same statements mean the same on every cluster.
  const draft = new ConfigurationDraft({ ...EMPTY_CONFIGURATION, nodes });
  draft.replaceSelection([], statements);
  const stated = { ...draft.configuration(), ...(namesNodes ? {} : { nodes: [] }) };
  const { configuration: written, notes: renamed } = withNodeNames(present, stated, members);
  const wanted = withOperationalState(present, withAlertDefaults(present, written));
  const configuration = withLeastChange(present, wanted);
  const recordNotes = keptRecordNotes(written, configuration);
  const notes = [...draft.notes, ...renamed, ...liftedSwitches(present, configuration), ...recordNotes];
  return { configuration, notes, recordNotes };
}

/** Returns a configuration with the meaning of `wanted` that shares as much as possible with `present`. */
function withLeastChange(present: Configuration, wanted: Configuration): Configuration {
  const meanings = new ObjectMeanings(wanted);
  const meaningOfSets = (kind: (typeof SET_KINDS)[number], configuration: Configuration): string =>
    meanings.ofSets(kind, configuration[ENTITY_LISTS[kind]]);
  let target = wanted;
  for (const kind of SET_KINDS)
    if (meaningOfSets(kind, present) === meaningOfSets(kind, wanted))
      target = { ...target, [ENTITY_LISTS[kind]]: present[ENTITY_LISTS[kind]] };
  let result = mergeObjects(byKey(present), byKey(target), meanings);
  // Where two sets have the same name in them, their order decides which value applies.
  for (const kind of SET_KINDS) {
    if (meaningOfSets(kind, result) === meaningOfSets(kind, wanted)) continue;
    const list = ENTITY_LISTS[kind];
    const order = wanted[list].map(({ id }) => id);
    result = {
      ...result,
      [list]: result[list].toSorted((a, b) => order.indexOf(a.id) - order.indexOf(b.id)),
    };
  }
  return result;
}

function mergeObjects(
  present: ReadonlyMap<string, ShownObject>,
  wanted: ReadonlyMap<string, ShownObject>,
  meanings: ObjectMeanings,
): Configuration {
  const unchanged = new Map<string, Statement>();
  for (const [key, object] of wanted) {
    const known = present.get(key);
    if (known?.statement.kind === object.statement.kind && meanings.of(known) === meanings.of(object))
      unchanged.set(key, known.statement);
  }
  const keptIds = idsIn([...unchanged.values()]);
  const taken = idsIn([...wanted].flatMap(([key, { statement }]) => unchanged.get(key) ?? statement));
  const rewritten = ({ id, statement }: ShownObject): Statement => {
    if (isAclUserOrGroup(statement)) return statement;
    // A renamed object keeps the inner ids of its old name, which a new object of that name would get too.
    const free = withoutIds(statement, (each) => each !== id && keptIds.has(each)) as Statement;
    const complete = completeIds(free, (each) => taken.has(each));
    idsIn(complete, taken);
    return complete;
  };
  const objects = new Map<string, Statement>();
  for (const key of new Set([...present.keys(), ...wanted.keys()])) {
    const object = wanted.get(key);
    if (object) objects.set(key, unchanged.get(key) ?? rewritten(object));
  }
  return buildConfiguration(objects, new Map());
}

function byKey(configuration: Configuration): Map<string, ShownObject> {
  return new Map(showObjects(configuration).map((each) => [keyOf(each.statement), each]));
}

function withoutIds(value: unknown, isRemoved: (id: string) => boolean): unknown {
  if (Array.isArray(value)) return value.map((each) => withoutIds(each, isRemoved));
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([name, id]) => name !== 'id' || !isRemoved(id));
  return Object.fromEntries(entries.map(([name, each]) => [name, withoutIds(each, isRemoved)]));
}
