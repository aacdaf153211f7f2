import {
  configurationDifference,
  fetchHistoricalState,
  secretParameters,
  statusDifference,
} from '@holdfast/admin';
import { withoutSecrets } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast history diff A B`: shows the differences between the inputs of two transitions. */
export class HistoryDiff extends HoldfastCommand {
  static override summary =
    'Show what differed between two moments: configuration, nodes, and where resources were.';
  static override description =
    'A moment is a transition as "history" names it, whose input is kept, or now. A version (v17) has a configuration ' +
    'only.';
  static override examples = [
    '<%= config.bin %> history diff 3.12 3.14',
    '<%= config.bin %> history diff 3.12',
  ];
  static override args = {
    from: Args.string({ description: 'the earlier moment', required: true }),
    to: Args.string({ description: 'the later moment', default: 'now' }),
  };

  override async run(): Promise<readonly string[]> {
    const { args, flags } = await this.parse(HistoryDiff);
    const client = this.client(flags);
    const [before, after] = [
      await fetchHistoricalState(client, args.from),
      await fetchHistoricalState(client, args.to),
    ];
    const isSecret = await secretParameters(client, before.configuration, after.configuration);
    // Recorded transition inputs have their secrets masked, so both sides must be masked to be comparable.
    const shown = ({ configuration }: typeof after) => withoutSecrets(configuration, isSecret);
    const lines = [
      ...(before.information && after.information
        ? statusDifference(before.information, after.information)
        : []),
      ...configurationDifference(shown(before), shown(after), isSecret),
    ];
    this.printLines(...(lines.length > 0 ? lines : ['they are the same']));
    return lines;
  }
}
