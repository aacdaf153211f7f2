import type { TypedEvent } from '@holdfast/protocol';
import { formatLine, type JournalLine } from '@holdfast/store';
import type { EventSource } from '../event-source.ts';
import { eventLine } from './history-line.ts';

export interface EventKeeperOptions {
  readonly self: string;
  readonly source: EventSource;
  readonly keep: (line: JournalLine) => void;
  /** Called with the lines of what only this member has to tell. */
  readonly share: (lines: string) => void;
}

/** Actions of the audit record that come with a version of the configuration. */
const VERSIONED: ReadonlySet<string> = new Set(['configure', 'attribute']);

/** Writes down what happens to the cluster, as this member tells it. */
export class EventKeeper {
  readonly #options: EventKeeperOptions;
  /** The life of this member that is told of, and how many events of it were. */
  #life = 0;
  #count = 0;
  /** Log entry of the newest event that has one, and how many events that entry has. */
  #index = 0;
  #sameIndex = 0;

  constructor(options: EventKeeperOptions) {
    this.#options = options;
    options.source.subscribe((event) => this.#note(event));
  }

  #note(event: TypedEvent): void {
    const { self, keep, share } = this.#options;
    // The end of the operation tells the same.
    if (event.event === 'operation-failed') return;
    if (event.event === 'audit' && VERSIONED.has(event.fields.action)) return;
    if (event.event === 'booted') {
      this.#life = event.fields.incarnation;
      this.#count = 0;
    }
    if (event.event === 'audit') {
      const { index, atMs } = event.fields;
      // Every member has it from the log.
      keep(eventLine({ ...event, atMs, id: this.#idOfEntry(index), from: self }));
      return;
    }
    const id = `${self}.${this.#life}.${++this.#count}`;
    const line = eventLine({ ...event, id, from: self });
    keep(line);
    share(formatLine(line));
  }

  /** The same on every member: each tells the same of an entry, in the same order. */
  #idOfEntry(index: number): string {
    this.#sameIndex = index === this.#index ? this.#sameIndex + 1 : 1;
    this.#index = index;
    return this.#sameIndex === 1 ? String(index) : `${index}.${this.#sameIndex}`;
  }
}
