import type { LogRecord } from '@holdfast/ports';
import { type ClusterEvent, isTypedEvent, type TypedEvent } from '@holdfast/protocol';

/** Receives one event. Runs on the main loop, so it must defer any expensive work. */
export type EventListener = (event: TypedEvent) => void;

export interface EventSourceOptions {
  /** Called with the exception of a listener. */
  readonly onError: (error: unknown) => void;
  readonly wallMs: () => number;
}

/**
 * Publishes the log records of this node that have typed fields (`EventFields`), in order and regardless of log level.
 * A listener that throws is reported and stays subscribed.
 */
export class EventSource {
  readonly #options: EventSourceOptions;
  readonly #listeners = new Set<EventListener>();

  constructor(options: EventSourceOptions) {
    this.#options = options;
  }

  /** Returns the function that removes the listener. */
  subscribe(listener: EventListener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** Receives every log record and passes the typed events on to the listeners. */
  onRecord(record: LogRecord): void {
    if (this.#listeners.size === 0) return;
    const event: ClusterEvent = { ...record, atMs: this.#options.wallMs() };
    if (!isTypedEvent(event)) return;
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        this.#options.onError(error);
      }
    }
  }
}
