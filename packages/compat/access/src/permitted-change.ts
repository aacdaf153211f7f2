import { formatEntity, readEntities, type XmlElement, type XmlOutput } from '@holdfast/formats';
import {
  applyChange,
  type ChangeOperation,
  type Configuration,
  type Entity,
  HoldfastError,
  revisionedConfiguration,
} from '@holdfast/model';
import { AccessNode, elementsIn } from './access-node.ts';
import type { AccessQuery, AccessVerdict } from './access-query.ts';
import type { Permission } from './access-rules.ts';
import { cibTree } from './cib-tree.ts';
import { nameOf, refusedEdit } from './edit-check.ts';
import { EffectivePermissions } from './effective-permissions.ts';
import { isFullyReadable, statedHiddenPart, withHiddenParts } from './hidden-parts.ts';

/**
 * Authorizes a change and returns its operations, with any parts that the user cannot see restored. Refuses the whole
 * change if any part is not permitted.
 * @throws HoldfastError if the change is invalid
 */
export function permittedOperations(
  configuration: Configuration,
  wanted: readonly ChangeOperation[],
  permissions: readonly Permission[],
): AccessVerdict {
  const before = new EffectivePermissions(cibTree(configuration), permissions);
  const operations: ChangeOperation[] = [];
  for (const operation of wanted) {
    const restored = restoreHiddenParts(operation, before);
    if (restored instanceof AccessNode) return { kind: 'refused', problem: `change ${nameOf(restored)}` };
    operations.push(restored);
  }
  return permittedEdit(configuration, operations, { before, permissions });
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
): AccessVerdict {
  const before = new EffectivePermissions(cibTree(configuration), permissions);
  const isHidden = elementsIn(before.root, 'node')
    .filter(({ values }) => values.get('uname') === node)
    .flatMap((each) => elementsIn(each, 'nvpair'))
    .some((pair) => pair.values.get('name') === name && !before.mayRead(pair));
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

/** Returns the operation with the parts that the user cannot see, or the hidden element for which it states values. */
function restoreHiddenParts(
  operation: ChangeOperation,
  rights: EffectivePermissions,
): ChangeOperation | AccessNode {
  if (operation.kind === 'delete') return operation;
  const { entity } = operation;
  const wanted = elementOf(entity);
  // The comparison of the two documents matches elements by name and id too.
  const real = findNode(rights.root, wanted);
  if (real === undefined || isFullyReadable(rights, real)) return operation;
  const stated = statedHiddenPart(rights, real, wanted);
  if (stated) return stated;
  const restored = withHiddenParts(rights, real, wanted);
  const wrapped = WRAPPERS[entity.kind];
  const source = wrapped === undefined ? restored : { name: wrapped, attributes: {}, children: [restored] };
  const [whole] = readEntities(toXmlElement(source), { upgrade: false });
  return { ...operation, entity: whole ?? entity };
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
