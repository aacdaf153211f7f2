import { type EditResult, instancesOf } from '@holdfast/admin';
import { setPromotion } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourceDemote extends EditCommand {
  static override summary = 'Demote a promotable clone and keep all its instances unpromoted.';
  static override examples = ['<%= config.bin %> resource demote pgs'];
  static override args = {
    id: Args.string({ description: 'ID of the clone or of the cloned resource', required: true }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceDemote);
    return this.change(flags, (draft) => setPromotion(draft, args.id, 'Unpromoted'), {
      done: `${args.id}: target role set to Unpromoted`,
      goal: {
        resources: [args.id],
        isReached: (each) => !instancesOf(each).some(({ role }) => role === 'Promoted'),
      },
    });
  }
}
