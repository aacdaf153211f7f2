import { type EditResult, requireKnownNode } from '@holdfast/admin';
import { type ConfigurationDraft, clearMoves } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

/** `holdfast resource clear ID [NODE]`. */
export class ResourceClear extends EditCommand {
  static override summary = 'Remove the constraints that moves and bans of a resource left behind.';
  static override aliases = ['resource:unmove', 'resource:unban', 'resource:unmigrate'];
  static override args = {
    id: Args.string({ description: 'the resource', required: true }),
    node: Args.string({ description: 'only constraints about this node' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceClear);
    const { node } = args;
    const status = node === undefined ? undefined : await this.client(flags).status();
    const edit = (draft: ConfigurationDraft): void => {
      // Validate the node only if nothing was cleared, so that constraints on a removed node can still be cleared.
      const cleared = clearMoves(draft, args.id, node);
      if (cleared.length === 0 && status && node !== undefined) requireKnownNode(status, node);
    };
    return this.change(flags, edit, `${args.id} is free to move`);
  }
}
