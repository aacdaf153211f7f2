import type { Store } from '@holdfast/ports';

/** Wraps a store to report the duration of each write to a callback. */
export function measuredStore(store: Store, onWrite: (tookMs: number) => void): Store {
  return {
    load: () => store.load(),
    write: async (batch) => {
      const startMs = performance.now();
      await store.write(batch);
      const tookMs = performance.now() - startMs;
      // Outside this call, where an exception would look like a failed write.
      queueMicrotask(() => onWrite(tookMs));
    },
    close: () => store.close(),
  };
}
