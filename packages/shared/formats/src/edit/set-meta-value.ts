import { HoldfastError, parseBoolean } from '@holdfast/model';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { findInBlocks } from './edit-attributes.ts';
import { commandTarget, resourceValue, setResourceValue, setTargetRole } from './resource-commands.ts';
import { isContainer, membersOf } from './statement-objects.ts';

/**
 * Sets a meta attribute where it takes effect. For a cloned resource that is the clone, unless the resource has its own
 * value. Members that have their own value are updated too. @throws HoldfastError NO_SUCH_OBJECT
 */
export function setMetaValue(draft: ConfigurationDraft, id: string, name: string, value: string): void {
  const hasOwnValue = (resource: string): boolean =>
    resourceValue(draft, resource, 'meta', name) !== undefined;
  const target = hasOwnValue(id) ? id : commandTarget(draft, id);
  setResourceValue(draft, target, 'meta', name, value);
  const statement = draft.get(target);
  const members = isContainer(statement) ? membersOf(statement) : [];
  for (const member of members) if (hasOwnValue(member)) setResourceValue(draft, member, 'meta', name, value);
}

/**
 * Sets the target role of a promotable clone, given the clone or its child.
 * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_INVALID if the resource is not promotable
 */
export function setPromotion(draft: ConfigurationDraft, id: string, role: 'Promoted' | 'Unpromoted'): void {
  const target = draft.get(commandTarget(draft, id));
  const isPromotable =
    target.kind === 'bundle' ||
    (target.kind === 'clone' &&
      (target.clone.legacyMaster === true ||
        parseBoolean(findInBlocks(target.clone.meta, 'promotable') ?? '') === true));
  if (!isPromotable) throw new HoldfastError('CONFIG_INVALID', { problem: `${id} is not promotable`, id });
  setTargetRole(draft, id, role);
}
