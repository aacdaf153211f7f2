// The directory is in memory. It is written synchronously, because the thread pool may be waiting for a stalled disk.
import { existsSync, mkdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { UnitProperties } from './unit-properties.ts';

/** systemd's runtime unit directory, which is cleared at boot. */
export const UNIT_DIRECTORY = '/run/systemd/system';
const DROP_IN = '50-holdfast.conf';

/**
 * Writes the drop-in that puts a unit under cluster control. With it, systemd does not restart the unit, so the cluster
 * sees failures. At shutdown, systemd stops the unit only after holdfastd has moved the resource away. Returns false if
 * it cannot be written, which is no reason to leave the service down.
 */
export function writeDropIn(directory: string, unit: string): boolean {
  if (!existsSync(directory)) return false;
  const order = `[Unit]\nDescription=${unit}, run by the Holdfast cluster\nBefore=holdfastd.service\n`;
  const content = unit.endsWith('.service') ? `${order}\n[Service]\nRestart=no\n` : order;
  try {
    mkdirSync(join(directory, `${unit}.d`), { recursive: true });
    writeFileSync(join(directory, `${unit}.d`, DROP_IN), content);
    return true;
  } catch {
    return false;
  }
}

export function removeDropIn(directory: string, unit: string): void {
  try {
    rmSync(join(directory, `${unit}.d`, DROP_IN));
    rmdirSync(join(directory, `${unit}.d`));
  } catch {
    // The cluster has not started the unit, or the directory has other drop-ins.
  }
}

/**
 * Whether systemd has loaded the drop-in. systemd reads the files of an inactive unit whenever it is asked about it,
 * unless another unit refers to it. That usually spares a failover the reload, which may take seconds.
 */
export function hasLoadedDropIn({ DropInPaths }: UnitProperties): boolean {
  return DropInPaths.includes(`/${DROP_IN}`);
}

/** Whether the cluster has started a unit on this host, and has not stopped it since. */
export function hasDropIn(directory: string, unit: string): boolean {
  return existsSync(join(directory, `${unit}.d`, DROP_IN));
}
