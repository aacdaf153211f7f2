import type { EditResult } from '@holdfast/admin';
import { modifyGroup } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ConfigureModgroup extends EditCommand {
  static override summary = 'Add a primitive to a group, or remove one from it.';
  static override examples = [
    '<%= config.bin %> configure modgroup web add web-cache before web-server',
    '<%= config.bin %> configure modgroup web remove web-cache',
  ];
  static override usage = 'configure modgroup GROUP add|remove MEMBER [before|after MEMBER]';
  static override args = {
    group: Args.string({ description: 'Group ID', required: true }),
    action: Args.string({
      description: 'Whether to add or remove the primitive',
      required: true,
      options: ['add', 'remove'],
    }),
    member: Args.string({ description: 'Primitive ID', required: true }),
    where: Args.string({
      description: 'Whether to insert the primitive before or after PLACE',
      options: ['before', 'after'],
    }),
    place: Args.string({ description: 'Existing member of the group' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ConfigureModgroup);
    const { group, member, where, place } = args;
    const beside =
      (where === 'before' || where === 'after') && place !== undefined ? { where, member: place } : undefined;
    const action = args.action === 'remove' ? 'remove' : 'add';
    return this.change(
      flags,
      (draft) =>
        modifyGroup(draft, group, action, member, beside as { where: 'before' | 'after'; member: string }),
      'done',
    );
  }
}
