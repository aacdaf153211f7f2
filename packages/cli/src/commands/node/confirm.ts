import { userInfo } from 'node:os';
import { withoutNode } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { PreviewableCommand } from '../../command/previewable-command.ts';

/** `holdfast node confirm NODE`: manually confirms that a node is fenced. */
export class NodeConfirm extends PreviewableCommand {
  static override summary =
    'State that you have seen a node powered off, so that its resources are recovered.';
  static override description =
    'If the node is in fact alive, its resources run twice and data is lost. The statement is recorded with your name.';
  static override args = { node: Args.string({ description: 'the node', required: true }) };
  static override flags = {
    reason: Flags.string({ description: 'how you know', required: true }),
    'powered-off': Flags.boolean({ description: 'confirm that the machine has no power', default: false }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(NodeConfirm);
    if (!flags['powered-off'])
      throw new HoldfastError('USAGE', {
        problem: 'give --powered-off when you have seen that the machine is off',
      });
    const { leader } = await this.client(flags).status();
    // Skip the preview without a leader. The survivor of a two-node cluster has none until this confirmation.
    const isPlanned = leader !== null || flags['dry-run'];
    if (isPlanned && !(await this.previewOrConfirm(flags, (now) => withoutNode(now, args.node))))
      return undefined;
    const operator = userInfo().username;
    const answer = await this.client(flags).confirmFenced({
      node: args.node,
      operator,
      reason: flags.reason,
    });
    this.printLines(`recorded: ${operator} saw ${args.node} powered off`);
    return answer;
  }
}
