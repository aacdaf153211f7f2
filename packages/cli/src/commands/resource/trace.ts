import type { EditResult } from '@holdfast/admin';
import { traceOperations } from '@holdfast/formats';
import { Args, Flags } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

/** `holdfast resource trace ID [OPERATION [INTERVAL]]`. */
export class ResourceTrace extends EditCommand {
  static override summary =
    'Have an agent of the shell library write what it does, into /var/lib/heartbeat/trace_ra.';
  static override args = {
    id: Args.string({ description: 'the resource', required: true }),
    operation: Args.string({ description: 'the operation, or probe; without it, all that are configured' }),
    interval: Args.string({ description: 'the interval, to choose one of several monitors' }),
  };

  static override flags = {
    folder: Flags.string({ description: 'where it writes, in place of that folder' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceTrace);
    const { id, operation, interval } = args;
    const options = {
      ...(operation === undefined ? {} : { operation }),
      ...(interval === undefined ? {} : { interval }),
      ...(flags.folder === undefined ? {} : { folder: flags.folder }),
    };
    return this.change(flags, (draft) => traceOperations(draft, id, options), 'done');
  }
}
