import type { Store } from '@holdfast/ports';

/** The store as it is, with the time that each write took told. */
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
