import {
  type AttributeBlock,
  type Configuration,
  type ConfiguredNode,
  DELETION_PROTECTION,
  DRILLS_SET,
  isDeletionProtected,
  isRecordConstraint,
  isTrue,
  MAINTENANCE_UNTIL,
  type NameValue,
  NODE_SWITCHES,
  parseBoolean,
  type Resource,
  recordMarks,
  withoutRecordValues,
  withRecordsOf,
} from '@holdfast/model';
import { isUnconditional } from '../edit/edit-attributes.ts';
import { isTemporaryLocation } from '../edit/resource-commands.ts';
import { timedStopId } from '../edit/timed-stop.ts';

/* The parts of a configuration that files do not control. docs/configuration-as-code.md has the table. */

/** Options that Pacemaker and its tools write for themselves. A value in a file is as old as the file. */
const BOOKKEEPING = ['dc-version', 'cluster-infrastructure', 'last-lrm-refresh'];
/** Options that commands set, and that stay unless the files state them. */
const KEPT_OPTIONS = [
  ...BOOKKEEPING,
  'maintenance-mode',
  MAINTENANCE_UNTIL,
  'have-watchdog',
  'witness-object',
  'witness-object-key-id',
  'witness-object-secret',
];

/** The meta attributes that `resource stop`, `unmanage` and `maintenance` set, with a test for the normal value. */
const RESOURCE_SWITCHES = new Map<string, (value: string) => boolean>([
  ['target-role', (value) => value.toLowerCase() === 'started'],
  ['is-managed', (value) => isTrue(value)],
  ['maintenance', (value) => parseBoolean(value) === false],
]);

/** Returns the declared configuration with the state that operators, agents and the cluster keep in `present`. */
export function withOperationalState(present: Configuration, written: Configuration): Configuration {
  const marks = recordMarks(present, written);
  const declared = withoutRecordValues(written, marks);
  const known = resourcesById(present);
  const remaining = resourcesById(declared);
  const stated = declared.constraints.filter((each) => !isRecordConstraint(each, marks));
  const statedIds = new Set(stated.map(({ id }) => id));
  const moves = present.constraints.filter(
    (each) => isTemporaryLocation(each) && remaining.has(each.resource ?? '') && !statedIds.has(each.id),
  );
  const inherited = [...declared.resourceDefaults, ...declared.templates.flatMap(({ meta }) => meta)];
  return withRecordsOf(present, {
    ...declared,
    options: optionsWithState(present.options, withProtectionOf(present, declared).options),
    nodes: nodesWithState(present.nodes, declared.nodes),
    resources: declared.resources.map((each) => {
      const related = [...inherited, ...treeOf(each).flatMap(({ meta }) => meta)];
      return resourceWithState(each, known, new Set(pairsOf(related).map(({ name }) => name)));
    }),
    constraints: [...stated, ...moves],
  });
}

/** Keeps `deletion-protection` on unless `wanted` states a value, so that no omission turns it off. */
export function withProtectionOf(present: Configuration, wanted: Configuration): Configuration {
  const isProtection = ({ name }: NameValue): boolean => name === DELETION_PROTECTION;
  if (!isDeletionProtected(present) || pairsOf(wanted.options).some(isProtection)) return wanted;
  return { ...wanted, options: withPairsOf(present.options, wanted.options, isProtection) };
}

/** Keeps the standby and the maintenance of each node unless `wanted` states a value, so that no omission ends them. */
export function withNodeSwitchesOf(present: Configuration, wanted: Configuration): Configuration {
  const known = new Map(present.nodes.map(({ name, attributes }) => [name, attributes]));
  const nodes = wanted.nodes.map((node) => {
    const stated = pairsOf(node.attributes).map(({ name }) => name);
    const isKept = (pair: NameValue): boolean =>
      pair.name === MAINTENANCE_UNTIL
        ? !stated.includes('maintenance')
        : isNodeSwitch(pair) && isTrue(pair.value ?? '');
    return { ...node, attributes: withPairsOf(known.get(node.name) ?? [], node.attributes, isKept) };
  });
  return { ...wanted, nodes };
}

function isNodeSwitch({ name = '' }: NameValue): boolean {
  return NODE_SWITCHES.includes(name);
}

/** Describes each stop, `unmanage` and maintenance of a remaining resource that `wanted` ends. */
export function liftedSwitches(present: Configuration, wanted: Configuration): string[] {
  const remaining = resourcesById(wanted);
  return [...resourcesById(present).values()].flatMap(({ id, meta }) => {
    const next = remaining.get(id);
    if (!next) return [];
    const stays = new Set(pairsOf(next.meta).flatMap((pair) => (isHolding(pair) ? [pair.name] : [])));
    return pairsOf(meta)
      .filter((pair) => isHolding(pair) && !stays.has(pair.name))
      .map(({ name, value }) => `${id} loses ${name}=${value}, because the files do not state it`);
  });
}

function isHolding({ name = '', value = '' }: NameValue): boolean {
  return RESOURCE_SWITCHES.get(name)?.(value) === false;
}

function optionsWithState(
  present: readonly AttributeBlock[],
  declared: readonly AttributeBlock[],
): readonly AttributeBlock[] {
  const own = declared
    .filter(({ id }) => id !== DRILLS_SET)
    .map((block) => ({ ...block, pairs: block.pairs.filter(({ name = '' }) => !BOOKKEEPING.includes(name)) }))
    .filter(({ pairs, idRef }) => pairs.length > 0 || idRef !== undefined);
  const names = [...KEPT_OPTIONS, ...keptWatchdogOptions(present, own)];
  const kept = withPairsOf(present, withoutReleases(present, own, ['maintenance-mode']), ({ name = '' }) =>
    names.includes(name),
  );
  return [...kept, ...present.filter(({ id }) => id === DRILLS_SET)];
}

/** `cluster watchdog` sets two options, which work only together. A timeout alone comes from the files. */
function keptWatchdogOptions(
  present: readonly AttributeBlock[],
  declared: readonly AttributeBlock[],
): string[] {
  if (!pairsOf(present).some(({ name }) => name === 'fencing-watchdog')) return [];
  const timeouts = ['fencing-watchdog-timeout', 'stonith-watchdog-timeout'];
  const isStated = pairsOf(declared).some(({ name = '' }) => timeouts.includes(name));
  return ['fencing-watchdog', ...(isStated ? [] : timeouts)];
}

function nodesWithState(
  present: readonly ConfiguredNode[],
  declared: readonly ConfiguredNode[],
): ConfiguredNode[] {
  const mentioned = declared.map((node) => {
    const known = present.find(({ name }) => name === node.name);
    if (!known) return node;
    const attributes = withPairsOf(
      known.attributes,
      withoutReleases(known.attributes, node.attributes, NODE_SWITCHES),
      isNodeSwitch,
    );
    return { ...node, id: node.id === node.name ? known.id : node.id, attributes };
  });
  return [...mentioned, ...present.filter(({ name }) => !declared.some((each) => each.name === name))];
}

/**
 * Keeps the timed stop of a restart in progress, a maintenance that ends by itself, and the normal values that
 * `resource start` and `manage` leave behind.
 * @param stated the meta attributes that the files set in the resource's tree or in defaults, which a normal value
 * could override
 */
function resourceWithState<T extends Resource>(
  resource: T,
  known: ReadonlyMap<string, Resource>,
  stated: ReadonlySet<string | undefined>,
): T {
  const before = known.get(resource.id)?.meta ?? [];
  const isNormal = ({ name = '', value = '' }: NameValue): boolean =>
    !stated.has(name) && RESOURCE_SWITCHES.get(name)?.(value) === true;
  const isTimed = pairsOf(before).some(({ name }) => name === MAINTENANCE_UNTIL);
  const isKept = (pair: NameValue): boolean =>
    isNormal(pair) || (isTimed && (pair.name === 'maintenance' || pair.name === MAINTENANCE_UNTIL));
  const declared = isTimed ? withoutReleases(before, resource.meta, ['maintenance']) : resource.meta;
  const timedStop = before.filter(({ id }) => id === timedStopId(resource.id));
  const inner = <Member extends Resource>(each: Member): Member => resourceWithState(each, known, stated);
  return {
    ...resource,
    meta: [...withPairsOf(before, declared, isKept), ...timedStop],
    ...('members' in resource ? { members: resource.members.map(inner) } : {}),
    ...('child' in resource && resource.child ? { child: inner(resource.child) } : {}),
  };
}

/**
 * Removes the declared values that would end a standby or maintenance. Commands such as `node online` leave such values
 * behind, from where `configure show` copies them into the files.
 */
function withoutReleases(
  present: readonly AttributeBlock[],
  declared: readonly AttributeBlock[],
  names: readonly string[],
): AttributeBlock[] {
  const active = pairsOf(present.filter(isUnconditional))
    .filter(({ name = '', value = '' }) => names.includes(name) && isTrue(value))
    .map(({ name }) => name);
  const isInMaintenance = active.includes('maintenance') || active.includes('maintenance-mode');
  const endMs = Date.parse(pairsOf(present).find(({ name }) => name === MAINTENANCE_UNTIL)?.value ?? '');
  const isExtension = (until: string): boolean => Date.parse(until) >= endMs;
  const isRelease = ({ name, value = '' }: NameValue): boolean =>
    name === MAINTENANCE_UNTIL
      ? isInMaintenance && !isExtension(value)
      : active.includes(name) && !isTrue(value);
  return declared.map((block) =>
    isUnconditional(block) ? { ...block, pairs: block.pairs.filter((pair) => !isRelease(pair)) } : block,
  );
}

/** Adds the selected unconditional pairs of `present` to `declared`, except those whose names it has. */
function withPairsOf(
  present: readonly AttributeBlock[],
  declared: readonly AttributeBlock[],
  isSelected: (pair: NameValue) => boolean,
): readonly AttributeBlock[] {
  const stated = new Set(pairsOf(declared).map(({ name }) => name));
  const blocks = [...declared];
  for (const block of present.filter(isUnconditional)) {
    const pairs = block.pairs.filter((pair) => isSelected(pair) && !stated.has(pair.name));
    if (pairs.length === 0) continue;
    const plain = blocks.filter(isUnconditional);
    const into = plain.find(({ id }) => id === block.id) ?? plain[0];
    const isTaken = blocks.some(({ id }) => id === block.id);
    if (into) blocks[blocks.indexOf(into)] = { ...into, pairs: [...into.pairs, ...pairs] };
    else blocks.push({ ...block, ...(isTaken ? { id: `${block.id}-kept` } : {}), pairs });
  }
  return blocks;
}

function pairsOf(blocks: readonly AttributeBlock[]): NameValue[] {
  return blocks.flatMap(({ pairs }) => pairs);
}

function treeOf(resource: Resource): Resource[] {
  if (resource.kind === 'primitive') return [resource];
  if (resource.kind === 'group') return [resource, ...resource.members];
  return [resource, ...(resource.child ? treeOf(resource.child) : [])];
}

function resourcesById({ resources }: Configuration): Map<string, Resource> {
  return new Map(resources.flatMap(treeOf).map((each) => [each.id, each]));
}
