import {
  configurationDifference,
  fetchHistoricalState,
  secretParameters,
  statusDifference,
} from '@holdfast/admin';
import { harmlessData } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class HistoryDiff extends HoldfastCommand {
  static override summary = 'Compare the configuration, nodes and resource placement at two points in time.';
  static override description =
    'Each point is a transition ID from "history" whose input is still retained, or "now". To compare versions of ' +
    'the configuration, use "configure diff".';
  static override examples = [
    '<%= config.bin %> history diff 3.12 3.14',
    '<%= config.bin %> history diff 3.12',
  ];
  static override args = {
    from: Args.string({ description: 'Earlier transition', required: true }),
    to: Args.string({
      description: 'Later transition, or "now" for the current state',
      default: 'now',
    }),
  };

  override async run(): Promise<readonly string[]> {
    const { args, flags } = await this.parse(HistoryDiff);
    const client = this.client(flags);
    const reader = this.reader(flags);
    const [before, after] = [
      await fetchHistoricalState(client, args.from, reader),
      await fetchHistoricalState(client, args.to, reader),
    ];
    const isSecret = await secretParameters(client, before.configuration, after.configuration);
    // Recorded transition inputs have their secrets masked, so both sides must be masked to be comparable.
    const shown = ({ configuration }: typeof after) => harmlessData(configuration, isSecret);
    const lines = [
      ...(before.information && after.information
        ? statusDifference(before.information, after.information)
        : []),
      ...configurationDifference(shown(before), shown(after), isSecret),
    ];
    this.printLines(...(lines.length > 0 ? lines : ['no differences']));
    return lines;
  }
}
