import { restrictStandardOutput } from '@holdfast/admin';
import type { TokenAnswer } from '@holdfast/client';
import { TOKEN_LIMITS } from '@holdfast/protocol';
import { Flags } from '@oclif/core';
import { durationFlagOr } from '../../command/duration-flag.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { tokenLine } from '../../command/join-token.ts';

export class ClusterToken extends HoldfastCommand {
  static override summary = 'Create a join token for new nodes.';
  static override description =
    'A terminal shows the token alone. A file or pipe receives "holdfast cluster join TOKEN", which "cluster join" ' +
    'also accepts as its input.';
  static override examples = [
    '<%= config.bin %> cluster token --node n4',
    '<%= config.bin %> cluster token --witness',
  ];
  static override flags = {
    node: Flags.string({
      aliases: ['for'],
      helpValue: 'NODE',
      description: 'Accept the token only from a node with this name',
    }),
    machines: Flags.integer({
      helpValue: 'COUNT',
      description: 'Number of nodes that can join with the token',
      default: 1,
      min: 1,
      max: TOKEN_LIMITS.machines,
    }),
    witness: Flags.boolean({
      description: 'Add a witness, which votes but runs no resources',
      default: false,
    }),
    'no-vote': Flags.boolean({
      description: 'Add a non-voting node, which runs resources but does not vote',
      default: false,
    }),
    'valid-for': durationFlagOr('1h', 'Lifetime of the join token, in minutes unless it has a unit', {
      unit: 'min',
      min: 60_000,
      max: TOKEN_LIMITS.minutes * 60_000,
    }),
  };

  override async run(): Promise<TokenAnswer> {
    const { flags } = await this.parse(ClusterToken);
    const answer = await this.client(flags).token({
      ...(flags.node === undefined ? {} : { name: flags.node }),
      voter: !flags['no-vote'],
      witness: flags.witness,
      machines: flags.machines,
      validMs: flags['valid-for'],
    });
    restrictStandardOutput();
    // Only the token goes to standard output, so that scripts can capture it.
    const where = flags.machines === 1 ? 'the new host' : `up to ${flags.machines} new hosts`;
    const minutes = Math.floor(flags['valid-for'] / 60_000);
    this.logToStderr(
      `run "holdfast cluster join" on ${where} within ${minutes} minute${minutes === 1 ? '' : 's'}, and paste this at its prompt:`,
    );
    this.printLines(tokenLine(answer.token));
    return answer;
  }
}
