import { type FetchedHistory, fetchHistory, historyLines } from '@holdfast/admin';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast history`: summarizes recent incidents on one screen. */
export class History extends HoldfastCommand {
  static override summary = 'Show what happened: causes, and what the cluster did about them.';
  static override description =
    'Without a time: the last 24 hours. Times are 2h (ago), 22:30, yesterday, "yesterday 22:30" or "2026-03-01 22:30". ' +
    'Every member keeps the history, so it is whole although one of them is gone. What is in brackets names a story for ' +
    '"history show".';
  static override examples = [
    '<%= config.bin %> history',
    '<%= config.bin %> history --since "yesterday 18:00" --until 8:00 --node n2',
    '<%= config.bin %> history --resource web --since 7d',
  ];
  static override flags = {
    resource: Flags.string({ description: 'only what is about this resource', multiple: true }),
    node: Flags.string({ description: 'only what is about this node', multiple: true }),
    since: Flags.string({ description: 'from this time on' }),
    until: Flags.string({ description: 'up to this time' }),
    all: Flags.boolean({ description: 'also more than a screen holds', default: false }),
  };

  override async run(): Promise<FetchedHistory> {
    const { flags } = await this.parse(History);
    const history = await fetchHistory(this.client(flags), flags);
    const rows = process.stdout.isTTY && !flags.all ? process.stdout.rows : undefined;
    this.printLines(...historyLines(history, rows, flags.all));
    return history;
  }
}
