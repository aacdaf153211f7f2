import { setTimeout as sleep } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const POLL_MS = 500;

/** `holdfast cluster remove NODE`. */
export class ClusterRemove extends HoldfastCommand {
  static override summary = 'Take a member off the list for good; its resources move away first.';
  static override description =
    'A member that is lost has to be fenced first, or confirmed to be off with holdfast node confirm.';
  static override args = { node: Args.string({ description: 'the member', required: true }) };
  static override flags = {
    within: Flags.integer({ description: 'seconds resources have to move away', default: 600, min: 1 }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(ClusterRemove);
    // In a CIB file a node is only a configuration entry, so it is simply deleted.
    const file = this.fileOf(flags);
    if (file !== undefined) return this.config.runCommand('configure:delete', [args.node, '--file', file]);
    const client = this.client(flags);
    const untilMs = performance.now() + flags.within * 1000;
    let isAnnounced = false;
    while (performance.now() < untilMs) {
      const answer = await client.removeMember(args.node).catch((error: unknown) => {
        const isGone = isAnnounced && error instanceof HoldfastError && error.code === 'NOT_CONNECTED';
        if (!isGone) throw error;
        this.error(`${args.node} is this machine, and has left: run the same command on another member`, {
          exit: 1,
        });
      });
      if (answer.state === 'removed') {
        this.printLines(
          `${args.node} is no member any more`,
          `on that machine: apt purge holdfast, or empty /var/lib/holdfast and join it anew`,
        );
        return answer;
      }
      if (!isAnnounced) this.printLines(`resources move away from ${args.node}, then its daemon ends`);
      isAnnounced = true;
      await sleep(POLL_MS);
    }
    const problem = 'its resources have not moved away';
    throw new HoldfastError('TIMEOUT', { operation: 'remove', timeoutMs: flags.within * 1000, problem });
  }
}
