import { existsSync, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const STAMP = '.boot-id';
const BOOT_ID_FILE = '/proc/sys/kernel/random/boot_id';

/**
 * Creates the agents' state directory (HA_RSCTMP), and empties it if the host has rebooted since its last use. Agents
 * expect it to be cleared at boot like /run: a stale state file would make a probe report a stopped resource as
 * running. @throws Error if the directory cannot be created
 */
export async function prepareRunDirectory(directory: string, bootIdFile = BOOT_ID_FILE): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o755 });
  const bootId = await readFile(bootIdFile, 'utf8').catch(() => undefined);
  // Without a boot id a reboot cannot be detected, so the system itself must clear the directory at boot.
  if (bootId === undefined) return;
  const stamp = await readFile(join(directory, STAMP), 'utf8').catch(() => undefined);
  if (stamp === bootId) return;
  // A full disk leaves an empty stamp. That shows no reboot, and without their state running services look stopped.
  if (stamp) {
    for (const name of await readdir(directory))
      await rm(join(directory, name), { recursive: true, force: true });
  }
  await writeFile(join(directory, STAMP), bootId, { flush: true });
}

/** Returns whether a directory may hold the state of agents from this boot, or is an operator's link to one that does. */
export function isInUse(directory: string, bootIdFile = BOOT_ID_FILE): boolean {
  try {
    if (lstatSync(directory).isSymbolicLink()) return true;
    const stamp = existsSync(join(directory, STAMP)) ? readFileSync(join(directory, STAMP), 'utf8') : '';
    return stamp === '' ? readdirSync(directory).length > 0 : stamp === readFileSync(bootIdFile, 'utf8');
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}
