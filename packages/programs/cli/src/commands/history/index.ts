import { type FetchedHistory, fetchHistory, historyLines } from '@holdfast/admin';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class History extends HoldfastCommand {
  static override summary = 'Show recent failures and changes, and how the cluster responded.';
  static override description =
    'Shows the last 24 hours by default. Specify times as 2h (ago), 22:30, yesterday, "yesterday 22:30" or ' +
    '"2026-03-01 22:30". Every node keeps the history, so it is complete even if one node is down. To examine an ' +
    'entry, pass the ID in brackets to "history show". The incidents of the period follow the entries.';
  static override examples = [
    '<%= config.bin %> history',
    '<%= config.bin %> history --since "yesterday 18:00" --until 8:00 --node n2',
    '<%= config.bin %> history --resource web --since 7d',
  ];
  static override flags = {
    resource: Flags.string({
      helpValue: 'RESOURCE',
      description: 'Show only entries that involve this resource',
      multiple: true,
    }),
    node: Flags.string({
      helpValue: 'NODE',
      description: 'Show only entries that involve the named node',
      multiple: true,
    }),
    since: Flags.string({ helpValue: 'TIME', description: 'Start of the time range' }),
    until: Flags.string({ helpValue: 'TIME', description: 'End of the time range' }),
    all: Flags.boolean({
      description: 'Show every entry and each of its repetitions, even if they do not fit on one screen',
      default: false,
    }),
  };

  override async run(): Promise<FetchedHistory> {
    const { flags } = await this.parse(History);
    const history = await fetchHistory(this.client(flags), flags);
    const rows = process.stdout.isTTY && !flags.all ? process.stdout.rows : undefined;
    this.printLines(...historyLines(history, rows, flags.all));
    return history;
  }
}
