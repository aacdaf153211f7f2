import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast node clearstate NODE`: works only on a CIB file. A live cluster requires `node confirm`. */
export class NodeClearstate extends HoldfastCommand {
  static override hidden = true;
  static override summary = 'Clear the state of a node in a CIB file, as if it had shut down cleanly.';
  static override examples = ['<%= config.bin %> node clearstate n2 --file cib.xml'];
  static override args = { node: Args.string({ description: 'Node name', required: true }) };

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(NodeClearstate);
    if (this.fileOf(flags) === undefined) {
      const way = `holdfast node confirm ${args.node} --powered-off --reason "how you know"`;
      throw new HoldfastError('USAGE', {
        problem: `clearstate works only on a file; to confirm that ${args.node} is off, run: ${way}`,
      });
    }
    await this.client(flags).confirmFenced({ node: args.node, operator: 'file', reason: 'clearstate' });
    this.printLines(`cleared the state of ${args.node}`);
  }
}
