import { fetchHistory, findStory, type Story, storyDetails } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class HistoryShow extends HoldfastCommand {
  static override summary =
    'Show a history entry in detail: the transition, operations with their durations, and agent output.';
  static override description = '"history" shows the ID of each entry in brackets.';
  static override examples = ['<%= config.bin %> history show 3.12'];
  static override args = {
    id: Args.string({
      description:
        'ID of a transition (3.12), a configuration version (v17) or an event (default: the latest entry)',
    }),
  };

  override async run(): Promise<Story | undefined> {
    const { args, flags } = await this.parse(HistoryShow);
    const client = this.client(flags);
    const story = args.id === undefined ? await lastStory(client) : await findStory(client, args.id);
    this.printLines(...(story ? storyDetails(story) : ['no entries in the last 24 hours']));
    return story;
  }
}

async function lastStory(client: ControlClient): Promise<Story | undefined> {
  return (await fetchHistory(client, { all: true })).stories.at(-1);
}
