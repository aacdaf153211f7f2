/** @holdfast/store: durable storage on LevelDB, and the journal files of the history. See README.md. */
export { Journal, type JournalOptions } from './journal/journal.ts';
export { formatLine, type JournalLine, readLines, readLinesInChunks } from './journal/journal-line.ts';
export { SerialQueue } from './journal/serial-queue.ts';
export { openStore } from './open-store.ts';
export type { StoreOptions } from './store-options.ts';
