import { OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { Invocation, InvocationHost, NoInvocation } from './invocation.ts';
import { explainUnitFailure, SHOW_UNIT, unitProperty } from './systemd-failure.ts';

/** Actions that map to a single systemctl call. */
const ACTIONS: Readonly<Record<string, readonly string[]>> = {
  restart: ['restart'],
  'reload-agent': ['reload'],
  monitor: SHOW_UNIT,
};

/** systemd's runtime unit directory, which is cleared at boot. */
const UNIT_DIRECTORY = '/run/systemd/system';
const DROP_IN = '50-holdfast.conf';
/** Exit code of systemctl for an unknown unit, as defined by the LSB. */
const NO_SUCH_UNIT = 5;

/**
 * Shell test of whether systemd has the drop-in. systemd reads the files of an inactive unit whenever it is asked about
 * it, unless another unit refers to it. That usually spares a failover the reload, which may take seconds.
 */
const HAS_DROP_IN = `"$1" show --property=DropInPaths -- "$2" | grep -qF "/$4"`;

/**
 * Script that starts a unit with a drop-in that puts it under cluster control. With the drop-in, systemd does not
 * restart the unit, so the cluster sees failures. At shutdown, systemd stops the unit only after holdfastd has moved
 * the resource away. The unit starts even if the drop-in cannot be written. $1 systemctl, $2 unit, $3 directory, $4
 * drop-in name, $5 drop-in content.
 */
const START = `
if [ -d "$3" ] && mkdir -p "$3/$2.d" && printf %s "$5" > "$3/$2.d/$4"; then
  ${HAS_DROP_IN} || "$1" daemon-reload
fi 2>/dev/null
exec "$1" start -- "$2"`;

/**
 * Script that removes the drop-in and stops a unit. The drop-in must go first: while systemd is stopping holdfastd, its
 * ordering would make the unit's stop wait for the daemon, which is itself waiting for that stop. systemd forgets the
 * files of a failed unit once the failure, which the cluster has recorded, is reset.
 */
const STOP = `
if rm "$3/$2.d/$4"; then
  rmdir "$3/$2.d"
  { "$1" is-failed --quiet -- "$2" && "$1" reset-failed -- "$2" && ! ${HAS_DROP_IN}; } || "$1" daemon-reload
fi 2>/dev/null
exec "$1" stop -- "$2"`;

/** Returns the full name of a unit, which is a service unless its suffix says otherwise. */
export function unitName(name: string): string {
  return /\.(service|socket|mount|timer|path|target|slice|automount)$/.test(name) ? name : `${name}.service`;
}

/** Builds the command line for an action on a systemd unit. */
export function systemdInvocation(run: AgentRun, host: InvocationHost): Invocation | NoInvocation {
  const { systemctl, unitDirectory = UNIT_DIRECTORY } = host;
  if (systemctl === undefined)
    return { rcCode: OCF.notInstalled, reason: 'systemd is not running on this host' };
  const unit = unitName(run.type);
  if (unit.includes('/'))
    return { rcCode: OCF.notInstalled, reason: `invalid systemd unit name ${run.type}` };
  const env = { SYSTEMD_COLORS: '0', SYSTEMD_PAGER: '' };
  const explain: NonNullable<Invocation['explain']> = (report, query) =>
    explainUnitFailure({ run, unit, systemctl }, report, query);
  if (run.operation === 'start' || run.operation === 'stop') {
    const isStart = run.operation === 'start';
    const args = ['-c', isStart ? START : STOP, 'sh', systemctl, unit, unitDirectory, DROP_IN, dropIn(unit)];
    // A `service` that systemd does not know may have been started by an init script that has been removed since.
    return {
      file: '/bin/sh',
      args,
      env,
      explain,
      exitCode: isStart || run.class === 'service' ? exitCode : stopCode,
    };
  }
  const action = ACTIONS[run.operation];
  if (action === undefined)
    return {
      rcCode: OCF.unimplemented,
      reason: `systemd services do not support the action ${run.operation}`,
    };
  return {
    file: systemctl,
    args: [...action, '--', unit],
    env,
    explain,
    exitCode: (code, report) =>
      run.operation === 'monitor' ? stateCode(code, report.stdout) : exitCode(code),
    ...(run.operation === 'monitor' && {
      mainPid: ({ stdout }: SpawnReport) => Number(unitProperty(stdout, 'MainPID')),
      hasJob: ({ stdout }: SpawnReport) => Number(unitProperty(stdout, 'Job')) > 0,
    }),
  };
}

function dropIn(unit: string): string {
  const order = `[Unit]\nDescription=${unit}, run by the Holdfast cluster\nBefore=holdfastd.service\n`;
  return unit.endsWith('.service') ? `${order}\n[Service]\nRestart=no\n` : order;
}

function exitCode(code: number): number {
  if (code === 0 || code === NO_SUCH_UNIT || code === OCF.insufficientPrivileges) return code;
  return OCF.error;
}

/** Treats an unknown unit as stopped, because systemd knows every running unit, even without its file. */
function stopCode(code: number): number {
  return code === NO_SUCH_UNIT ? OCF.ok : exitCode(code);
}

function stateCode(code: number, output: string): number {
  if (code !== 0) return OCF.error;
  const load = unitProperty(output, 'LoadState');
  const active = unitProperty(output, 'ActiveState');
  // A crash-looping unit is "activating" between restarts. Report it as failed, not stopped, since it will start again.
  if (/^SubState=auto-restart/m.test(output)) return OCF.error;
  switch (active) {
    case 'active':
    case 'reloading':
    case 'refreshing':
    case 'activating':
    // A unit that is being stopped is still running.
    case 'deactivating':
      return OCF.ok;
    case 'inactive':
    case 'failed':
      // Check this last: a unit whose file was removed is "not-found" even while it is still running.
      return load === 'not-found' ? OCF.notInstalled : OCF.notRunning;
    default:
      // Missing output or an unknown state does not show that the unit has stopped.
      return OCF.error;
  }
}
