import { busyService } from './daemon-reload.ts';
import { removeDropIn, writeUnitFile } from './drop-in.ts';
import { isPastHalfTime, type UnitOperation } from './unit-operation.ts';
import { hasJob, isDown, type UnitProperties } from './unit-properties.ts';

export const STOP = ['stop', '--no-block'];
const DAEMON_UNIT = 'holdfastd.service';
/** Sorts after the operator's `override.conf`. */
const ALLOW_STOP = 'zz-holdfast-allow-stop.conf';

type Host = Pick<UnitOperation, 'session' | 'unitDirectory' | 'context'>;

/** Whether systemd has not finished with a unit. Its processes may outlast that. */
export function isUnfinished(unit: UnitProperties): boolean {
  return !isDown(unit) || hasJob(unit);
}

/** Requests the stop of those units that are not stopping: their job is missing, waiting, or has been replaced. */
export async function urgeStop(host: Host, units: readonly UnitProperties[]): Promise<void> {
  const { session, unitDirectory } = host;
  const unmoved = units.filter((each) => isUnfinished(each) && each.ActiveState !== 'deactivating');
  if (unmoved.length === 0) return;
  const needsReload = unmoved.some(({ RefuseManualStop }) => RefuseManualStop === 'yes');
  if (needsReload && !isPastHalfTime(host) && (await busyService(session.query))) return;
  // The refusal is meant for people, and would cost the node. A unit that was found running has no drop-in of a start.
  const allowed = unmoved.filter(
    ({ name, RefuseManualStop }) =>
      RefuseManualStop === 'yes' &&
      writeUnitFile(unitDirectory, `${name}.d/${ALLOW_STOP}`, '[Unit]\nRefuseManualStop=no\n'),
  );
  if (allowed.length > 0) await session.request(['daemon-reload']);
  // In a shutdown, a unit that is ordered before holdfastd waits for the daemon, which is itself waiting for this stop.
  // The drop-in orders a unit so, and sockets and mounts are in any case. The stop must then ignore the order.
  const { unit: daemon } = await session.read(DAEMON_UNIT);
  await session.request(
    hasJob(daemon) ? [...STOP, '--job-mode=ignore-dependencies'] : STOP,
    ...unmoved.map(({ name }) => name),
  );
}

/** Lets units refuse a manual stop again. Returns whether systemd needs a reload for that. */
export function restoreRefusals(unitDirectory: string, units: readonly UnitProperties[]): boolean {
  for (const { name } of units) removeDropIn(unitDirectory, name, ALLOW_STOP);
  return units.some(({ DropInPaths }) => DropInPaths.includes(`/${ALLOW_STOP}`));
}

/** Says why a unit has not stopped. Its job waits for the stops of the units that are ordered after it. */
export async function delayOf({ session }: Host, unit: UnitProperties): Promise<string> {
  const state = `${unit.name} is still ${unit.ActiveState}`;
  if (!hasJob(unit) || unit.ActiveState === 'deactivating') return state;
  const { stdout } = await session.request(['list-jobs', '--no-legend', '--full']);
  const stopping = [...stdout.matchAll(/(\S+) +stop +running/g)].map(([, name]) => name);
  return stopping.length === 0 ? state : `${state}, while systemd stops ${stopping.join(', ')}`;
}
