import { HoldfastError } from '@holdfast/model';
import type { ConfigurationDraft } from './configuration-draft.ts';

/** A position in a group, relative to a member. */
export interface GroupPosition {
  readonly where: 'before' | 'after';
  readonly member: string;
}

/**
 * Adds a primitive to a group or removes it. Without a position it is appended.
 * @throws HoldfastError NO_SUCH_OBJECT, CONFIG_INVALID, CONFIG_EXISTS (already a member)
 */
export function modifyGroup(
  draft: ConfigurationDraft,
  groupId: string,
  action: 'add' | 'remove',
  member: string,
  place?: GroupPosition,
): void {
  const statement = draft.get(groupId);
  if (statement.kind !== 'group') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'group', id: groupId });
  const { group } = statement;
  const members = group.members.filter((each) => each !== member);
  if (action === 'remove' && members.length === group.members.length)
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `member of ${groupId} named`, id: member });
  if (action === 'add') {
    if (members.length < group.members.length) throw new HoldfastError('CONFIG_EXISTS', { id: member });
    if (draft.get(member).kind !== 'primitive')
      throw new HoldfastError('CONFIG_INVALID', { problem: `${member} is not a primitive`, id: member });
    members.splice(indexOf(members, place), 0, member);
  }
  const position = { line: 1, column: 1 };
  draft.put({ statement: { kind: 'group', group: { ...group, members } }, position }, 'replace');
}

function indexOf(members: readonly string[], place: GroupPosition | undefined): number {
  if (!place) return members.length;
  const index = members.indexOf(place.member);
  if (index < 0) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'group member', id: place.member });
  return place.where === 'after' ? index + 1 : index;
}
