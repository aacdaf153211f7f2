import type { EditResult } from '@holdfast/admin';
import { setManaged } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourceManage extends EditCommand {
  static override summary =
    'Make an unmanaged resource managed again, so that the cluster can start and stop it.';
  static override examples = ['<%= config.bin %> resource manage web'];
  static override args = { id: Args.string({ description: 'Resource ID', required: true }) };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceManage);
    return this.change(flags, (draft) => setManaged(draft, args.id, true), 'done');
  }
}
