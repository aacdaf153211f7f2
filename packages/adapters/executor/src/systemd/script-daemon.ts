/*
 * The unit that systemd generates from an init script stays active without processes, because systemd cannot tell a
 * daemon that has died from a script that only loads rules or mounts something. See systemd-sysv-generator(8). A
 * native unit with `Type=forking` and `RemainAfterExit=yes` does the same.
 *
 * An empty unit therefore counts as dead only with evidence that its script has a daemon. That evidence outlasts a
 * restart of the service, whose new daemon may exit before anything sees it.
 */
import { hash } from 'node:crypto';
// The records are in memory. They are used synchronously, because the thread pool may be waiting for a stalled disk.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { OCF } from '@holdfast/model';
import { MAX_OUTPUT_BYTES } from './known-units.ts';
import { Interruption } from './systemctl-session.ts';
import type { UnitOperation } from './unit-operation.ts';
import { activeForMs, hasJob, type UnitProperties } from './unit-properties.ts';
import type { UnitVerdict } from './unit-verdict.ts';

/** A script without the action may do anything when it is called with it, and its usage error looks like "dead". */
const HAS_STATUS = /^[^#\n]*\bstatus["']?\s*(?:\|[\w|"' -]+)?\)|\/init-d-script\b/m;
/** The LSB functions with which a script looks for its daemon. */
const LOOKS_FOR_PROCESS = /^[^#\n]*\b(?:status_of_proc|pidofproc)\b/m;
/** A process that ends sooner may be a helper of the start. */
const DAEMON_MS = 10_000;

/** Whether such a unit is active without any process. */
export function isEmptyScriptUnit(unit: UnitProperties): boolean {
  return isActiveScriptUnit(unit) && unit.SubState === 'exited';
}

/** Returns a failure if systemd shows the unit of an init script as active although its daemon has died. */
export async function verdictOfDeadDaemon(
  unit: UnitProperties,
  { context, unitDirectory }: Pick<UnitOperation, 'context' | 'unitDirectory'>,
): Promise<UnitVerdict | undefined> {
  if (!isActiveScriptUnit(unit)) return undefined;
  const run = async (file: string, argument: string) => {
    // Debian's scripts would otherwise only repeat what systemd says.
    const env = { SYSTEMCTL_SKIP_REDIRECT: '1' };
    const limits = { timeoutMs: context.remainingMs(), maxOutputBytes: MAX_OUTPUT_BYTES };
    const report = await context.check({ file, args: [argument], env, ...limits });
    if (report.timedOut || report.cancelled) throw new Interruption(report);
    return report;
  };
  const { stdout: script } = await run('/bin/cat', unit.SourcePath || unit.FragmentPath);
  const isGenerated = unit.SourcePath !== '';
  const hasStatus = isGenerated && HAS_STATUS.test(script);
  // Another version of the script may have no daemon.
  const record = join(
    unitDirectory,
    'holdfast-daemons',
    `${unit.name}-${hash('sha256', script).slice(0, 16)}`,
  );
  if (!isEmptyScriptUnit(unit)) {
    if (hasStatus || activeForMs(unit) >= DAEMON_MS) note(record);
    return undefined;
  }
  const hasDaemon = existsSync(record) || (hasStatus && LOOKS_FOR_PROCESS.test(script));
  // A daemon may run outside its unit, as after `su` or a restart by hand.
  if (!hasDaemon || (hasStatus && (await run(unit.SourcePath, 'status')).code === 0)) return undefined;
  const processes = isGenerated ? 'the processes of its init script' : 'its processes';
  const problem = `${unit.name} is not running: ${processes} have exited`;
  // The unit must be stopped before systemd starts it again, so it is failed and not merely stopped.
  return { rcCode: OCF.error, subject: unit, problem };
}

function isActiveScriptUnit(unit: UnitProperties): boolean {
  const outlivesDaemon = unit.Type === 'forking' && unit.RemainAfterExit === 'yes';
  return outlivesDaemon && unit.ActiveState === 'active' && !hasJob(unit);
}

function note(record: string): void {
  try {
    mkdirSync(dirname(record), { recursive: true });
    writeFileSync(record, '');
  } catch {
    // A full /run must not fail a healthy service, and the next monitor tries again.
  }
}
