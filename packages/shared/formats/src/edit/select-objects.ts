import { HoldfastError, isTrue } from '@holdfast/model';
import { type Statement, statementId } from '../crm-syntax/statement.ts';
import { resourcesOf } from './constraint-resources.ts';
import { findInBlocks } from './edit-attributes.ts';
import { noSuchObject } from './no-such-object.ts';
import { isContainer, isResource, membersOf } from './statement-objects.ts';

const TYPES: Readonly<Record<string, Statement['kind']>> = {
  node: 'node',
  primitive: 'primitive',
  rsc_template: 'template',
  group: 'group',
  clone: 'clone',
  bundle: 'bundle',
  property: 'options',
  rsc_defaults: 'resource-defaults',
  op_defaults: 'operation-defaults',
  fencing_topology: 'fencing-topology',
  tag: 'tag',
  alert: 'alert',
  role: 'acl',
  acl_target: 'acl',
  acl_group: 'acl',
  user: 'acl',
};
/** ACL statement keywords whose CIB element has a different name. */
const ACL_ELEMENTS: Readonly<Record<string, string>> = { role: 'acl_role', user: 'acl_target' };
const CONSTRAINTS: Readonly<Record<string, string>> = {
  location: 'location',
  colocation: 'colocation',
  order: 'order',
  rsc_ticket: 'ticket',
};

export interface SelectOptions {
  /** The original objects, which the `changed` selector compares with. @default none */
  readonly before?: readonly Statement[];
}

/**
 * Returns the union of the objects that the selectors match, except that `and` intersects the result so far with the
 * next selector. An empty list selects everything. Selectors: ids (with the wildcards `*` and `?`), `changed`, `type:T`
 * (`type:stonith` for fence devices, `type:resource` for all other resources), `tag:T`, `related:ID`, `stonith:ID` (a
 * fence device) and `resource:ID` (any other resource, with its members).
 * @throws HoldfastError NO_SUCH_OBJECT for an unknown id, USAGE for an unknown type
 */
export function selectObjects(
  objects: readonly Statement[],
  selectors: readonly string[],
  options: SelectOptions = {},
): Statement[] {
  if (selectors.length === 0) return [...objects];
  let selected = new Set<Statement>();
  let narrowing = false;
  for (const selector of selectors) {
    if (selector === 'and' || selector === 'or') {
      narrowing = selector === 'and';
      continue;
    }
    const found = matching(objects, selector, options);
    selected = new Set(narrowing ? found.filter((each) => selected.has(each)) : [...selected, ...found]);
    narrowing = false;
  }
  return objects.filter((each) => selected.has(each));
}

function matching(
  objects: readonly Statement[],
  selector: string,
  options: SelectOptions,
): readonly Statement[] {
  if (selector === 'changed') return changedSince(objects, options.before ?? []);
  const [, kind, name = ''] = /^(type|tag|related|stonith|resource):(.*)$/.exec(selector) ?? [];
  switch (kind) {
    case 'type':
      return ofType(objects, name);
    case 'tag': {
      const tag = objects.find((each) => each.kind === 'tag' && each.tag.id === name);
      const members = tag?.kind === 'tag' ? tag.tag.members : [];
      return objects.filter((each) => members.includes(statementId(each) ?? ''));
    }
    case 'related': {
      const isNamed = globMatcher(name);
      const isItself = (each: Statement): boolean =>
        isNamed(statementId(each) ?? '') || isNode(each, isNamed);
      return objects.filter((each) => isItself(each) || mentions(each, name) || usesAgent(each, name));
    }
    case 'stonith':
    case 'resource':
      return wholeResource(ofType(objects, kind), kind, name);
    default: {
      const matchesName = globMatcher(selector);
      const found = objects.filter(
        (each) => matchesName(statementId(each) ?? '') || isNode(each, matchesName),
      );
      if (found.length === 0)
        throw noSuchObject(
          'object',
          selector,
          objects.map((each) => statementId(each) ?? ''),
        );
      return found;
    }
  }
}

function changedSince(objects: readonly Statement[], before: readonly Statement[]): Statement[] {
  const old = new Set(before.map((each) => JSON.stringify(each)));
  return objects.filter((each) => !old.has(JSON.stringify(each)));
}

/** Returns a resource and all its descendants. @throws HoldfastError NO_SUCH_OBJECT */
function wholeResource(
  objects: readonly Statement[],
  kind: 'stonith' | 'resource',
  name: string,
): readonly Statement[] {
  const found = objects.find((each) => statementId(each) === name);
  if (!found) {
    const known = objects.map((each) => statementId(each) ?? '');
    throw noSuchObject(kind === 'stonith' ? 'fence device' : 'resource', name, known);
  }
  const inside = isContainer(found) ? membersOf(found) : [];
  return [found, ...inside.flatMap((each) => wholeResource(objects, kind, each))];
}

function ofType(objects: readonly Statement[], name: string): Statement[] {
  if (name === 'stonith') return objects.filter(isFenceDevice);
  if (name === 'resource') return objects.filter((each) => isResource(each) && !isFenceDevice(each));
  // `ms` is the deprecated name for promotable clones.
  if (name === 'ms') return objects.filter(isPromotable);
  // `master` elements of old schemas become clones when they are parsed, so none can match.
  if (name === 'master') return [];
  const kind = Object.hasOwn(TYPES, name) ? TYPES[name] : undefined;
  const constraint = Object.hasOwn(CONSTRAINTS, name) ? CONSTRAINTS[name] : undefined;
  if (kind === undefined && constraint === undefined)
    throw new HoldfastError('USAGE', { problem: `unknown object type "${name}"` });
  return objects.filter((each) => {
    if (each.kind === 'constraint') return each.constraint.kind === constraint;
    return each.kind === kind && (each.kind !== 'acl' || each.acl.name === (ACL_ELEMENTS[name] ?? name));
  });
}

function isPromotable(statement: Statement): boolean {
  return statement.kind === 'clone' && isTrue(findInBlocks(statement.clone.meta, 'promotable'));
}

function isFenceDevice(statement: Statement): boolean {
  return statement.kind === 'primitive' && statement.primitive.class === 'stonith';
}

function isNode(statement: Statement, matchesName: (name: string) => boolean): boolean {
  return statement.kind === 'node' && matchesName(statement.node.name);
}

function globMatcher(selector: string): (id: string) => boolean {
  if (!/[*?]/.test(selector)) return (id) => id === selector;
  const parts = selector
    .split(/([*?])/)
    .map((part) => (part === '*' ? '.*' : part === '?' ? '.' : RegExp.escape(part)));
  const expression = new RegExp(`^${parts.join('')}$`, 's');
  return (id) => expression.test(id);
}

/** Returns whether a primitive or template uses the agent, given by its type or its full name. */
function usesAgent(statement: Statement, agent: string): boolean {
  if (statement.kind !== 'primitive' && statement.kind !== 'template') return false;
  const {
    class: standard = '',
    provider,
    type = '',
  } = statement.kind === 'primitive' ? statement.primitive : statement.template;
  return [type, [standard, provider, type].filter(Boolean).join(':')].includes(agent);
}

function mentions(statement: Statement, id: string): boolean {
  switch (statement.kind) {
    case 'constraint':
      return resourcesOf(statement.constraint).includes(id);
    case 'tag':
      return statement.tag.members.includes(id);
    default:
      return isContainer(statement) && membersOf(statement).includes(id);
  }
}
