import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast node clearstate NODE`: works only on a CIB file. A live cluster requires `node confirm`. */
export class NodeClearstate extends HoldfastCommand {
  static override summary = 'In a file, forget the state of a node, as if it were cleanly off.';
  static override args = { node: Args.string({ description: 'the node', required: true }) };

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(NodeClearstate);
    if (this.fileOf(flags) === undefined) {
      const way = `holdfast node confirm ${args.node} --powered-off --reason "how you know"`;
      throw new HoldfastError('USAGE', { problem: `that ${args.node} is off is stated with: ${way}` });
    }
    await this.client(flags).confirmFenced({ node: args.node, operator: 'file', reason: 'clearstate' });
    this.printLines(`the state of ${args.node} is forgotten`);
  }
}
