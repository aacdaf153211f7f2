import { explainState, instancesOf, reportsOf } from '@holdfast/admin';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class ResourceLocate extends HoldfastCommand {
  static override hidden = true;
  static override summary = 'Show where a resource is running, or why it is not.';
  static override examples = ['<%= config.bin %> resource locate web'];
  static override args = { id: Args.string({ description: 'Resource ID', required: true }) };

  override async run(): Promise<{ id: string; nodes: readonly string[] }> {
    const { args, flags } = await this.parse(ResourceLocate);
    const status = await this.reader(flags).status();
    const reports = reportsOf(status, args.id);
    if (reports.length === 0) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'resource', id: args.id });
    const lines = reports
      .flatMap((each) => instancesOf(each).filter(({ node }) => !each.exitedOn?.includes(node)))
      .map(({ node, role }) => `${node}${role === 'Promoted' ? ' Promoted' : ''}`);
    const unique = [...new Set(lines)];
    for (const each of unique) this.printLines(`resource ${args.id} is running on: ${each}`);
    if (unique.length === 0) {
      const verdict = reports.some(({ role }) => role === 'Unknown')
        ? 'is not known to be running'
        : 'is NOT running';
      this.printLines(`resource ${args.id} ${verdict}: ${explainState(status, args.id)}`);
      process.exitCode = EXIT.error;
    }
    return { id: args.id, nodes: [...new Set(reports.flatMap((each) => each.nodes))] };
  }
}
