import {
  booleanOr,
  type Clone,
  evaluateBlocks,
  type Group,
  integerOr,
  isTrue,
  LIMITS,
  mergeTemplate,
  type Primitive,
  parseDurationMs,
  type Resource,
  resolveClone,
  resolveMeta,
  UNIQUE_CLASSES,
} from '@holdfast/model';
import type { OperationConfig } from '../state/operation-config.ts';
import { ResourceInstance, type ResourceKind } from '../state/resource-instance.ts';
import { ScoreJournal } from '../state/score-journal.ts';
import { readResourceOptions } from './resource-options.ts';
import type { UnpackContext } from './unpack-context.ts';
import { canPromote } from './usable-resource.ts';

/** Builds a primitive, group or clone with everything below it; `number` makes it an instance of a clone. */
export function unpackResource(
  context: UnpackContext,
  configured: Exclude<Resource, { kind: 'bundle' }>,
  parent: ResourceInstance | undefined,
  number?: number,
): ResourceInstance {
  switch (configured.kind) {
    case 'primitive':
      return unpackPrimitive(context, configured, parent, number);
    case 'group':
      return unpackGroup(context, configured, parent, number);
    case 'clone':
      return unpackClone(context, configured, parent);
  }
}

/** Creates and registers a `ResourceInstance` without its children. */
export function createInstance(
  context: UnpackContext,
  init: {
    kind: ResourceKind;
    configured: Resource;
    parent: ResourceInstance | undefined;
    number?: number | undefined;
  },
): ResourceInstance {
  const { state } = context;
  const { configured, number } = init;
  const resource = new ResourceInstance({
    index: state.allResources.length,
    kind: init.kind,
    id: number === undefined ? configured.id : `${configured.id}:${number}`,
    configured,
    parent: init.parent,
    nodeCount: state.nodes.length,
  });
  resource.pacemakerCompatible = state.pacemakerCompatible;
  if (state.explained) resource.allowed.journal = new ScoreJournal();
  state.allResources.push(resource);
  return resource;
}

function unpackPrimitive(
  context: UnpackContext,
  written: Primitive,
  parent: ResourceInstance | undefined,
  number: number | undefined,
): ResourceInstance {
  const configured = mergeTemplate(written, context);
  const resource = createInstance(context, { kind: 'primitive', configured, parent, number });
  resource.standard = configured.class ?? '';
  resource.provider = configured.provider;
  resource.agent = configured.type ?? '';
  resource.meta = resolveMeta(configured, parent?.meta, context);
  resource.operations = readOperations(context, configured);
  readResourceOptions(context, resource);
  const { references, baseRule } = context;
  for (const [name, value] of evaluateBlocks(configured.utilization, baseRule, { references })) {
    resource.utilization.set(name, integerOr(value, 0));
  }
  if (number !== undefined || parent?.parent !== undefined) setHistoryId(resource, configured.id);
  return resource;
}

/** Sets an instance's history id. Anonymous instances appear in histories under the configured id. */
function setHistoryId(resource: ResourceInstance, configuredId: string): void {
  resource.historyId = resource.unique ? resource.id : configuredId;
}

/** Returns a primitive's operations with parsed intervals, omitting those without a name. */
export function readOperations(context: UnpackContext, configured: Primitive): OperationConfig[] {
  const operations: OperationConfig[] = [];
  for (const definition of context.references.operations(configured)) {
    const name = definition.name ?? definition.attributes.name;
    if (name === undefined) continue;
    operations.push({
      id: definition.id ?? '',
      name,
      intervalMs: parseDurationMs(definition.attributes.interval ?? '0') ?? 0,
      enabled: booleanOr(definition.attributes.enabled, true),
      definition,
    });
  }
  return operations;
}

function unpackGroup(
  context: UnpackContext,
  configured: Group,
  parent: ResourceInstance | undefined,
  number: number | undefined,
): ResourceInstance {
  const group = createInstance(context, { kind: 'group', configured, parent, number });
  group.meta = resolveMeta(configured, parent?.meta, context);
  // Pacemaker does not count a cloned group with `collocated=false` towards the clone's limits; Holdfast does.
  group.hasSingleNode = group.isCollocated || !context.state.pacemakerCompatible;
  readResourceOptions(context, group);
  if (number !== undefined) setHistoryId(group, configured.id);
  for (const member of configured.members) {
    if (parent?.promotable && !canPromote(context, member)) continue;
    group.children.push(unpackPrimitive(context, member, group, number));
  }
  return group;
}

function unpackClone(
  context: UnpackContext,
  configured: Clone,
  parent: ResourceInstance | undefined,
): ResourceInstance {
  const clone = createInstance(context, { kind: 'clone', configured, parent });
  const resolved = resolveClone(configured, parent?.meta, context);
  const { meta, deniedUnique, nodeMax, min, promotedMax, promotedNodeMax } = resolved;
  clone.meta = meta;
  clone.promotable = resolved.promotable;
  clone.unique = resolved.unique;
  const max = boundedInstances(context, configured, resolved.max ?? Math.max(1, context.nodesSeen));
  clone.clone = {
    max: deniedUnique ? Math.min(max, context.nodesSeen) : max,
    nodeMax,
    min,
    promotedMax,
    promotedNodeMax,
    ordered: isTrue(meta.get('ordered')),
    promotedCount: 0,
    nextNumber: 0,
    choosingRoles: false,
    promotionScoresAdded: false,
    notifications: [],
    // In a unique clone of a group with mixed agents, Pacemaker keeps the members of one instance unique.
    uniqueInstance:
      deniedUnique && context.state.pacemakerCompatible
        ? deniedUnique === 'explicit'
          ? 'last'
          : 'first'
        : undefined,
  };
  readResourceOptions(context, clone);
  // A clone with `clone-max=0` still needs one instance to identify its agent. That instance never runs.
  if (clone.clone.max === 0) markRemoved(addCloneInstance(context, clone));
  else for (let i = 0; i < clone.clone.max; i++) addCloneInstance(context, clone);
  return clone;
}

/**
 * Makes the members of one instance globally unique, where their agents allow it. This reproduces how Pacemaker treats
 * a unique clone of a group with mixed agent classes. It affects the first instance if `clone-node-max` implied
 * uniqueness, and otherwise the newest instance, which may be an orphan created from a history.
 */
function makeOneInstanceUnique({ clone, children }: ResourceInstance): void {
  if (clone?.uniqueInstance === undefined || (clone.uniqueInstance === 'first' && children.length > 1))
    return;
  for (const member of children.at(-2)?.children ?? []) {
    member.unique = false;
    if (!member.historyKnown) member.historyId = member.configured.id;
  }
  for (const member of children.at(-1)?.children ?? []) {
    if (!UNIQUE_CLASSES.has(member.standard)) continue;
    member.unique = true;
    member.historyId = member.id;
  }
}

/** Marks an instance and its members as orphans, which are neither probed nor started. */
export function markRemoved(resource: ResourceInstance): void {
  resource.removed = true;
  for (const child of resource.children) markRemoved(child);
}

export function addCloneInstance(context: UnpackContext, clone: ResourceInstance): ResourceInstance {
  const configured = clone.configured as Clone;
  const options = clone.clone;
  if (options === undefined) throw new TypeError(`${clone.id} is not a clone`);
  const instance = unpackResource(context, configured.child, clone, options.nextNumber++);
  clone.children.push(instance);
  makeOneInstanceUnique(clone);
  return instance;
}

/** Returns how many instances to create. The count is capped, as each costs memory and time even if it cannot run. */
function boundedInstances(context: UnpackContext, clone: Clone, wanted: number): number {
  const { id, child } = clone;
  const members = child.kind === 'group' ? Math.max(1, child.members.length) : 1;
  const left = Math.floor((LIMITS.instancesTogether - context.instancesMade) / members);
  const most = Math.max(context.nodesSeen, Math.floor(LIMITS.instances / members));
  const made = Math.max(0, Math.min(wanted, most, left));
  context.instancesMade += made * members;
  if (made < wanted) context.state.warnings.push(`${id}: only ${made} of ${wanted} instances are considered`);
  return made;
}
