import { type EditResult, knownNodeName } from '@holdfast/admin';
import { type ConfigurationDraft, clearMoves } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourceClear extends EditCommand {
  static override summary = 'Remove the constraints created by "resource move" and "resource ban".';
  static override examples = ['<%= config.bin %> resource clear web'];
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    node: Args.string({ description: 'Remove only the constraints for the named node' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceClear);
    const { node } = args;
    const status = node === undefined ? undefined : await this.client(flags).status();
    const members = status?.nodes.map(({ name }) => name);
    const edit = (draft: ConfigurationDraft): void => {
      // Validate the node only if nothing was cleared, so that constraints on a removed node can still be cleared.
      const cleared = clearMoves(draft, args.id, node, members);
      if (cleared.length === 0 && status && node !== undefined) knownNodeName(status, node);
    };
    const where = node === undefined ? '' : ` on ${node}`;
    return this.change(flags, edit, {
      done: `cleared the move and ban constraints of ${args.id}${where}`,
      goal: { resources: [args.id] },
    });
  }
}
