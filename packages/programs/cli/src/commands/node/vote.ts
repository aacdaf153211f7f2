import { setTimeout as sleep } from 'node:timers/promises';
import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { durationFlagOr, withHiddenName } from '../../command/duration-flag.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const POLL_MS = 200;

export class NodeVote extends HoldfastCommand {
  static override summary = 'Give a node a vote, or take it.';
  static override description =
    'The node keeps running its resources. The command returns once the new voter list is committed, and refuses ' +
    'a change that would leave the voters without quorum.';
  static override examples = ['<%= config.bin %> node vote n4 on'];
  static override args = {
    node: Args.string({ description: 'Node name', required: true }),
    state: Args.string({ description: 'Whether the node votes', options: ['on', 'off'], required: true }),
  };
  static override flags = {
    wait: withHiddenName(durationFlagOr('1min', 'How long to wait for the new voter list'), {
      aliases: ['within'],
    }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(NodeVote);
    const client = this.client(flags);
    const voter = args.state === 'on';
    const timeoutMs = flags.wait;
    let problem = 'the voter list has not changed yet';
    for (const untilMs = performance.now() + timeoutMs; performance.now() < untilMs; await sleep(POLL_MS)) {
      const answer = await client.memberVote(args.node, voter).catch((error: unknown) => {
        // Taking the leader's vote changes the leader. The request can safely be repeated.
        if (!(error instanceof HoldfastError) || !['NO_LEADER', 'TIMEOUT'].includes(error.code)) throw error;
        problem = error.message;
      });
      if (answer?.state === 'done') {
        this.printLines(
          `${args.node} ${voter ? 'votes' : 'does not vote'}; the voters are: ${answer.voters.join(', ')}`,
          ...(answer.voters.length < 3
            ? ['with fewer than three voters, the loss of one costs the majority']
            : []),
        );
        return answer;
      }
      if (answer?.problem !== undefined && answer.problem !== problem)
        this.logToStderr(`waiting for ${args.node}: ${answer.problem}`);
      problem = answer?.problem ?? problem;
    }
    const undo = `holdfast node vote ${args.node} ${voter ? 'off' : 'on'}`;
    problem += `. The change may still take effect; to withdraw it: ${undo}`;
    throw new HoldfastError('TIMEOUT', { operation: 'the change of the vote', timeoutMs, problem });
  }
}
