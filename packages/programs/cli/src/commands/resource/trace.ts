import type { EditResult } from '@holdfast/admin';
import { traceOperations } from '@holdfast/formats';
import { Args, Flags } from '@oclif/core';
import { EditCommand } from '../../command/edit-command.ts';

export class ResourceTrace extends EditCommand {
  static override summary = 'Turn on tracing for the operations of a resource.';
  static override description =
    'Tracing requires a shell agent that uses the OCF library. Traces are written to /var/lib/heartbeat/trace_ra.';
  static override examples = [
    '<%= config.bin %> resource trace web start',
    '<%= config.bin %> resource trace web monitor 10s',
  ];
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    operation: Args.string({
      description: 'Operation name, or "probe" (default: all configured operations)',
    }),
    interval: Args.string({ description: 'Interval that selects one of several monitors' }),
  };

  static override flags = {
    folder: Flags.string({ helpValue: 'DIR', description: 'Write traces to this directory instead' }),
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
