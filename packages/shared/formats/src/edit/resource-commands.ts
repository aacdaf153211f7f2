import {
  type Constraint,
  HoldfastError,
  type LocationConstraint,
  MAINTENANCE_UNTIL,
  matchNodeName,
  type Rule,
} from '@holdfast/model';
import { type Statement, statementId } from '../crm-syntax/statement.ts';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { findInBlocks, type PairIds, setInBlocks } from './edit-attributes.ts';
import { refersTo } from './resolve-references.ts';
import { blocksOf, changeBlocks, type ResourceSection, resourceOf } from './resource-blocks.ts';
import { isContainer, isResource, membersOf } from './statement-objects.ts';
import { clearTimedStop } from './timed-stop.ts';

/**
 * Sets a meta attribute, parameter or utilization value of a resource; null removes it.
 * @param ids selects one block and pair, leaving others with the same name unchanged
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function setResourceValue(
  draft: ConfigurationDraft,
  id: string,
  section: ResourceSection,
  name: string,
  value: string | null,
  ids: PairIds = {},
): void {
  const { kind } = resourceOf(draft, id);
  // Only primitives have utilization, so for other resources there is nothing to remove.
  if (section === 'utilization' && kind !== 'primitive' && value === null) return;
  changeBlocks(draft, id, section, (blocks) =>
    setInBlocks(blocks, name, value, (block) => refersTo(draft.objects(), block), ids),
  );
}

/** Returns a resource's own value for a name, or undefined if it is not set. @throws HoldfastError NO_SUCH_OBJECT */
export function resourceValue(
  draft: ConfigurationDraft,
  id: string,
  section: ResourceSection,
  name: string,
): string | undefined {
  return findInBlocks(blocksOf(draft, id, section), name);
}

/** Expands a tag to its resources. Any other id is returned as it is. */
export function resourcesNamed(draft: ConfigurationDraft, id: string): readonly string[] {
  const found = draft.find(id);
  if (found?.kind !== 'tag') return [id];
  const tagged = found.tag.members.filter((each) => {
    const member = draft.find(each);
    return member !== undefined && isResource(member);
  });
  return tagged.length === 0 ? [id] : tagged;
}

/** How a command treats values set on the members of the resource. */
export interface NodeRuntimeOptions {
  /** Whether to keep the members' own values, even if they conflict. @default false */
  readonly keepMembers?: boolean;
}

/**
 * Sets `target-role` (`Started`, `Stopped`, `Promoted`) on a resource, or on each resource of a tag. For a cloned
 * resource it is set on the clone. Members lose their own `target-role`, which would conflict. @throws HoldfastError
 * NO_SUCH_OBJECT
 */
export function setTargetRole(
  draft: ConfigurationDraft,
  id: string,
  role: string,
  options: NodeRuntimeOptions = {},
): void {
  for (const each of resourcesNamed(draft, id)) {
    clearTimedStop(draft, commandTarget(draft, each));
    setAndClearMembers(draft, each, 'target-role', role, options);
  }
}

/** Turns maintenance on or off for a resource and its members. @throws HoldfastError NO_SUCH_OBJECT */
export function setResourceMaintenance(
  draft: ConfigurationDraft,
  id: string,
  on: boolean,
  until?: string,
): void {
  for (const each of resourcesNamed(draft, id)) {
    const target = commandTarget(draft, each);
    // `is-managed=true` is redundant and is removed. `is-managed=false` is kept so that it outlasts the maintenance.
    if (resourceValue(draft, target, 'meta', 'is-managed') === 'true')
      setResourceValue(draft, target, 'meta', 'is-managed', null);
    setAndClearMembers(draft, each, 'maintenance', String(on));
    setResourceValue(draft, target, 'meta', MAINTENANCE_UNTIL, until ?? null);
  }
}

/** Sets `is-managed`. Managing a resource also ends its maintenance. @throws HoldfastError NO_SUCH_OBJECT */
export function setManaged(draft: ConfigurationDraft, id: string, managed: boolean): void {
  for (const each of resourcesNamed(draft, id)) {
    if (managed) setResourceValue(draft, commandTarget(draft, each), 'meta', 'maintenance', null);
    setAndClearMembers(draft, each, 'is-managed', String(managed));
  }
}

function setAndClearMembers(
  draft: ConfigurationDraft,
  id: string,
  name: string,
  value: string,
  { keepMembers = false }: NodeRuntimeOptions = {},
): void {
  const target = commandTarget(draft, id);
  setResourceValue(draft, target, 'meta', name, value);
  if (keepMembers) return;
  for (const member of descendants(draft, target))
    if (resourceValue(draft, member, 'meta', name) !== undefined)
      setResourceValue(draft, member, 'meta', name, null);
}

/** Returns the resource that a command on `id` acts on: its clone if it is cloned, otherwise itself. */
export function commandTarget(draft: ConfigurationDraft, id: string): string {
  resourceOf(draft, id);
  const parent = draft.parentOf(id);
  return parent?.kind === 'clone' ? parent.clone.id : id;
}

function descendants(draft: ConfigurationDraft, id: string): string[] {
  const statement = draft.get(id);
  if (!isContainer(statement)) return [];
  return membersOf(statement).flatMap((member) => [member, ...descendants(draft, member)]);
}

/** The node, role and lifetime of a move or ban. */
export interface MoveOptions {
  readonly node: string;
  /** The role that the constraint applies to. Default `Started`, which includes every running role. */
  readonly role?: string;
  /** When the constraint expires, in ISO 8601 format. @default never */
  readonly until?: string;
  /** With `until`: the constraint applies only while this attribute of the node is greater than 0. */
  readonly whilePositive?: string;
}

/** Moves a resource to a node with the INFINITY constraint `cli-prefer-ID`. @throws HoldfastError NO_SUCH_OBJECT */
export function preferNode(draft: ConfigurationDraft, id: string, options: MoveOptions): void {
  putLocation(draft, `cli-prefer-${id}`, id, 'INFINITY', options);
}

/** Bans a resource from a node with the constraint `cli-ban-ID-on-NODE`. @throws HoldfastError NO_SUCH_OBJECT */
export function banNode(draft: ConfigurationDraft, id: string, options: MoveOptions): void {
  putLocation(draft, `cli-ban-${id}-on-${options.node}`, id, '-INFINITY', options);
}

function putLocation(
  draft: ConfigurationDraft,
  constraintId: string,
  resource: string,
  score: string,
  options: MoveOptions,
): void {
  const { node, role, until, whilePositive: attribute } = options;
  resourceOf(draft, resource);
  const tests: Record<string, NodeTest> = {
    expr: { attribute: '#uname', operation: 'eq', value: node, type: 'string' },
  };
  if (attribute !== undefined) tests.positive = { attribute, operation: 'gt', value: '0', type: 'integer' };
  const rule = until === undefined ? undefined : timedRule(constraintId, { score, role, until }, tests);
  const constraint: LocationConstraint = {
    kind: 'location',
    id: constraintId,
    resource,
    role: role ?? 'Started',
    ...(rule ? {} : { node, score }),
    sets: [],
    rules: rule ? [rule] : [],
  };
  draft.replace({ kind: 'constraint', constraint });
}

/** A condition on an attribute of a node. */
export type NodeTest = Omit<Extract<Rule['expressions'][number], { kind: 'attribute' }>, 'kind' | 'id'>;

/**
 * Builds the rule of a move or ban that expires, as Pacemaker's `crm_resource --lifetime` writes it.
 * @param id the id of the constraint
 * @param tests the conditions that select nodes, by the suffix of their ids
 */
export function timedRule(
  id: string,
  {
    score,
    role,
    until,
  }: { readonly score: string; readonly role: string | undefined; readonly until: string },
  tests: Readonly<Record<string, NodeTest>>,
): Rule {
  return {
    kind: 'rule',
    id: `${id}-rule`,
    score,
    // The constraint's role does not apply to its rules, so the rule repeats it.
    ...(role === undefined || role === 'Started' ? {} : { role }),
    booleanOp: 'and',
    expressions: [
      ...Object.entries(tests).map(([suffix, test]) => ({
        kind: 'attribute' as const,
        id: `${id}-${suffix}`,
        ...test,
      })),
      { kind: 'date', id: `${id}-lifetime-end`, operation: 'lt', end: until },
    ],
  };
}

/** Removes the constraints that `movesOf` returns, and returns their ids. @throws HoldfastError NO_SUCH_OBJECT */
export function clearMoves(
  draft: ConfigurationDraft,
  id: string,
  node?: string,
  members: readonly string[] = [],
): string[] {
  const ids = movesOf(draft, id, node, members).map((each) => statementId(each) ?? '');
  if (ids.length > 0) draft.delete(ids);
  return ids;
}

/**
 * Returns the constraints created by moves and bans of a resource, limited to `node` if it is given.
 * @param members the names of the cluster's nodes, to distinguish two that differ only in case
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export function movesOf(
  draft: ConfigurationDraft,
  id: string,
  node?: string,
  members: readonly string[] = [],
): Statement[] {
  resourceOf(draft, id);
  const objects = draft.objects();
  if (node === undefined) return objects.filter((each) => isMove(each, id, () => true));
  const names = [...members, ...objects.flatMap((each) => (each.kind === 'node' ? [each.node.name] : []))];
  const wanted = matchNodeName(names, node) ?? node;
  const isWanted = (written: string): boolean => matchNodeName([wanted, ...names], written) === wanted;
  return objects.filter((each) => isMove(each, id, isWanted));
}

/** Returns whether a command created this constraint to move or ban a resource. */
export function isTemporaryLocation(constraint: Constraint): constraint is LocationConstraint {
  return constraint.kind === 'location' && /^cli-(prefer|ban|standby)-/.test(constraint.id);
}

function isMove(statement: Statement, id: string, isWanted: (node: string) => boolean): boolean {
  if (statement.kind !== 'constraint' || !isTemporaryLocation(statement.constraint)) return false;
  const { constraint } = statement;
  if (constraint.resource !== id) return false;
  const about = constraint.node ?? nodeInRule(constraint);
  return about === undefined || isWanted(about);
}

function nodeInRule({ rules }: LocationConstraint): string | undefined {
  const expressions = rules.flatMap((each) => each.expressions);
  const named = expressions.find((each) => each.kind === 'attribute' && each.attribute === '#uname');
  return named?.kind === 'attribute' ? named.value : undefined;
}

/** Sets a permanent node attribute; null removes it. Adds the node to the configuration if necessary. */
export function setNodeAttribute(
  draft: ConfigurationDraft,
  name: string,
  attribute: string,
  value: string | null,
): void {
  const found = draft.find(name);
  const node = found?.kind === 'node' ? found.node : { id: name, name, attributes: [], utilization: [] };
  const id = node.id ?? name;
  const isReferredTo = (block: string): boolean => refersTo(draft.objects(), block);
  const attributes = setInBlocks(node.attributes, attribute, value, isReferredTo).map((each) =>
    each.id === undefined && each.idRef === undefined ? { ...each, id: `nodes-${id}` } : each,
  );
  draft.replace({ kind: 'node', node: { ...node, id, attributes } });
}

/** The values that crmsh writes for "on". Existing scripts depend on them. */
const SWITCHED_ON = { standby: 'on', maintenance: 'true' } as const;

/**
 * Turns standby or maintenance on or off for a node. Turning standby off is a no-op if it was never set.
 * @param until when the cluster ends the maintenance, in ISO 8601 format
 */
export function setNodeSwitch(
  draft: ConfigurationDraft,
  name: string,
  attribute: 'standby' | 'maintenance',
  on: boolean,
  until?: string,
): void {
  const found = draft.find(name);
  const value = found?.kind === 'node' ? findInBlocks(found.node.attributes, attribute) : undefined;
  if (!on && value === undefined && attribute === 'standby') return;
  setNodeAttribute(draft, name, attribute, on ? SWITCHED_ON[attribute] : 'off');
  if (attribute === 'maintenance') setNodeAttribute(draft, name, MAINTENANCE_UNTIL, until ?? null);
}

/** Sets a utilization capacity of a node; null removes it. @throws HoldfastError NO_SUCH_OBJECT */
export function setNodeCapacity(
  draft: ConfigurationDraft,
  name: string,
  capacity: string,
  value: string | null,
): void {
  const found = draft.find(name);
  if (found?.kind !== 'node') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: name });
  const { node } = found;
  const utilization = setInBlocks(node.utilization, capacity, value, (block) =>
    refersTo(draft.objects(), block),
  ).map((each) =>
    each.id === undefined && each.idRef === undefined
      ? { ...each, id: `nodes-${node.id ?? name}-utilization` }
      : each,
  );
  draft.replace({ ...found, node: { ...node, utilization } });
}
