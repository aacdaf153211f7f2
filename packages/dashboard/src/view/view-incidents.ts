import { type HistoryEvent, storiesOf } from '@holdfast/client';
import type { StoryView } from './cluster-view.ts';

const MAX_STORIES = 12;

/** Returns the latest incidents, newest first, omitting those of level `note`. */
export function viewIncidents(events: readonly HistoryEvent[]): StoryView[] {
  return storiesOf(events)
    .filter(({ level }) => level !== 'note')
    .slice(-MAX_STORIES)
    .reverse()
    .map(({ id, atMs, level, causes, effects }) => ({ id, atMs, level, causes, effects }));
}
