/*
 * A reload makes systemd compute the deadline of each start and stop again from its beginning. It thus forgets the time
 * that a service has asked for with EXTEND_TIMEOUT_USEC, or that its further commands have got, and may kill it.
 * The cluster therefore reloads while none of its services is in the middle of such work.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hasLoadedDropIn, UNIT_DIRECTORY, writeUnitFile } from './drop-in.ts';
import { GUARD_FILE } from './unit-guard.ts';
import type { UnitOperation } from './unit-operation.ts';
import { readProperties, type SystemctlQuery, type UnitProperties } from './unit-properties.ts';

/** A file that exists while a reload is put off. The daemon's guard keeper makes up for it. */
const DUE = 'holdfast-reload-due';
const LIST_BUSY = [
  'list-units',
  '--plain',
  '--no-legend',
  '--full',
  '--type=service',
  '--state=deactivating,start',
];

type Host = Pick<UnitOperation, 'session' | 'unitDirectory'>;

/** Returns a service of the cluster that a reload could cut short. The timeout of its operation bounds that time. */
export async function busyService(
  query: SystemctlQuery,
  except: readonly string[] = [],
): Promise<string | undefined> {
  const listed = (await query(LIST_BUSY)).match(/^\S+\.service\b/gm) ?? [];
  const names = listed.filter((each) => !except.includes(each));
  const units = names.length === 0 ? [] : await readProperties(query, names);
  // A task may run for hours, and has no deadline by default.
  const isBusy = ({ ActiveState, Type }: UnitProperties) =>
    ActiveState === 'deactivating' || Type !== 'oneshot';
  return units?.find(
    (each) => isBusy(each) && (hasLoadedDropIn(each) || each.DropInPaths.includes(GUARD_FILE)),
  )?.name;
}

/** Reloads systemd now or, if a service is busy, afterwards. It is for files that an operation can go on without. */
export async function reloadSoon({ session, unitDirectory }: Host): Promise<void> {
  if ((await busyService(session.query)) === undefined || !writeUnitFile(unitDirectory, DUE, ''))
    await session.request(['daemon-reload']);
}

/** Returns whether a reload has been put off, and forgets that. */
export function takeDueReload(unitDirectory = UNIT_DIRECTORY): boolean {
  const isDue = existsSync(join(unitDirectory, DUE));
  if (isDue) rmSync(join(unitDirectory, DUE), { force: true });
  return isDue;
}
