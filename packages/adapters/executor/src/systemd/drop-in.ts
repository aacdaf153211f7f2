// The directory is in memory. It is written synchronously, because the thread pool may be waiting for a stalled disk.
import { existsSync, mkdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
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
  const order = `[Unit]\nDescription=${unit}, run by the Holdfast cluster\nBefore=holdfastd.service\n`;
  const content = unit.endsWith('.service') ? `${order}\n[Service]\nRestart=no\n` : order;
  return writeUnitFile(directory, `${unit}.d/${DROP_IN}`, content);
}

/** Writes a unit or a drop-in. Returns false if that is impossible. */
export function writeUnitFile(directory: string, path: string, content: string): boolean {
  if (!existsSync(directory)) return false;
  try {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
    return true;
  } catch {
    return false;
  }
}

export function removeDropIn(directory: string, unit: string, name = DROP_IN): void {
  try {
    rmSync(join(directory, `${unit}.d`, name));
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
