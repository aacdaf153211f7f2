/** Key of the record that identifies the host's current boot and the first incarnation on it. */
export const BOOT_KEY = 'boot';

/** A store's record of its host's current boot. */
export interface BootRecord {
  readonly bootId: string;
  /** The first incarnation on this boot, or 0 if that is not known for certain. */
  readonly since: number;
}

/**
 * Returns the boot record for a starting incarnation. Instances from earlier boots count as stopped, so `since` must
 * never be too high: in doubt it is 0.
 *
 * @param bootId empty if the host does not provide one
 */
export function bootRecord(stored: unknown, bootId: string, incarnation: number): BootRecord {
  const before = stored as BootRecord | undefined;
  if (bootId === '') return { bootId, since: 0 };
  if (before?.bootId === bootId) return before;
  // A store that predates boot records may already have had incarnations on this boot.
  const isCertain = before === undefined ? incarnation === 1 : before.bootId !== '';
  return { bootId, since: isCertain ? incarnation : 0 };
}

/** Returns true if a store was last used on another boot or another host; false if that is unknown. */
export function hasBootedSince(records: ReadonlyMap<string, unknown>, bootId: string): boolean {
  const before = records.get(BOOT_KEY) as BootRecord | undefined;
  return bootId !== '' && Boolean(before?.bootId) && before?.bootId !== bootId;
}
