import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replication } from '@holdfast/agent-sdk';
import { readDuty } from './archive-duty.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import { positionOf, query, type ServerStatus } from './server-status.ts';
import { limitSlots } from './slot-limit.ts';
import { isMemberSlot, slotName } from './slot-names.ts';
import type { Slot } from './slot-status.ts';
import { formatLsn } from './wal-position.ts';

/*
 * Every server keeps a physical replication slot for each other node. Standbys advance theirs as those nodes report
 * progress, so that after a failover the new primary still has the WAL that a lagging or offline node needs.
 */

/** The slot of a node that has not run the resource for this long is dropped: the node may have been removed. */
const ABSENCE_MS = 30 * 60_000;
/** Number of slots left free, because `pg_basebackup` needs a temporary one. */
const SPARE_SLOTS = 1;

/** Creates, advances and drops this server's slots for other nodes. Runs no query if nothing changes. */
export async function maintainMemberSlots(
  context: Context,
  view: ClusterView,
  facts: ServerStatus,
): Promise<void> {
  const { all, capacity } = facts.slots;
  const members = new Map(view.reports.map((report) => [slotName(report.node), report]));
  const limitBytes = await limitSlots(context, facts);
  const own = all.filter(({ name, physical }) => physical && isMemberSlot(name));
  const dropped = own.filter((slot) => {
    const isExpired = absenceMs(context, slot.name, members.has(slot.name) || slot.active) > ABSENCE_MS;
    const reason = isExpired ? 'its node has been absent for too long' : defectOf(slot, facts, limitBytes);
    if (slot.active || reason === undefined) return false;
    context.log('info', `dropping the replication slot ${slot.name}: ${reason}`);
    return true;
  });
  const kept = all.filter((slot) => !dropped.includes(slot));
  // If there are too few slots, the remaining nodes stream without one.
  const created = [...members.keys()]
    .filter((name) => !kept.some((slot) => slot.name === name))
    .slice(0, Math.max(0, capacity - SPARE_SLOTS - kept.filter(({ temporary }) => !temporary).length));
  const advances = own.flatMap((slot) => {
    const target = kept.includes(slot) && advanceTarget(context, slot, members.get(slot.name), facts);
    return target ? `pg_replication_slot_advance('${slot.name}', '${formatLsn(target)}')` : [];
  });
  const calls = [
    ...dropped.map(({ name }) => `pg_drop_replication_slot('${name}')`),
    ...advances,
    ...created.map((name) => `pg_create_physical_replication_slot('${name}', true)`),
  ];
  if (calls.length > 0) await query(context, calls.map((call) => `select ${call}`).join('; '));
  for (const { name } of dropped) rmSync(absenceFile(context, name), { force: true });
}

/** Returns the reason to drop an inactive slot, if there is one. */
function defectOf(slot: Slot, facts: ServerStatus, limitBytes: bigint | undefined): string | undefined {
  if (slot.restart === null) return 'it was invalidated';
  // On a standby, a slot's xmin is left from its time as primary, and blocks vacuum through hot_standby_feedback.
  if (facts.recovery && slot.holdsRows) return 'it holds back vacuum';
  const restart = BigInt(slot.restart);
  const isExcessive = limitBytes !== undefined && BigInt(facts.at) - restart > limitBytes;
  return isExcessive && restart < BigInt(facts.slots.redo) ? 'it retains too much WAL' : undefined;
}

/** Returns the LSN to advance an inactive slot to, or undefined if it is unknown or frees no WAL segment. */
function advanceTarget(
  context: Context,
  { active, restart }: Slot,
  member: replication.CopyReport | undefined,
  facts: ServerStatus,
): bigint | undefined {
  const reached = member?.position?.[facts.system]?.at;
  if (active || restart === null || reached === undefined) return undefined;
  // Do not pass the redo LSN: a rewound former primary replays from the last checkpoint before the failover.
  const redo = BigInt(facts.slots.redo);
  // After a promotion, this server would have to archive the WAL that the primary has not.
  const archived = BigInt(readDuty(context.parameters.pgdata)?.from ?? redo);
  const target = [redo, archived].reduce((a, b) => (a < b ? a : b), reached);
  const segment = BigInt(facts.segment);
  if (target / segment <= BigInt(restart) / segment) return undefined;
  const relation = replication.compareData(member?.position ?? {}, positionOf(context, facts) ?? {});
  return relation === 'diverged' ? undefined : target;
}

/** Returns how long a slot's node has been absent, as observed by this node. */
function absenceMs(context: Context, slot: string, isPresent: boolean): number {
  const file = absenceFile(context, slot);
  if (isPresent) {
    rmSync(file, { force: true });
    return 0;
  }
  if (!existsSync(file)) writeFileSync(file, '');
  return Date.now() - statSync(file).mtimeMs;
}

function absenceFile({ runFolder, instance }: Context, slot: string): string {
  return join(runFolder, `postgres-${instance}.absent-${slot}`);
}
