import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isExecutable } from './agent-locator.ts';
import { unitProperty } from './systemd-failure.ts';

/** Shorter than the time for which another node waits for the response. */
const TIMEOUT_MS = 2000;
/** Excludes patterns and templates without an instance, for which systemctl does not print exactly one result. */
const UNIT_NAME = /^[\w:.\\-]+(?:@[\w:.\\@-]+)?\.[a-z]+$/;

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
  const names = [...new Set(units)].filter((each) => UNIT_NAME.test(each));
  if (names.length === 0) return new Set();
  const args = ['show', '--property=LoadState', '--no-pager', '--', ...names];
  const shown = await new Promise<string>((resolve) => {
    const limits = { timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    execFile(systemctl, args, limits, (error, stdout) => resolve(error ? '' : stdout));
  });
  const states = shown.split('\n').flatMap((line) => unitProperty(line, 'LoadState') || []);
  if (states.length !== names.length) return undefined;
  return new Set(names.filter((_, at) => states[at] !== 'not-found'));
}
