import { HoldfastError } from '@holdfast/model';
import { type Statement, statementId } from '../crm-syntax/statement.ts';
import { idsIn } from './complete-ids.ts';
import { withoutResource } from './constraint-resources.ts';
import type { DraftObjects } from './draft-objects.ts';
import {
  type ContainerStatement,
  isAclUserOrGroup,
  isContainer,
  isResource,
  keyOf,
  membersOf,
} from './statement-objects.ts';

/**
 * Deletes an object and updates the objects that refer to it.
 * @param deletedTogether keys or ids of all objects being deleted, to which no constraints are transferred
 */
export function deleteObject(
  objects: DraftObjects,
  statement: Statement,
  deletedTogether: ReadonlySet<string>,
): void {
  const id = statementId(statement) ?? '';
  if (!objects.byKey.delete(keyOf(statement))) return;
  if (statement.kind === 'template') objects.deletedTemplates.add(id);
  for (const each of idsIn(statement)) objects.ids.delete(each);
  if (!isResource(statement) && statement.kind !== 'template') {
    if (!isAclUserOrGroup(statement)) removeReferences(objects, id, deletedTogether);
    return;
  }
  const successor = isContainer(statement)
    ? membersOf(statement).find((each) => !deletedTogether.has(each))
    : undefined;
  const parent = objects.parentOf(id);
  if (successor !== undefined) objects.redirect(id, successor);
  if (parent) removeFromParent(objects, parent, id, successor, deletedTogether);
  removeReferences(objects, id, deletedTogether);
}

/** Removes a member from its parent. An emptied clone or group is deleted, and its constraints go to `successor`. */
function removeFromParent(
  objects: DraftObjects,
  parent: ContainerStatement,
  id: string,
  successor: string | undefined,
  deletedTogether: ReadonlySet<string>,
): void {
  const rest = membersOf(parent).filter((each) => each !== id);
  if (parent.kind === 'group' && rest.length > 0)
    objects.byKey.set(parent.group.id, { ...parent, group: { ...parent.group, members: rest } });
  else if (parent.kind === 'bundle') {
    const { child: _, ...bundle } = parent.bundle;
    objects.byKey.set(bundle.id, { kind: 'bundle', bundle });
  } else {
    if (successor !== undefined) objects.redirect(statementId(parent) ?? '', successor);
    deleteObject(objects, parent, deletedTogether);
  }
}

/** Removes all references to a deleted object from constraints, tags and fencing levels. */
function removeReferences(objects: DraftObjects, id: string, deletedTogether: ReadonlySet<string>): void {
  for (const [key, each] of [...objects.byKey]) {
    if (each.kind === 'constraint') {
      const constraint = withoutResource(each.constraint, id);
      if (constraint === each.constraint) continue;
      if (constraint) objects.byKey.set(key, { ...each, constraint });
      else {
        objects.byKey.delete(key);
        if (!deletedTogether.has(each.constraint.id))
          objects.notes.push(`${each.constraint.id} is also removed, because it refers to ${id}`);
        for (const inner of idsIn(each)) objects.ids.delete(inner);
      }
    } else if (each.kind === 'tag' && each.tag.members.includes(id)) {
      const members = each.tag.members.filter((member) => member !== id);
      if (members.length > 0) objects.byKey.set(key, { ...each, tag: { ...each.tag, members } });
      else objects.byKey.delete(key);
    } else if (each.kind === 'fencing-topology') {
      const levels = each.levels
        .map((level) => ({
          ...level,
          devices: level.devices
            .split(',')
            .filter((device) => device.trim() !== id)
            .join(','),
        }))
        .filter((level) => level.devices !== '');
      if (levels.length > 0) objects.byKey.set(key, { ...each, levels });
      else objects.byKey.delete(key);
    }
  }
}

/** Throws if a deleted template is still in use. Runs last, so a template and its users can be deleted in any order. */
export function rejectDanglingTemplates(objects: DraftObjects): void {
  for (const each of objects.byKey.values()) {
    const template = each.kind === 'primitive' ? each.primitive.template : undefined;
    if (template === undefined || !objects.deletedTemplates.has(template) || objects.byKey.has(template))
      continue;
    const problem = `template ${template} is still used by ${statementId(each) ?? ''}`;
    throw new HoldfastError('CONFIG_INVALID', { problem, id: template });
  }
}
