import type { TypedEvent } from '@holdfast/protocol';
import { formatLine, type JournalLine } from '@holdfast/store';
import type { EventSource } from './event-source.ts';
import { eventLine } from './history-line.ts';

export interface EventRecorderOptions {
  readonly self: string;
  readonly source: EventSource;
  readonly store: (line: JournalLine) => void;
  /** Called with the events known only to this node, so that they can be replicated. */
  readonly replicate: (lines: string) => void;
}

/** Audit actions that are skipped here, because `VersionArchive` records them with the configuration version. */
const VERSIONED: ReadonlySet<string> = new Set(['configure', 'attribute']);

/** Records the events of this node in the history. */
export class EventRecorder {
  readonly #options: EventRecorderOptions;
  /** This node's incarnation, which forms event ids together with `#count`. */
  #incarnation = 0;
  #count = 0;
  /** Raft log index of the latest audit event. `#sameIndex` counts the events of that entry. */
  #index = 0;
  #sameIndex = 0;

  constructor(options: EventRecorderOptions) {
    this.#options = options;
    options.source.subscribe((event) => this.#record(event));
  }

  #record(event: TypedEvent): void {
    const { self, store, replicate } = this.#options;
    // Skipped, because the `operation-ended` event carries the same information.
    if (event.event === 'operation-failed') return;
    if (event.event === 'audit' && VERSIONED.has(event.fields.action)) return;
    if (event.event === 'booted') {
      this.#incarnation = event.fields.incarnation;
      this.#count = 0;
    }
    if (event.event === 'audit') {
      const { index, atMs } = event.fields;
      // Audit events are not replicated, because every node derives them from the Raft log.
      store(eventLine({ ...event, atMs, id: this.#idOfEntry(index), from: self }));
      return;
    }
    const id = `${self}.${this.#incarnation}.${++this.#count}`;
    const line = eventLine({ ...event, id, from: self });
    store(line);
    replicate(formatLine(line));
  }

  /** Returns an event id that is equal on all nodes, since all emit a log entry's events in the same order. */
  #idOfEntry(index: number): string {
    this.#sameIndex = index === this.#index ? this.#sameIndex + 1 : 1;
    this.#index = index;
    return this.#sameIndex === 1 ? String(index) : `${index}.${this.#sameIndex}`;
  }
}
