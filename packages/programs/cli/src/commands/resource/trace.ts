import type { EditResult } from '@holdfast/admin';
import { traceOperations } from '@holdfast/formats';
import { DEFAULT_TRACE_DIRECTORY } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { TraceCommand } from '../../command/trace-command.ts';

export class ResourceTrace extends TraceCommand {
  static override summary = 'Turn on tracing for the operations of a resource.';
  static override description =
    'Tracing requires an agent that uses the SDK or the OCF shell library. Traces are written to ' +
    '/var/lib/heartbeat/trace_ra. Tracing the start restarts a running resource. The command shows that first, and ' +
    'asks for confirmation on a terminal.';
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
    const done = `done; agents that use the SDK or ocf-shellfuncs write traces below ${flags.folder ?? DEFAULT_TRACE_DIRECTORY}`;
    return this.change(flags, (draft) => traceOperations(draft, id, options), done);
  }
}
