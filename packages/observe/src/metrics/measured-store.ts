import type { Store } from '@holdfast/ports';

/** Wraps a store to report the duration of each write to a callback. */
export function measuredStore(store: Store, tell: (tookMs: number) => void): Store {
  return {
    load: () => store.load(),
    write: async (batch) => {
      const beganMs = performance.now();
      await store.write(batch);
      tell(performance.now() - beganMs);
    },
    close: () => store.close(),
  };
}
