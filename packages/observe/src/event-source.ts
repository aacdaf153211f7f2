import type { Logger, LogRecord } from '@holdfast/ports';
import { type ClusterEvent, isTypedEvent, type TypedEvent } from '@holdfast/protocol';

/** Takes one event. Called on the main loop: it notes what it needs, and works later. */
export type EventListener = (event: TypedEvent) => void;

export interface EventSourceOptions {
  readonly logger: Logger;
  readonly wallMs: () => number;
}

/**
 * Events of the cluster, as this member tells them: the records of its log that have typed fields (EventFields), at
 * every level, in order. A listener hears everything from its subscription on; one that throws is logged and goes on.
 */
export class EventSource {
  readonly #options: EventSourceOptions;
  readonly #listeners = new Set<EventListener>();

  constructor(options: EventSourceOptions) {
    this.#options = options;
  }

  /** Returns what ends the subscription. */
  subscribe(listener: EventListener): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }

  /** Each record that is logged comes by here. */
  take(record: LogRecord): void {
    if (this.#listeners.size === 0) return;
    const event: ClusterEvent = { ...record, atMs: this.#options.wallMs() };
    if (!isTypedEvent(event)) return;
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        this.#options.logger.log({
          level: 'error',
          event: 'event-listener-failed',
          message: `an event was not taken: ${error instanceof Error ? error.message : String(error)}`,
          fields: { name: event.event },
        });
      }
    }
  }
}
