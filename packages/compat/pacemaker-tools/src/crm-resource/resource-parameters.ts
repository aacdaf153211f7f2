import {
  ConfigurationDraft,
  commandTarget,
  findPair,
  type PairIds,
  type ResourceSection,
  resourceValue,
  setResourceValue,
} from '@holdfast/formats';
import {
  type AttributeBlock,
  type Configuration,
  primitivesOf,
  type Resource,
  resourceValues,
} from '@holdfast/model';
import { CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { type GivenOptions, lastOf } from '../read-options.ts';

/** CIB element names of a resource's attribute sets. */
const SET_NAMES: Readonly<Record<ResourceSection, string>> = {
  meta: 'meta_attributes',
  params: 'instance_attributes',
  utilization: 'utilization',
};

/**
 * Prints a resource's parameter or meta attribute, including one inherited from its template, its parent or the
 * defaults. Agents use this to find out whether their clone has notifications. A missing value is reported on standard
 * error, with exit code 0.
 */
export function showValue(given: GivenOptions, configuration: Configuration, { id }: Resource): ToolResult {
  const name = given.get('get-parameter') ?? '';
  const section = sectionOf(given);
  const own = resourceValue(new ConfigurationDraft(configuration), id, section, name);
  const value = own ?? resourceValues(configuration, section)(id, name);
  if (value !== undefined) return succeed(`${value}\n`);
  return { code: EXIT.ok, stdout: '', stderr: `Attribute '${name}' not found for '${id}'\n` };
}

interface ValueChange {
  readonly draft: ConfigurationDraft;
  readonly resource: Pick<Resource, 'id'>;
  readonly isSet: boolean;
}

/** Sets or deletes a value, with `--recursive` also on colocated dependents. Returns the message to print. */
export function changeValues(given: GivenOptions, { draft, resource, isSet }: ValueChange): string {
  const ids = [resource.id];
  if (given.has('recursive') && given.has('meta')) {
    const pairs = draft
      .configuration()
      .constraints.flatMap((each) => (each.kind === 'colocation' ? [each] : []));
    // The loop also visits the ids that it appends, which makes the search transitive.
    for (const id of ids)
      for (const { resource: other, withResource, score } of pairs)
        if (other && withResource === id && !score?.startsWith('-') && !ids.includes(other)) ids.push(other);
  }
  return ids.map((id) => changeValue(given, { draft, resource: { id }, isSet })).join('');
}

function changeValue(given: GivenOptions, { draft, resource, isSet }: ValueChange): string {
  const section = sectionOf(given);
  const name = given.get(isSet ? 'set-parameter' : 'delete-parameter') ?? '';
  const value = isSet ? given.get('parameter-value') : null;
  if (value === undefined || value === '')
    throw new CommandFailure(EXIT.usage, 'You need to supply a value with the -v option');
  const ids: PairIds = { set: given.get('set-name'), pair: given.get('nvpair') };
  // A meta attribute goes to the parent clone, unless the cloned resource already has it or `--force` is set.
  const isOwn =
    section !== 'meta' ||
    given.has('force') ||
    resourceValue(draft, resource.id, section, name) !== undefined;
  const id = isOwn ? resource.id : commandTarget(draft, resource.id);
  const doing = isSet ? 'update' : 'delete';
  const typed = given.get('resource') ?? '';
  const displayName = typed.startsWith(`${resource.id}:`) ? typed : resource.id;
  const parent =
    id === resource.id ? '' : `Performing ${doing} of '${name}' on '${id}', the parent of '${displayName}'\n`;
  const about = { id, section, name, ids };
  const before = pairOf(draft, about);
  if (value === null && !before) return parent;
  setResourceValue(draft, id, section, name, value, ids);
  const { set, pair } = before ?? pairOf(draft, about) ?? { set: '', pair: '' };
  const place = before && ids.set === undefined ? '' : ` set=${set}`;
  if (value === null) return `${parent}Deleted '${id}' option: id=${pair}${place} name=${name}\n`;
  return `${parent}Set '${id}' option: id=${pair}${place} name=${name} value=${value}\n`;
}

interface NamedPair {
  readonly id: string;
  readonly section: ResourceSection;
  readonly name: string;
  readonly ids: PairIds;
}

/** Returns the ids of an nvpair and its set, generating missing ones as Pacemaker does. */
function pairOf(
  draft: ConfigurationDraft,
  { id, section, name, ids }: NamedPair,
): { readonly set: string; readonly pair: string } | undefined {
  const found = findPair(blocksIn(draft.configuration().resources, id, section), name, ids);
  if (!found) return undefined;
  const set = found.block.id ?? `${id}-${SET_NAMES[section]}`;
  return { set, pair: found.pair.id ?? `${set}-${name}` };
}

function blocksIn(
  resources: readonly Resource[],
  id: string,
  section: ResourceSection,
): readonly AttributeBlock[] {
  for (const each of resources) {
    const inside =
      each.kind === 'group' ? each.members : each.kind === 'clone' ? [each.child] : primitivesOf(each);
    const found =
      each.id === id
        ? (each as Partial<Record<ResourceSection, readonly AttributeBlock[]>>)[section]
        : each.kind === 'primitive'
          ? undefined
          : blocksIn(inside, id, section);
    if (found && (each.id === id || found.length > 0)) return found;
  }
  return [];
}

function sectionOf(given: GivenOptions): ResourceSection {
  return lastOf(given, ['meta', 'utilization']) ?? 'params';
}
