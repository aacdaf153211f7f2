import type { EditResult } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { EditCommand } from '../../command/edit-command.ts';

export class ConfigureDelete extends EditCommand {
  static override summary =
    'Delete configuration objects, and any constraints and tags that this leaves empty.';
  static override examples = ['<%= config.bin %> configure delete web-prefers-n2'];
  static override strict = false;
  static override usage = 'configure delete ID...';

  override async run(): Promise<EditResult> {
    const { argv, flags } = await this.parse(ConfigureDelete);
    const ids = argv.map(String);
    if (ids.length === 0) throw new HoldfastError('USAGE', { problem: 'missing object ID' });
    return this.change(flags, (draft) => draft.delete(ids), `deleted ${ids.join(' ')}`);
  }
}
