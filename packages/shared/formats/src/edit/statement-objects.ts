import type { FencingLevel, RawElement } from '@holdfast/model';
import { type Statement, statementId } from '../crm-syntax/statement.ts';
import { withResourceReplaced } from './constraint-resources.ts';
import { setInBlocks } from './edit-attributes.ts';

/** A statement that defines a resource with members: a group, clone or bundle. */
export type ContainerStatement = Extract<Statement, { kind: 'group' | 'clone' | 'bundle' }>;

export type ResourceStatement = ContainerStatement | Extract<Statement, { kind: 'primitive' }>;

/** Returns whether a statement defines an ACL user or group. Their names may equal the ids of other objects. */
export function isAclUserOrGroup(statement: Statement): boolean {
  return statement.kind === 'acl' && statement.acl.name !== 'acl_role';
}

/** Returns an object's key in a draft. Nodes are keyed by name; they and ACL users have their own namespaces. */
export function keyOf(statement: Statement): string {
  if (isAclUserOrGroup(statement)) return `acl ${statementId(statement) ?? ''}`;
  return statement.kind === 'node' ? `node ${statement.node.name}` : (statementId(statement) ?? '');
}

export function isContainer(statement: Statement): statement is ContainerStatement {
  return statement.kind === 'group' || statement.kind === 'clone' || statement.kind === 'bundle';
}

export function isResource(statement: Statement): statement is ResourceStatement {
  return statement.kind === 'primitive' || isContainer(statement);
}

/** Returns the ids of the members of a group, clone or bundle. */
export function membersOf(container: ContainerStatement): readonly string[] {
  switch (container.kind) {
    case 'group':
      return container.group.members;
    case 'clone':
      return [container.clone.child];
    case 'bundle':
      return container.bundle.child === undefined ? [] : [container.bundle.child];
  }
}

/** Returns a group, clone or bundle without its members, for use while members are being moved. */
export function emptied(container: ContainerStatement): ContainerStatement {
  switch (container.kind) {
    case 'group':
      return { ...container, group: { ...container.group, members: [] } };
    case 'clone':
      return { ...container, clone: { ...container.clone, child: '' } };
    case 'bundle': {
      const { child: _, ...bundle } = container.bundle;
      return { kind: 'bundle', bundle };
    }
  }
}

/** The entity kinds that other statements can refer to. */
const REFERENCED_KINDS: ReadonlySet<string> = new Set(['node', 'template', 'resource']);

/** Returns the rank by which statements are applied, so that objects exist before they are referenced. */
export function putRank(statement: Statement): number {
  const order: readonly Statement['kind'][] = [
    'node',
    'template',
    'primitive',
    'xml',
    'bundle',
    'group',
    'clone',
    // Options come before defaults, because some deprecated options are converted to defaults.
    'options',
  ];
  // XML that defines no node, template or resource is ranked last, because it may refer to groups and clones.
  const isNamed =
    statement.kind !== 'xml' || statement.entities.some(({ kind }) => REFERENCED_KINDS.has(kind));
  const rank = order.indexOf(statement.kind);
  return rank < 0 || !isNamed ? order.length : rank;
}

/** Converts the deprecated `ms` and `master` forms to a clone with `promotable=true`. */
export function promotableClone(statement: Extract<Statement, { kind: 'clone' }>): typeof statement {
  if (!statement.clone.legacyMaster) return statement;
  const { legacyMaster: _, ...clone } = statement.clone;
  return { ...statement, clone: { ...clone, meta: setInBlocks(clone.meta, 'promotable', 'true') } };
}

export function hasTarget(level: FencingLevel): boolean {
  return (
    level.target !== undefined || level.targetPattern !== undefined || level.targetAttribute !== undefined
  );
}

/** Returns the object with a new id. Inner ids are unchanged, because other objects may refer to them. */
export function withId(statement: Statement, to: string): Statement {
  switch (statement.kind) {
    case 'primitive':
      return { ...statement, primitive: { ...statement.primitive, id: to } };
    case 'template':
      return { ...statement, template: { ...statement.template, id: to } };
    case 'group':
      return { ...statement, group: { ...statement.group, id: to } };
    case 'clone':
      return { ...statement, clone: { ...statement.clone, id: to } };
    case 'bundle':
      return { ...statement, bundle: { ...statement.bundle, id: to } };
    case 'constraint':
      return { ...statement, constraint: { ...statement.constraint, id: to } };
    case 'options':
    case 'resource-defaults':
    case 'operation-defaults':
      return { ...statement, block: { ...statement.block, id: to } };
    case 'tag':
      return { ...statement, tag: { ...statement.tag, id: to } };
    case 'alert':
      return { ...statement, alert: withRawId(statement.alert, to) };
    case 'acl':
      return { ...statement, acl: withRawId(statement.acl, to) };
    default:
      return statement;
  }
}

function withRawId(element: RawElement, id: string): RawElement {
  return { ...element, attributes: { ...element.attributes, id } };
}

/** Returns the object with all references to `from` changed to `to`. */
export function withReference(statement: Statement, from: string, to: string): Statement {
  const swap = (ids: readonly string[]): string[] => ids.map((each) => (each === from ? to : each));
  switch (statement.kind) {
    case 'group':
      return { ...statement, group: { ...statement.group, members: swap(statement.group.members) } };
    case 'clone':
      return statement.clone.child === from
        ? { ...statement, clone: { ...statement.clone, child: to } }
        : statement;
    case 'bundle':
      return statement.bundle.child === from
        ? { ...statement, bundle: { ...statement.bundle, child: to } }
        : statement;
    case 'primitive':
      return statement.primitive.template === from
        ? { ...statement, primitive: { ...statement.primitive, template: to } }
        : statement;
    case 'constraint':
      return { ...statement, constraint: withResourceReplaced(statement.constraint, from, to) };
    case 'tag':
      return { ...statement, tag: { ...statement.tag, members: swap(statement.tag.members) } };
    case 'fencing-topology':
      return {
        ...statement,
        levels: statement.levels.map((each) => ({
          ...each,
          devices: swap(each.devices.split(',')).join(','),
        })),
      };
    default:
      return statement;
  }
}
