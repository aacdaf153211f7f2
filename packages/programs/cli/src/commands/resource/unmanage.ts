import type { EditResult } from '@holdfast/admin';
import { setManaged } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourceUnmanage extends EditCommand {
  static override summary =
    'Make a resource unmanaged: the cluster still monitors it, but does not start or stop it.';
  static override examples = ['<%= config.bin %> resource unmanage web'];
  static override args = { id: Args.string({ description: 'Resource ID', required: true }) };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceUnmanage);
    await this.guardExpiringTickets(flags, { resource: args.id });
    return this.change(flags, (draft) => setManaged(draft, args.id, false), 'done');
  }
}
