import type { ConfigurationDraft } from '@holdfast/formats';
import { type Constraint, parseBoolean, type ResourceSet } from '@holdfast/model';
import { sections, usageError } from './pcs-arguments.ts';
import { constraintsOf } from './pcs-constraint-references.ts';
import { refuseUnknownOptions, valuesOf } from './pcs-nvpairs.ts';
import { roleOf } from './pcs-operations.ts';
import { refuseInner } from './pcs-resource-tree.ts';

const SET_OPTIONS = ['action', 'require-all', 'role', 'sequential'];
const ACTIONS = ['start', 'stop', 'promote', 'demote'];

/** The parsed arguments `set A B [NAME=VALUE]... [set C]... [setoptions NAME=VALUE...]`. */
export interface SetArguments {
  readonly sets: readonly {
    readonly members: readonly string[];
    readonly attributes: Readonly<Record<string, string>>;
  }[];
  readonly options: Readonly<Record<string, string>>;
}

/** Parses resource sets. @param known valid constraint options @throws HoldfastError USAGE */
export function readSets(words: readonly string[], known: readonly string[]): SetArguments {
  const { parts } = sections(words, ['set', 'setoptions']);
  const sets = parts.flatMap(([key, ...rest]) => (key === 'set' ? [readSet(rest)] : []));
  const options = valuesOf(parts.flatMap(([key, ...rest]) => (key === 'setoptions' ? rest : [])));
  refuseUnknownOptions('the constraint', Object.keys(options), known);
  return { sets, options };
}

function readSet(words: readonly string[]): SetArguments['sets'][number] {
  const members = words.filter((each) => !each.includes('='));
  if (members.length === 0) throw usageError('usage: set RESOURCE... [NAME=VALUE]...');
  const attributes = valuesOf(words.filter((each) => each.includes('=')));
  refuseUnknownOptions('a resource set', Object.keys(attributes), SET_OPTIONS);
  for (const name of ['sequential', 'require-all']) {
    const value = attributes[name];
    if (value !== undefined && parseBoolean(value) === undefined)
      throw usageError(`invalid value "${value}" for ${name}: expected true or false`);
  }
  const { action, role } = attributes;
  if (action !== undefined && !ACTIONS.includes(action))
    throw usageError(`invalid action "${action}": expected one of ${ACTIONS.join(', ')}`);
  return { members, attributes: role === undefined ? attributes : { ...attributes, role: roleOf(role) } };
}

/** Validates the sets and gives them and the constraint the ids that pcs would generate. */
export function buildSets(
  draft: ConfigurationDraft,
  kind: Constraint['kind'],
  { sets, options }: SetArguments,
  force: boolean,
): { readonly id: string; readonly sets: readonly ResourceSet[] } {
  const members = sets.flatMap((each) => each.members);
  for (const each of members) refuseInner(draft, each, force);
  const same = constraintsOf(draft).find(
    (each) => each.kind === kind && isTicket(each, options.ticket) && membersIn(each) === membersIn({ sets }),
  );
  if (same && !force)
    throw usageError(`${same.id} already defines this constraint; use --force to add a duplicate`);
  const letters = members
    .slice(0, 3)
    .map((each) => `${each.charAt(0)}${each.slice(-1)}`)
    .join('');
  const id = options.id ?? freeId(draft, `${kind}_set_${letters}`);
  if (options.id !== undefined && draft.find(id)) throw usageError(`id ${id} is already in use`);
  return {
    id,
    sets: sets.map((set, index) => ({ id: `${id}_set${index === 0 ? '' : `-${index}`}`, ...set })),
  };
}

function isTicket(constraint: Constraint, ticket: string | undefined): boolean {
  return constraint.kind !== 'ticket' || constraint.ticket === ticket;
}

/** Returns a comparison key for the members of the sets, ignoring the sets' options. */
function membersIn({ sets }: { readonly sets: readonly Pick<ResourceSet, 'members'>[] }): string {
  return JSON.stringify(sets.map(({ members }) => members));
}

/** Returns the wanted id, with a numeric suffix if it is already in use. */
export function freeId(draft: ConfigurationDraft, wanted: string): string {
  for (let number = 0; ; number++) {
    const id = number === 0 ? wanted : `${wanted}-${number}`;
    if (draft.find(id) === undefined) return id;
  }
}
