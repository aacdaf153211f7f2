import { formatEntity, readEntities, type XmlElement, type XmlOutput } from '@holdfast/formats';
import {
  applyChange,
  type ChangeOperation,
  type Configuration,
  type Entity,
  entitiesOf,
  entityKey,
  findMaskedValues,
  HoldfastError,
  objectsIn,
  revisionedConfiguration,
  type SecretTest,
} from '@holdfast/model';
import { AccessNode, elementsIn } from './access-node.ts';
import type { AccessQuery, AccessVerdict } from './access-query.ts';
import type { Permission } from './access-rules.ts';
import { cibTree } from './cib-tree.ts';
import { nameOf, refusedEdit } from './edit-check.ts';
import { EffectivePermissions } from './effective-permissions.ts';
import { isFullyShown, statedHiddenPart, withCommentsOf, withHiddenParts } from './hidden-parts.ts';

/**
 * Authorizes a change and returns its operations, with any parts that the user cannot see restored. Refuses the whole
 * change if any part is not permitted.
 * @throws HoldfastError if the change is invalid
 */
export function permittedOperations(
  configuration: Configuration,
  { kind, operations: wanted }: Extract<AccessQuery, { kind: 'change' | 'trial' }>,
  permissions: readonly Permission[],
  isSecret: SecretTest,
): AccessVerdict {
  const before = new EffectivePermissions(cibTree(configuration), permissions, isSecret);
  const seesAll = before.mayWriteConfiguration();
  const stored = new Map(entitiesOf(configuration).map((each) => [entityKey(each), each]));
  const operations: ChangeOperation[] = [];
  for (const operation of wanted) {
    if (seesAll || operation.kind === 'delete') {
      operations.push(operation);
      continue;
    }
    const restored = restoreHiddenParts(operation.entity, before);
    if (restored instanceof AccessNode) return { kind: 'refused', problem: `change ${nameOf(restored)}` };
    const old = stored.get(entityKey(restored));
    // The user's preview has no digests of hidden values, so it would not show the restart.
    if (kind === 'trial' && old && parametersOf(old) !== parametersOf(restored))
      return { kind: 'refused', problem: 'preview a change of parameters' };
    operations.push({ ...operation, entity: withCommentsOf(old, restored) });
  }
  if (kind === 'trial') return { kind: 'answer', value: operations };
  return permittedEdit(configuration, operations, { before, permissions });
}

function parametersOf(entity: Entity): string {
  const pairs = objectsIn(objectsIn(entity).map(({ params }) => params)).filter(
    ({ name }) => name !== undefined,
  );
  return JSON.stringify(pairs.map(({ name, value }) => `${name}=${value}`).sort());
}

/**
 * Authorizes the change of a permanent node attribute, whose operations the daemon has built from the whole
 * configuration. A hidden attribute is refused even if its value would stay the same, which would confirm a guess.
 * @throws HoldfastError if the change is invalid
 */
export function permittedAttribute(
  configuration: Configuration,
  { node, name, operations }: Extract<AccessQuery, { kind: 'attribute' }>,
  permissions: readonly Permission[],
  isSecret: SecretTest,
): AccessVerdict {
  const before = new EffectivePermissions(cibTree(configuration), permissions, isSecret);
  const isHidden = elementsIn(before.root, 'node')
    .filter(({ values }) => values.get('uname') === node)
    .flatMap((each) => elementsIn(each, 'nvpair'))
    .some((pair) => pair.values.get('name') === name && (!before.mayRead(pair) || before.isMasked(pair)));
  if (isHidden) return { kind: 'refused', problem: `change attribute ${name} of node ${node}` };
  return permittedEdit(configuration, operations, { before, permissions });
}

function permittedEdit(
  configuration: Configuration,
  operations: readonly ChangeOperation[],
  {
    before,
    permissions,
  }: { readonly before: EffectivePermissions; readonly permissions: readonly Permission[] },
): AccessVerdict {
  // Expected revisions are dropped here, because they are checked when the change is really applied.
  const checked = operations.map(({ expectedRevision: _, ...operation }) => operation);
  const next = applyChange(revisionedConfiguration(configuration, 0), { operations: checked });
  if (next instanceof HoldfastError) throw next;
  const problem = refusedEdit(before, new EffectivePermissions(cibTree(next.configuration), permissions));
  if (problem !== undefined) return { kind: 'refused', problem };
  // The check above misses changes to comments and revisions, so refuse a user who has no write permission at all.
  if (!permissions.some(({ kind }) => kind === 'write'))
    return { kind: 'refused', problem: 'change the configuration' };
  return { kind: 'answer', value: operations };
}

/** Returns the entity with the parts that the user cannot see, or the hidden element for which it states values. */
function restoreHiddenParts(entity: Entity, rights: EffectivePermissions): Entity | AccessNode {
  const wanted = elementOf(entity);
  // The comparison of the two documents matches elements by name and id too.
  const real = findNode(rights.root, wanted);
  // Pacemaker's tools mask even the values that the user may write, so such an entity may have placeholders too.
  if (real === undefined || (isFullyShown(rights, real) && findMaskedValues(entity).length === 0))
    return entity;
  const stated = statedHiddenPart(rights, real, wanted);
  if (stated) return stated;
  const restored = withHiddenParts(rights, real, wanted);
  const wrapped = WRAPPERS[entity.kind];
  const source = wrapped === undefined ? restored : { name: wrapped, attributes: {}, children: [restored] };
  const [whole] = readEntities(toXmlElement(source), { upgrade: false });
  return whole ?? entity;
}

/** Entity kinds that `formatEntity` wraps in their section element. */
const WRAPPERS: Readonly<Partial<Record<Entity['kind'], string>>> = {
  'resource-defaults': 'rsc_defaults',
  'operation-defaults': 'op_defaults',
};

function elementOf(entity: Entity): XmlOutput {
  const printed = formatEntity(entity);
  return WRAPPERS[entity.kind] === undefined ? printed : (printed.children[0] as XmlOutput);
}

function findNode(node: AccessNode, wanted: XmlOutput): AccessNode | undefined {
  if (node.nodeName === wanted.name && node.id === wanted.attributes.id) return node;
  for (const child of node.childNodes) {
    const found = findNode(child, wanted);
    if (found) return found;
  }
  return undefined;
}

function toXmlElement({ name, attributes, children, text = '' }: XmlOutput): XmlElement {
  const given = Object.entries(attributes).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, String(value)] as const],
  );
  const read = children.map(toXmlElement);
  return { name, attributes: Object.fromEntries(given), children: read, text, line: 0, column: 0 };
}
