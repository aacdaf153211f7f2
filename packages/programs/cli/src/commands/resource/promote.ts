import type { EditResult } from '@holdfast/admin';
import { setPromotion } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourcePromote extends EditCommand {
  static override summary = 'Allow the cluster to promote instances of a promotable clone.';
  static override examples = ['<%= config.bin %> resource promote pgs'];
  static override args = {
    id: Args.string({ description: 'ID of the clone or of the cloned resource', required: true }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourcePromote);
    return this.change(flags, (draft) => setPromotion(draft, args.id, 'Promoted'), {
      done: `${args.id}: target role set to Promoted`,
      goal: { resources: [args.id], isReached: ({ role }) => role === 'Promoted' },
    });
  }
}
