import {
  type Configuration,
  configurationLists,
  listFromJsonChunks,
  listToJsonChunks,
} from '@holdfast/model';

/** The serialized lists of a configuration that have changed since the last transfer. */
export type SentLists = Readonly<Record<string, readonly string[]>>;

/**
 * Sends configurations to a worker thread incrementally. A structured clone of a large configuration would block the
 * event loop, and usually only the status changes between computations. Unchanged lists stay in the worker, and changed
 * ones are sent as the entities' cached serializations.
 */
export class ConfigurationSender {
  readonly #sent = new Map<string, unknown>();

  lists(configuration: Configuration): SentLists {
    const lists: Record<string, readonly string[]> = {};
    for (const name of configurationLists) {
      const values = configuration[name];
      if (this.#sent.get(name) === values) continue;
      lists[name] = listToJsonChunks(configuration, name);
      this.#sent.set(name, values);
    }
    return lists;
  }
}

/** Rebuilds configurations in the worker thread from the output of a `ConfigurationSender`. */
export class ConfigurationReceiver {
  #known: Record<string, unknown> = {};

  take(lists: SentLists): Configuration {
    const next = { ...this.#known };
    for (const name of configurationLists) {
      const texts = lists[name];
      if (texts) next[name] = listFromJsonChunks(name, texts);
    }
    this.#known = next;
    return next as unknown as Configuration;
  }
}
