import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';

const SCHEDULE = '/run/systemd/shutdown/scheduled';
const LOGIND = ['org.freedesktop.login1', '/org/freedesktop/login1', 'org.freedesktop.login1.Manager'];
const SHUTDOWN_JOB = /\b(?:shutdown|reboot|soft-reboot|kexec|poweroff|halt)\.target\s+start\b/;
const QUERY_TIMEOUT_MS = 10_000;

/**
 * Returns whether systemd has scheduled or begun a shutdown of this host. The queries follow the stages of a shutdown
 * in order, so that none is missed while it moves from one to the next.
 */
export async function isShutdownPending(): Promise<boolean> {
  if (!existsSync('/run/systemd/system')) return false;
  return (
    isScheduled() ||
    // logind holds a shutdown back while a program such as unattended-upgrades has an inhibitor lock.
    (await answers('busctl', ['get-property', ...LOGIND, 'PreparingForShutdown'], /^b true/)) ||
    (await answers('systemctl', ['list-jobs', '--no-legend', '--no-pager'], SHUTDOWN_JOB)) ||
    (await answers('systemctl', ['is-system-running'], /^stopping/))
  );
}

function isScheduled(): boolean {
  try {
    // `shutdown -k` only warns the users.
    return !/^MODE=dry-/m.test(readFileSync(SCHEDULE, 'utf8'));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

/** Returns whether a program prints the pattern. One that hangs or is killed counts as yes, as a shutdown does that. */
function answers(program: string, args: readonly string[], pattern: RegExp): Promise<boolean> {
  return new Promise((resolve) => {
    execFile(program, args, { timeout: QUERY_TIMEOUT_MS }, (error, stdout) =>
      resolve(Boolean(error?.signal) || pattern.test(stdout)),
    );
  });
}
