import type { EditResult } from '@holdfast/admin';
import { untraceOperations } from '@holdfast/formats';
import { Args } from '@oclif/core';
import { TraceCommand } from '../../command/trace-command.ts';

export class ResourceUntrace extends TraceCommand {
  static override summary = 'Turn off tracing for the operations of a resource.';
  static override examples = ['<%= config.bin %> resource untrace web'];
  static override args = {
    id: Args.string({ description: 'Resource ID', required: true }),
    operation: Args.string({
      description: 'Operation name, or "probe" (default: all configured operations)',
    }),
    interval: Args.string({ description: 'Interval that selects one of several monitors' }),
  };

  override async run(): Promise<EditResult> {
    const { args, flags } = await this.parse(ResourceUntrace);
    const { id, operation, interval } = args;
    const options = {
      ...(operation === undefined ? {} : { operation }),
      ...(interval === undefined ? {} : { interval }),
    };
    return this.change(flags, (draft) => untraceOperations(draft, id, options), 'done');
  }
}
