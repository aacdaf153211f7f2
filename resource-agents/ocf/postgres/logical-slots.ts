import type { ClusterView } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { query, type ServerStatus } from './server-status.ts';
import { changeSettingsLocked } from './settings-locks.ts';
import { isMemberSlot } from './slot-names.ts';

/**
 * Lets logical slots with `failover = true` survive a change of primary (PostgreSQL 17 and later; manual, "Logical
 * Replication Failover"). It changes nothing until there is such a slot, since `hot_standby_feedback` delays vacuum.
 */
export async function maintainLogicalSlots(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  await holdBackConsumers(context, facts);
  const wanted = view.primary?.failoverSlots ?? [];
  // Require wal_level=logical: some 17.x releases shut down a standby that synchronizes slots with a lower one.
  if (!facts.recovery || wanted.length === 0 || facts.slots.walLevel !== 'logical') return;
  // Drop a former primary's original slots, because PostgreSQL cannot synchronize a slot whose name is in use.
  const originals = facts.slots.all.filter(
    ({ name, failover, synced, active }) => failover && !synced && !active && wanted.includes(name),
  );
  for (const { name } of originals) {
    context.log('info', `dropping the logical slot ${name}, to synchronize it from the new primary`);
    await query(context, `select pg_drop_replication_slot('${name}')`);
  }
  if (!facts.slots.synchronizes)
    await changeSettingsLocked(context, facts, { sync_replication_slots: 'on', hot_standby_feedback: 'on' });
}

/**
 * Keeps logical consumers from getting ahead of the standbys. PostgreSQL waits for every slot in
 * `synchronized_standby_slots`, so only those of streaming standbys are listed.
 */
async function holdBackConsumers(context: Context, facts: ServerStatus): Promise<void> {
  const { recovery, slots, standbys } = facts;
  const { all, awaited } = slots;
  const isOwnList = awaited?.split(',').every((name) => name === '' || isMemberSlot(name));
  if (!isOwnList) return;
  const streams = (slot: string) =>
    standbys?.some((each) => each.slot === slot && each.state === 'streaming');
  const names = all.map(({ name }) => name).filter((name) => isMemberSlot(name) && streams(name));
  const wanted = !recovery && all.some(({ failover }) => failover) ? names.sort().join(',') : '';
  if (wanted !== awaited)
    await changeSettingsLocked(context, facts, { synchronized_standby_slots: wanted || undefined });
}
