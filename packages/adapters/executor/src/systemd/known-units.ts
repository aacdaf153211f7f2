import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isExecutable } from '../host/is-executable.ts';
import { isSingleUnit } from './unit-name.ts';
import { readProperties, type SystemctlQuery, type UnitProperties } from './unit-properties.ts';

/** Shorter than the time for which another node waits for the response. */
const TIMEOUT_MS = 2000;
/** The properties of units cannot be read from an output that has been shortened. */
export const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/** Returns the path of systemctl if the host was booted with systemd, using the test of sd_booted(3). */
export function runningSystemctl(): string | undefined {
  if (!existsSync('/run/systemd/system')) return undefined;
  return ['/usr/bin/systemctl', '/bin/systemctl'].find(isExecutable);
}

/**
 * Returns those of the units that systemd knows, which includes generated and transient units, aliases and template
 * instances. Returns undefined if systemd does not respond.
 */
export async function knownUnits(
  systemctl: string,
  units: readonly string[],
): Promise<Set<string> | undefined> {
  const shown = await showUnits((args) => outputOf(systemctl, args), units, { hasCommands: false });
  return (
    shown && new Set([...shown].flatMap(([name, { LoadState }]) => (LoadState === 'not-found' ? [] : name)))
  );
}

/** Returns the units by the names given, without invalid names. Returns undefined if systemd does not respond. */
export async function showUnits(
  query: SystemctlQuery,
  units: readonly string[],
  { hasCommands = true } = {},
): Promise<Map<string, UnitProperties> | undefined> {
  const names = [...new Set(units)].filter(isSingleUnit);
  const shown = names.length === 0 ? [] : await readProperties(query, names, () => hasCommands);
  return shown && new Map(shown.map((each, at) => [names[at] ?? each.name, each]));
}

function outputOf(systemctl: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const limits = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL', maxBuffer: MAX_OUTPUT_BYTES } as const;
    execFile(systemctl, args, limits, (error, stdout) => resolve(error ? '' : stdout));
  });
}
