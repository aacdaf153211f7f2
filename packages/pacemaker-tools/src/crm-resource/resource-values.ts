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
import { type CommandAnswer, CommandFailure, EXIT, say } from '../command-call.ts';
import { type GivenOptions, lastOf } from '../read-options.ts';

/** The reference's names for the sets of a resource's values. */
const SET_NAMES: Readonly<Record<ResourceSection, string>> = {
  meta: 'meta_attributes',
  params: 'instance_attributes',
  utilization: 'utilization',
};

/**
 * One value of a resource, also when it comes from its template, from what it is in, or from the defaults: agents learn
 * so whether their clone notifies them. Without one, only people are told.
 */
export function showValue(
  given: GivenOptions,
  configuration: Configuration,
  { id }: Resource,
): CommandAnswer {
  const name = given.get('get-parameter') ?? '';
  const section = sectionOf(given);
  const own = resourceValue(new ConfigurationDraft(configuration), id, section, name);
  const value = own ?? resourceValues(configuration, section)(id, name);
  if (value !== undefined) return say(`${value}\n`);
  return { code: EXIT.ok, stdout: '', stderr: `Attribute '${name}' not found for '${id}'\n` };
}

/** A value that is to be set or removed. */
interface ValueChange {
  readonly draft: ConfigurationDraft;
  readonly resource: Pick<Resource, 'id'>;
  readonly isSet: boolean;
}

/** Sets or removes one value, with `--recursive` also of what runs where the resource does. Returns what people are told. */
export function changeValues(given: GivenOptions, { draft, resource, isSet }: ValueChange): string {
  const ids = [resource.id];
  if (given.has('recursive') && given.has('meta')) {
    const pairs = draft
      .configuration()
      .constraints.flatMap((each) => (each.kind === 'colocation' ? [each] : []));
    // Grows while it is walked over.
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
  // Said of all copies, unless it is said of the one that is multiplied already.
  const isOwn =
    section !== 'meta' ||
    given.has('force') ||
    resourceValue(draft, resource.id, section, name) !== undefined;
  const id = isOwn ? resource.id : commandTarget(draft, resource.id);
  const doing = isSet ? 'update' : 'delete';
  const typed = given.get('resource') ?? '';
  const called = typed.startsWith(`${resource.id}:`) ? typed : resource.id;
  const parent =
    id === resource.id ? '' : `Performing ${doing} of '${name}' on '${id}', the parent of '${called}'\n`;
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

/** Ids of a value and of the set that it is in, as the reference names what has none. */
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
