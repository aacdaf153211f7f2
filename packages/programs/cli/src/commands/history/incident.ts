import {
  type FetchedIncidents,
  fetchIncidents,
  fetchPostMortem,
  incidentListLines,
  type PostMortem,
  postMortemLines,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class HistoryIncident extends HoldfastCommand {
  static override summary = 'List incidents, or show the timeline, downtime and agent output of one.';
  static override description =
    'Without an ID, lists the incidents of the last 24 hours, open ones first. Specify times as for "history".';
  static override examples = [
    '<%= config.bin %> history incident --since 7d',
    '<%= config.bin %> history incident i4k2x9a',
  ];
  static override args = {
    id: Args.string({
      description: 'ID of an incident, as shown in brackets or in an alert',
      ignoreStdin: true,
    }),
  };
  static override flags = {
    since: Flags.string({ helpValue: 'TIME', description: 'Start of the time range of the list' }),
    until: Flags.string({ helpValue: 'TIME', description: 'End of the time range of the list' }),
  };

  override async run(): Promise<FetchedIncidents | PostMortem> {
    const { args, flags } = await this.parse(HistoryIncident);
    if (args.id === undefined) {
      const incidents = await fetchIncidents(this.client(flags), flags);
      this.printLines(...incidentListLines(incidents));
      return incidents;
    }
    if (flags.since !== undefined || flags.until !== undefined)
      throw new HoldfastError('USAGE', { problem: '--since and --until cannot be used with an incident ID' });
    const postMortem = await fetchPostMortem(this.client(flags), args.id);
    this.printLines(...postMortemLines(postMortem));
    return postMortem;
  }
}
