import { type HistoryQuery, wholeName } from '@holdfast/protocol';
import type { Journal, JournalLine } from '@holdfast/store';
import { KIND } from './history-line.ts';

/** Maximum total size of the events in one response. The oldest are omitted first. */
export const MAX_CHARS = 8 * 1024 * 1024;

/** Time limit for reading, below the 5 s timeout between nodes and the 10 s timeout of clients. */
const READ_TIMEOUT_MS = 3_000;

/** The events found, and whether older ones were omitted. */
export interface EventReading {
  readonly lines: readonly JournalLine[];
  readonly isCut: boolean;
}

/**
 * Searches the journals for events, one file at a time so as not to block the event loop.
 * @param withinMs time after which older files are skipped; the newest of each journal is always read
 */
export async function readEvents(
  journals: readonly Journal[],
  { sinceMs, untilMs, words = [], names = [] }: HistoryQuery,
  withinMs = READ_TIMEOUT_MS,
): Promise<EventReading> {
  const found: JournalLine[] = [];
  const patterns = names.map(wholeName);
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
        if (names.length > 0 && !names.some((name, at) => text.includes(name) && patterns[at]?.test(text)))
          continue;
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

/** Deduplicates the events, sorts them oldest first, and keeps the newest that fit in one response. */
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
