import { TOKEN_LIMITS, type TokenAnswer } from '@holdfast/client';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast cluster token`. */
export class ClusterToken extends HoldfastCommand {
  static override summary = 'Print the line with which further machines join.';
  static override flags = {
    for: Flags.string({ description: 'only a machine of this name may use it' }),
    machines: Flags.integer({
      description: 'so many machines may join with it',
      default: 1,
      min: 1,
      max: TOKEN_LIMITS.machines,
    }),
    witness: Flags.boolean({ description: 'the machine votes, but hosts nothing', default: false }),
    'no-vote': Flags.boolean({
      description: 'the machine hosts resources, but does not vote',
      default: false,
    }),
    'valid-for': Flags.integer({
      description: 'minutes the token can be used',
      default: 60,
      min: 1,
      max: TOKEN_LIMITS.minutes,
    }),
  };

  override async run(): Promise<TokenAnswer> {
    const { flags } = await this.parse(ClusterToken);
    const answer = await this.client(flags).token({
      ...(flags.for === undefined ? {} : { name: flags.for }),
      voter: !flags['no-vote'],
      witness: flags.witness,
      machines: flags.machines,
      validMs: flags['valid-for'] * 60_000,
    });
    // Only the join command goes to standard output, so that scripts can capture it.
    const where = flags.machines === 1 ? 'the machine that is to join' : `up to ${flags.machines} machines`;
    this.logToStderr(`run this on ${where}, within ${flags['valid-for']} minutes:`);
    this.printLines(`holdfast cluster join ${answer.token}`);
    return answer;
  }
}
