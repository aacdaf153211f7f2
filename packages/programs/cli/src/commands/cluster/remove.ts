import { setTimeout as sleep } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { durationFlagOr, withHiddenName } from '../../command/duration-flag.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const POLL_MS = 500;

export class ClusterRemove extends HoldfastCommand {
  static override summary = 'Move resources off a node and remove it from the cluster permanently.';
  static override description =
    'A lost node must first be fenced, or confirmed off with "holdfast node confirm". The fence device of the ' +
    'node and the constraints that name it remain; delete them with "configure delete".';
  static override examples = ['<%= config.bin %> cluster remove n3'];
  static override args = { node: Args.string({ description: 'Node to remove', required: true }) };
  static override flags = {
    wait: withHiddenName(durationFlagOr('10min', 'How long to wait for resources to move off the node'), {
      aliases: ['within'],
    }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(ClusterRemove);
    // In a CIB file a node is only a configuration entry, so it is simply deleted.
    const file = this.fileOf(flags);
    if (file !== undefined) return this.config.runCommand('configure:delete', [args.node, '--file', file]);
    const client = this.client(flags);
    const untilMs = performance.now() + flags.wait;
    let isAnnounced = false;
    while (performance.now() < untilMs) {
      const answer = await client.removeMember(args.node).catch((error: unknown) => {
        const isGone = isAnnounced && error instanceof HoldfastError && error.code === 'NOT_CONNECTED';
        if (!isGone) throw error;
        this.error(`${args.node} is this node and has left the cluster: repeat the command on another node`, {
          exit: 1,
        });
      });
      if (answer.state === 'removed') {
        this.printLines(
          `${args.node} was removed from the cluster`,
          "disable the cluster's services on that host, or its next boot may start them a second time",
          'on that host, run apt purge holdfast, or empty /var/lib/holdfast and join it again',
        );
        // Only a node whose daemon was not running is removed at the first request.
        if (!isAnnounced)
          this.printLines(
            'do that before its daemon starts: until it learns of the removal, it may run resources with guarantee=availability',
          );
        return answer;
      }
      if (!isAnnounced) this.printLines(`moving resources off ${args.node}; its daemon will then exit`);
      isAnnounced = true;
      await sleep(POLL_MS);
    }
    const problem = `resources have not moved off ${args.node}`;
    throw new HoldfastError('TIMEOUT', {
      operation: 'node removal',
      timeoutMs: flags.wait,
      problem,
    });
  }
}
