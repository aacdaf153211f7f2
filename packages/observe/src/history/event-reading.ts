import type { HistoryQuery } from '@holdfast/protocol';
import type { Journal, JournalLine } from '@holdfast/store';
import { KIND } from './history-line.ts';

/** Of the events in one answer; the newest are taken. */
export const MAX_CHARS = 8 * 1024 * 1024;

/** Longest time for reading: members wait 5 s for each other, and clients 10 s for all. Milliseconds. */
const READ_MS = 3_000;

/** Events that were found, and whether older ones were left out. */
export interface EventReading {
  readonly lines: readonly JournalLine[];
  readonly isCut: boolean;
}

/**
 * Finds events in journals, one file at a time, so that nothing waits for all of it.
 * @param withinMs then older files are left out; the newest of each journal is always read
 */
export async function readEvents(
  journals: readonly Journal[],
  { sinceMs, untilMs, words = [] }: HistoryQuery,
  withinMs = READ_MS,
): Promise<EventReading> {
  const found: JournalLine[] = [];
  const deadlineMs = performance.now() + withinMs;
  let isLate = false;
  const readOne = async (journal: Journal): Promise<void> => {
    let chars = 0;
    let files = 0;
    for await (const lines of journal.read(sinceMs)) {
      if (files++ > 0 && performance.now() > deadlineMs) {
        isLate = true;
        break;
      }
      for (const line of lines) {
        const { kind, atMs, text } = line;
        if (kind !== KIND.event || atMs < sinceMs || atMs > untilMs) continue;
        if (words.length > 0 && !words.some((word) => text.includes(word))) continue;
        found.push(line);
        chars += text.length;
      }
      if (chars > MAX_CHARS) break;
    }
  };
  await Promise.all(journals.map(readOne));
  const { lines, isCut } = newest(found);
  return { lines, isCut: isCut || isLate };
}

/** Each event once, oldest first, and no more than an answer takes. */
export function newest(lines: readonly JournalLine[]): EventReading {
  const unique = [...new Map(lines.map((line) => [line.id, line])).values()];
  unique.sort((one, other) => one.atMs - other.atMs);
  let chars = 0;
  const last = unique.findLastIndex(({ text }) => {
    chars += text.length;
    return chars > MAX_CHARS;
  });
  return { lines: unique.slice(last + 1), isCut: last >= 0 };
}
