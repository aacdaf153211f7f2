import type { EditResult } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { type ChangeFlags, EditCommand } from '../../command/edit-command.ts';

export class ConfigureRename extends EditCommand {
  static override summary = 'Rename a configuration object and update all references to it.';
  static override description = 'A running primitive can be renamed only with --force, which restarts it.';
  static override examples = ['<%= config.bin %> configure rename web-prefers-n2 web-location'];
  static override args = {
    id: Args.string({ description: 'Current ID of the object', required: true }),
    to: Args.string({ description: 'New ID', required: true }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ConfigureRename);
    if (!flags.force && !flags['dry-run']) await this.#refuseRunning(flags, args);
    return this.change(flags, (draft) => draft.rename(args.id, args.to), `renamed ${args.id} to ${args.to}`);
  }

  /** Refuses to rename a running primitive. A group or clone may be renamed, as instances use the primitive's id. */
  async #refuseRunning(flags: ChangeFlags, { id, to }: { id: string; to: string }): Promise<void> {
    const { resources } = await this.client(flags).status();
    const nodes = resources.find((each) => each.id === id)?.nodes ?? [];
    if (nodes.length > 0) throw new HoldfastError('RENAME_RUNNING', { id, to, nodes: nodes.join(', ') });
  }
}
