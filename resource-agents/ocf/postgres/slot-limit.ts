import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { freeBytes } from '../../shared/database/disk-space.ts';
import type { Context } from './parameters.ts';
import { isInOptions } from './pending-restart.ts';
import type { ServerStatus } from './server-status.ts';
import { changeSettingsLocked } from './settings-locks.ts';
import { isMemberSlot } from './slot-names.ts';
import { OWN_LIMIT_SETTING } from './slot-status.ts';

const MEGABYTE = 1024 * 1024;

/**
 * Keeps `max_slot_wal_keep_size` at about half of the space available to WAL, and returns that limit in bytes, or
 * undefined if the DBA has set a limit.
 *
 * The setting would also irreversibly invalidate the DBA's own slots. While any exist it is not set, and the caller
 * applies the limit to the agent's slots.
 */
export async function limitSlots(context: Context, facts: ServerStatus): Promise<bigint | undefined> {
  const { slots, segment } = facts;
  const hasDbaLimit = slots.hasDbaLimit || isInOptions('max_slot_wal_keep_size', context.parameters.options);
  const wal = join(context.parameters.pgdata, 'pg_wal');
  const usedBytes = readdirSync(wal).filter((name) => name.length === 24).length * Number(segment);
  const megabytes = Math.floor((freeBytes(wal) + usedBytes) / 2 / MEGABYTE);
  const hasOtherSlots = slots.all.some(({ name, temporary }) => !temporary && !isMemberSlot(name));
  const present = slots.ownLimit === null ? undefined : Number(slots.ownLimit);
  const set = (value: string | undefined) =>
    changeSettingsLocked(context, facts, { max_slot_wal_keep_size: value, [OWN_LIMIT_SETTING]: value });
  // Ignore small differences, because each change reloads the configuration.
  const isClose = present !== undefined && present <= megabytes * 1.5 && present >= megabytes / 2;
  if (hasDbaLimit || hasOtherSlots) {
    if (present !== undefined) await set(undefined);
  } else if (!isClose) await set(String(megabytes));
  return hasDbaLimit ? undefined : BigInt(megabytes * MEGABYTE);
}
