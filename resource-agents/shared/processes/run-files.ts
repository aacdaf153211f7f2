import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { readBootId } from '@holdfast/linux';
import { replaceFileSync } from '@holdfast/store/files';

/**
 * The result of a tracked script. A script that cannot be run is `disabled`, and trackers ignore it. One that has tried
 * to stop keepalived has `resigned`, which is a fault whatever its weight.
 */
export type ScriptResult = 'up' | 'down' | 'disabled' | 'resigned';

/** Returns the file through which `ocf:holdfast:track-script` passes its result to the trackers. */
export function resultFile(runFolder: string, name: string): string {
  return join(runFolder, `track-script-${encodeURIComponent(name)}.result`);
}

/** Returns the file that exists while this node holds a virtual IP, or a named set of addresses or routes. */
export function heldFile(runFolder: string, name: string): string {
  return join(runFolder, `held-${encodeURIComponent(name)}`);
}

/** Creates or removes the file of `heldFile`. */
export function recordHeld(runFolder: string, name: string, isHeld: boolean): void {
  if (isHeld === existsSync(heldFile(runFolder, name))) return;
  if (isHeld) writeRunFile(heldFile(runFolder, name), '');
  else rmSync(heldFile(runFolder, name), { force: true });
}

/** Writes a file atomically, because another process polls it. It is not synced, because a reboot discards it. */
export function writeRunFile(path: string, text: string, mode?: number): void {
  mkdirSync(dirname(path), { recursive: true });
  replaceFileSync(path, text, { temporary: `${path}.${process.pid}`, flush: 'none', ...(mode && { mode }) });
}

/** Returns the trimmed content of a file, or undefined if it cannot be read. */
export function readIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return undefined;
  }
}

/** Returns the boot id, which is needed because the run directory is not always cleared at boot. */
export function bootId(): string {
  return unlessAbsent(readBootId) || 'this boot';
}
