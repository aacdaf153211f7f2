import {
  type AttributeBlock,
  currentOptionName,
  type FencingLevel,
  HoldfastError,
  parseDurationMs,
  type TextPosition,
} from '@holdfast/model';
import { showObjects } from '../crm-syntax/print-configuration.ts';
import { type ParsedStatement, type Statement, statementId } from '../crm-syntax/statement.ts';
import { configurationOf } from './build-configuration.ts';
import { resourcesOf, withResourceReplaced } from './constraint-resources.ts';
import { defaultSetId } from './default-set-id.ts';
import type { DraftObjects } from './draft-objects.ts';
import { mergeBlocks } from './edit-attributes.ts';
import { extendNode } from './extend-node.ts';
import { mergeLevels, mergeNumberedLevels } from './merge-levels.ts';
import { type SetStatement, withoutMovedOptions } from './moved-options.ts';
import { rejectInvalidId } from './reject-invalid-id.ts';
import {
  type ContainerStatement,
  isContainer,
  isResource,
  keyOf,
  membersOf,
  promotableClone,
} from './statement-objects.ts';

/** How to handle a statement for an object that already exists. */
export type PutMode =
  /** Rejects the statement, but merges option and default sets. */
  | 'create'
  /** Replaces the object, but merges option and default sets. */
  | 'update'
  /** Replaces the object, including option and default sets. */
  | 'replace';

/** State shared while the statements of one input are applied. */
export interface PutContext {
  readonly mode: PutMode;
  /** The option sets and fencing targets that this input has already written. Later statements add to them. */
  readonly written: Set<string>;
  /** The previous versions of the groups, clones and bundles being replaced, by key. */
  readonly replaced?: ReadonlyMap<string, ContainerStatement>;
}

type ConstraintStatement = Extract<Statement, { kind: 'constraint' }>;

/** Applies one statement to a draft. @throws HoldfastError CONFIG_EXISTS, NO_SUCH_OBJECT, CONFIG_SYNTAX */
export function putStatement(
  objects: DraftObjects,
  { statement, position }: ParsedStatement,
  context: PutContext,
): void {
  const { mode } = context;
  switch (statement.kind) {
    case 'options':
    case 'resource-defaults':
    case 'operation-defaults':
      if (mode === 'create') rejectEmptyValues(statement.block, position);
      for (const each of withoutMovedOptions(statement, objects.notes))
        putSet(objects, each, context, position);
      return;
    case 'monitor':
      putMonitor(objects, statement, position);
      return;
    case 'xml':
      for (const { statement: inner } of showObjects(configurationOf(statement.entities))) {
        if (inner.kind === 'fencing-topology') putLevels(objects, inner.levels, context, mergeNumberedLevels);
        else putObject(objects, inner, mode, position);
      }
      return;
    case 'fencing-topology':
      putLevels(objects, statement.levels, context);
      return;
    default:
      putObject(objects, statement, mode, position, context.replaced?.get(keyOf(statement)));
      return;
  }
}

function putObject(
  objects: DraftObjects,
  statement: Statement,
  mode: PutMode,
  position: TextPosition,
  replaced?: ContainerStatement,
): void {
  const key = keyOf(statement);
  const before = objects.byKey.get(key);
  const id = statementId(statement) ?? '';
  if (statement.kind === 'node' && before?.kind === 'node' && mode === 'create') {
    objects.store({ kind: 'node', node: extendNode(before.node, statement.node) });
    return;
  }
  if (before && mode === 'create') throw new HoldfastError('CONFIG_EXISTS', { id }, position);
  if (mode === 'create') rejectInvalidId(statement, id, position);
  if (mode === 'create') rejectNodeAttributeWithSets(statement, position);
  const isOther =
    before && before.kind !== statement.kind && !(isContainer(before) && isContainer(statement));
  if (isOther && mode !== 'replace') throw new HoldfastError('CONFIG_EXISTS', { id }, position);
  const current = statement.kind === 'clone' ? promotableClone(statement) : statement;
  if (current.kind === 'group' && current.group.members.length === 0)
    throw new HoldfastError('CONFIG_INVALID', { problem: `${id} has no members`, id }, position);
  if (isContainer(current)) adoptMembers(objects, current, replaced ?? before, position);
  objects.store(
    mode === 'create' && current.kind === 'constraint' ? redirectToClones(objects, current) : current,
  );
}

/** Redirects a constraint on a cloned resource to its clone, because instances are placed through the clone. */
function redirectToClones(objects: DraftObjects, statement: ConstraintStatement): ConstraintStatement {
  let { constraint } = statement;
  const named = resourcesOf(constraint);
  if (named.length === 1 && ['order', 'colocation'].includes(constraint.kind))
    objects.notes.push(`${constraint.id} has no effect until it refers to a second resource`);
  for (const id of named) {
    const parent = objects.parentOf(id);
    if (parent?.kind !== 'clone') continue;
    constraint = withResourceReplaced(constraint, id, parent.clone.id);
    objects.notes.push(`${constraint.id} applies to ${parent.clone.id}, the clone of ${id}`);
  }
  return { ...statement, constraint };
}

/** Checks that each new member exists and has no other parent, and moves its constraints to the container. */
function adoptMembers(
  objects: DraftObjects,
  container: ContainerStatement,
  before: Statement | undefined,
  position: TextPosition,
): void {
  const containerId = statementId(container) ?? '';
  const had = before && isContainer(before) ? membersOf(before) : [];
  for (const member of membersOf(container)) {
    const found = objects.byKey.get(member);
    if (!found || !isResource(found))
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'resource', id: member }, position);
    if (had.includes(member)) continue;
    const parent = objects.parentOf(member);
    if (parent && statementId(parent) !== containerId) {
      const problem = `${member} is already in ${statementId(parent) ?? ''}`;
      throw new HoldfastError('CONFIG_INVALID', { problem, id: member }, position);
    }
    objects.redirect(member, containerId, membersOf(container));
  }
}

/** Returns the id of an option or default set: the explicit one, or else the default. */
export function setIdOf(objects: DraftObjects, statement: SetStatement): string {
  const isTaken = (id: string): boolean => objects.ids.has(id);
  return statement.block.id ?? defaultSetId(statement, objects.all(), isTaken);
}

function putSet(
  objects: DraftObjects,
  statement: SetStatement,
  { mode, written }: PutContext,
  position: TextPosition,
): void {
  const { kind, block } = statement;
  const id = setIdOf(objects, statement);
  const key = keyOf({ ...statement, block: { ...block, id } });
  const before = objects.byKey.get(key);
  if (before && before.kind !== kind && mode !== 'replace')
    throw new HoldfastError('CONFIG_EXISTS', { id }, position);
  const isFirst = mode === 'replace' && !written.has(key);
  written.add(key);
  const isMerge = before && before.kind === kind && !isFirst && block.rules.length === 0;
  // Merge into an empty block even for a new set, so that the last value of a duplicate name wins.
  const into = isMerge ? before.block : { ...block, id, pairs: [] };
  objects.store({
    kind,
    block: mergeBlocks(into, block, kind === 'options' ? currentOptionName : undefined),
  });
}

function putMonitor(
  objects: DraftObjects,
  statement: Extract<Statement, { kind: 'monitor' }>,
  position: TextPosition,
): void {
  const found = objects.byKey.get(statement.resource);
  if (found?.kind !== 'primitive')
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'primitive', id: statement.resource }, position);
  const { interval = '0' } = statement.operation.attributes;
  const isSame = found.primitive.operations.some(
    (each) =>
      each.name === 'monitor' &&
      parseDurationMs(each.attributes.interval ?? '0') === parseDurationMs(interval),
  );
  if (isSame) {
    const id = `monitor of ${statement.resource} with interval ${interval}`;
    throw new HoldfastError('CONFIG_EXISTS', { id }, position);
  }
  const operation = { id: `${statement.resource}-monitor-${interval}`, ...statement.operation };
  const { primitive } = found;
  objects.store({ ...found, primitive: { ...primitive, operations: [...primitive.operations, operation] } });
}

/** Replaces the fencing levels of the named targets. Levels without a target apply to every node not named before. */
function putLevels(
  objects: DraftObjects,
  levels: readonly FencingLevel[],
  { mode, written }: PutContext,
  merge = mergeLevels,
): void {
  const before = objects.byKey.get('fencing_topology');
  const isFirst = mode === 'replace' && !written.has('fencing_topology');
  written.add('fencing_topology');
  const had = before?.kind === 'fencing-topology' && !isFirst ? before.levels : [];
  const nodes = objects.all().flatMap((each) => (each.kind === 'node' ? [each.node.name] : []));
  objects.store({ kind: 'fencing-topology', levels: merge(had, levels, { written, nodes }) });
}

/** Throws CONFIG_SYNTAX for `node-attribute` in a colocation with sets, because sets are always colocated by node. */
function rejectNodeAttributeWithSets(statement: Statement, position: TextPosition): void {
  if (statement.kind !== 'constraint' || statement.constraint.kind !== 'colocation') return;
  const { nodeAttribute, sets } = statement.constraint;
  if (nodeAttribute === undefined || sets.length === 0) return;
  const problem = 'node-attribute can be used only with two resources, not with resource sets';
  throw new HoldfastError('CONFIG_SYNTAX', { problem }, position);
}

/** Throws CONFIG_SYNTAX for an option or default without a value. */
function rejectEmptyValues({ pairs }: AttributeBlock, position: TextPosition): void {
  const empty = pairs.find(({ idRef, value }) => idRef === undefined && (value ?? '') === '');
  if (empty === undefined) return;
  const name = empty.name ?? '';
  const problem = `${name} has no value (expected ${name}=VALUE)`;
  throw new HoldfastError('CONFIG_SYNTAX', { problem }, position);
}
