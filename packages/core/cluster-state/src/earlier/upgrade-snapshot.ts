import type { ReadSnapshot } from '../replicated/snapshot-data.ts';

/** Adds the field that the snapshots of 0.1.0 lack. */
export function upgradeSnapshot(data: ReadSnapshot): ReadSnapshot {
  return { ...data, replaced: data.replaced ?? [] };
}
