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
import { AccessMarks } from './access-marks.ts';
import type { AccessNode } from './access-node.ts';
import type { AccessVerdict } from './access-questions.ts';
import type { Permission } from './access-rules.ts';
import { cibTree } from './cib-tree.ts';
import { refusedEdit } from './edit-check.ts';
import { isWhole, withHiddenParts } from './hidden-parts.ts';

/**
 * The operations that a user with these permissions means: what it cannot see is put back. Refused if any part of them
 * is not the user's to do.
 * @throws HoldfastError what is wrong with the change
 */
export function permittedOperations(
  configuration: Configuration,
  wanted: readonly ChangeOperation[],
  permissions: readonly Permission[],
): AccessVerdict {
  const before = new AccessMarks(cibTree(configuration), permissions);
  const operations = wanted.map((operation) => completed(operation, before));
  // Revisions are checked where the change is made.
  const checked = operations.map(({ expectedRevision: _, ...operation }) => operation);
  const next = applyChange(revisionedConfiguration(configuration, 0), { operations: checked });
  if (next instanceof HoldfastError) throw next;
  const problem = refusedEdit(before, new AccessMarks(cibTree(next.configuration), permissions));
  if (problem !== undefined) return { kind: 'refused', problem };
  // Comments and revisions are not in the document that the rules are checked against.
  if (!permissions.some(({ kind }) => kind === 'write'))
    return { kind: 'refused', problem: 'change the configuration' };
  return { kind: 'answer', value: operations };
}

function completed(operation: ChangeOperation, marks: AccessMarks): ChangeOperation {
  if (operation.kind === 'delete') return operation;
  const { entity } = operation;
  const real = findNode(marks.root, entityId(entity));
  if (real === undefined || isWhole(marks, real)) return operation;
  const meant = withHiddenParts(marks, real, elementOf(entity));
  const wrapped = WRAPPERS[entity.kind];
  const source = wrapped === undefined ? meant : { name: wrapped, attributes: {}, children: [meant] };
  const [whole] = readEntities(asRead(source), { upgrade: false });
  return { ...operation, entity: whole ?? entity };
}

/** Kinds that are printed within their section. */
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

function asRead({ name, attributes, children, text = '' }: XmlOutput): XmlElement {
  const given = Object.entries(attributes).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, String(value)] as const],
  );
  const read = children.map(asRead);
  return { name, attributes: Object.fromEntries(given), children: read, text, line: 0, column: 0 };
}
