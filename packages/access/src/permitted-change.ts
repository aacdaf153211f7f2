import { formatEntity, readEntities, type XmlElement, type XmlOutput } from '@holdfast/formats';
import {
  applyChange,
  type ChangeOperation,
  type Configuration,
  type Entity,
  entityId,
  HoldfastError,
  revisionedConfiguration,
} from '@holdfast/model';
import type { AccessNode } from './access-node.ts';
import type { AccessVerdict } from './access-query.ts';
import type { Permission } from './access-rules.ts';
import { cibTree } from './cib-tree.ts';
import { refusedEdit } from './edit-check.ts';
import { EffectivePermissions } from './effective-permissions.ts';
import { isFullyReadable, withHiddenParts } from './hidden-parts.ts';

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
  const operations = wanted.map((operation) => restoreHiddenParts(operation, before));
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

function restoreHiddenParts(operation: ChangeOperation, rights: EffectivePermissions): ChangeOperation {
  if (operation.kind === 'delete') return operation;
  const { entity } = operation;
  const real = findNode(rights.root, entityId(entity));
  if (real === undefined || isFullyReadable(rights, real)) return operation;
  const restored = withHiddenParts(rights, real, elementOf(entity));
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

function findNode(node: AccessNode, id: string): AccessNode | undefined {
  if (node.id === id) return node;
  for (const child of node.childNodes) {
    const found = findNode(child, id);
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
