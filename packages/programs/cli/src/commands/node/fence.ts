import { withoutNode } from '@holdfast/admin';
import { Args, Flags } from '@oclif/core';
import { followFencing } from '../../cluster/follow-fencing.ts';
import { waitFlag } from '../../command/duration-flag.ts';
import { PreviewableCommand } from '../../command/previewable-command.ts';

export class NodeFence extends PreviewableCommand {
  static override summary = 'Fence a node: reset it or power it off through its fence devices.';
  static override description =
    'Waits until a fence device confirms the fencing, however long that takes. --timeout limits the wait, but does ' +
    'not cancel the fencing.';
  static override examples = ['<%= config.bin %> node fence n2', '<%= config.bin %> node fence n2 --off'];
  static override args = { node: Args.string({ description: 'Node to fence', required: true }) };
  static override flags = {
    wait: waitFlag(),
    off: Flags.boolean({ description: 'Power the node off instead of resetting it', default: false }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(NodeFence);
    const { node } = args;
    const action = flags.off ? 'off' : 'reboot';
    const reboots = { kind: 'fence', subject: node, to: action, hurts: true } as const;
    await this.warnAboutNodeLoss(flags, node, 'fenced');
    if (!(await this.previewOrConfirm(flags, (now) => withoutNode(now, node), [reboots]))) return undefined;
    return this.carryOut(flags, async () => {
      const { device, tookMs } = await followFencing(
        this.client(flags),
        { node, action },
        {
          // Progress goes only to a terminal. Other readers, such as the dashboard, need only the result.
          log: (line) => process.stderr.isTTY && this.logToStderr(line),
          timeoutMs: flags.timeout,
        },
      );
      const verb = flags.off ? 'powered off' : 'reset';
      this.printLines(
        `${node} was ${verb}${device === null ? '' : ` by ${device}`} after ${(tookMs / 1000).toFixed(1)} s`,
      );
      return { node, action, device, tookMs };
    });
  }
}
