import { fetchHistory, findStory, storyDetails } from '@holdfast/admin';
import type { ControlClient, Story } from '@holdfast/client';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast history show ID`: shows one incident in full. */
export class HistoryShow extends HoldfastCommand {
  static override summary = 'Show all of one story: plan, operations with their times, what agents said.';
  static override description =
    'ID is what "history" has in brackets: a transition, a version (v17) or an event. Without one: the last story.';
  static override examples = ['<%= config.bin %> history show 3.12'];
  static override args = { id: Args.string({ description: 'transition, version or event' }) };

  override async run(): Promise<Story | undefined> {
    const { args, flags } = await this.parse(HistoryShow);
    const client = this.client(flags);
    const story = args.id === undefined ? await lastStory(client) : await findStory(client, args.id);
    this.printLines(...(story ? storyDetails(story) : ['nothing happened in the last 24 hours']));
    return story;
  }
}

async function lastStory(client: ControlClient): Promise<Story | undefined> {
  return (await fetchHistory(client, {})).stories.at(-1);
}
