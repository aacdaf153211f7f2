import { userInfo } from 'node:os';
import { withoutNode } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { waitFlag } from '../../command/duration-flag.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';

export class NodeConfirm extends PreviewableCommand {
  static override summary =
    'Confirm manually that a node is powered off, so that its resources can fail over.';
  static override description =
    'If the node is in fact still running, this causes split brain: its resources run twice and data is lost. The ' +
    'confirmation is recorded with your user name.';
  static override usage = 'node confirm NODE --powered-off --reason TEXT';
  static override examples = [
    '<%= config.bin %> node confirm n2 --powered-off --reason "I have pulled its power cords"',
  ];
  static override args = { node: Args.string({ description: 'Node name', required: true }) };
  static override flags = {
    wait: waitFlag(),
    reason: Flags.string({
      helpValue: 'TEXT',
      description: 'How you know that the node is off',
      required: true,
    }),
    'powered-off': Flags.boolean({
      description: 'Confirm that you have seen that the host is powered off',
      default: false,
    }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(NodeConfirm);
    if (!flags['powered-off'])
      throw new HoldfastError('USAGE', {
        problem: '--powered-off is required: pass it only after you have seen that the host is powered off',
      });
    const status = await this.client(flags).status();
    const isLost = status.nodes.some(({ name, state }) => name === args.node && state === 'unclean');
    // A preview would find no effect, because it compares with a plan in which the fencing succeeds.
    if (flags['dry-run'] && isLost) {
      const blocked = status.resources
        .filter(({ mayRunOn }) => mayRunOn?.includes(args.node))
        .map(({ id }) => id);
      const effect = blocked.length > 0 ? `, and ${blocked.join(', ')} could start on other nodes` : '';
      return this.printLines('dry run: nothing was changed', `${args.node} would count as fenced${effect}`);
    }
    // Skip the preview without a leader. The survivor of a two-node cluster has none until this confirmation.
    const isPlanned = status.leader !== null || flags['dry-run'];
    if (isPlanned && !(await this.previewOrConfirm(flags, (now) => withoutNode(now, args.node))))
      return undefined;
    const operator = userInfo().username;
    return this.carryOut(flags, async () => {
      const answer = await this.client(flags).confirmFenced({
        node: args.node,
        operator,
        reason: flags.reason,
      });
      this.printLines(`recorded: ${operator} confirmed that ${args.node} is powered off`);
      return answer;
    });
  }
}
