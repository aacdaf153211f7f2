import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { errorLineIn } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { Query } from './invocation.ts';

/** The arguments with which systemctl prints the state of a unit and the result of its last run. */
export const SHOW_UNIT: readonly string[] = [
  'show',
  '--property=LoadState,ActiveState,SubState,MainPID,Job,Result,ExecMainCode,ExecMainStatus,InvocationID',
  '--no-pager',
];

const JOURNAL_LINES = 10;
/** The values of ExecMainCode, which are those of `si_code` in waitid(2). */
const EXITED = '1';
const KILLED: readonly string[] = ['2', '3'];

/** The exit statuses with which systemd reports that it could not set up a process. See systemd.exec(5). */
const FIRST_SETUP_STATUS = 200;
const SETUP_STATUSES: readonly string[] = `
  CHDIR NICE FDS EXEC MEMORY LIMITS OOM_ADJUST SIGNAL_MASK STDIN STDOUT
  CHROOT IOPRIO TIMERSLACK SECUREBITS SETSCHEDULER CPUAFFINITY GROUP USER CAPABILITIES CGROUP
  SETSID CONFIRM STDERR - PAM NETWORK NAMESPACE NO_NEW_PRIVILEGES SECCOMP SELINUX_CONTEXT
  PERSONALITY APPARMOR ADDRESS_FAMILIES RUNTIME_DIRECTORY - CHOWN SMACK_PROCESS_LABEL KEYRING
  STATE_DIRECTORY CACHE_DIRECTORY LOGS_DIRECTORY CONFIGURATION_DIRECTORY NUMA_POLICY CREDENTIALS - BPF`
  .trim()
  .split(/\s+/);

/** An operation on a systemd unit. */
export interface UnitOperation {
  readonly run: AgentRun;
  readonly unit: string;
  readonly systemctl: string;
}

/** Returns one property from the output of `systemctl show`; empty if the unit does not have it. */
export function unitProperty(shown: string, name: string): string {
  return new RegExp(`^${name}=(.*)$`, 'm').exec(shown)?.[1] ?? '';
}

/** Adds systemd's reason and the unit's last journal lines to the report of an operation that did not succeed. */
export async function explainUnitFailure(
  { run, unit, systemctl }: UnitOperation,
  report: SpawnReport,
  query: Query,
): Promise<SpawnReport> {
  const isMonitor = run.operation === 'monitor';
  const [complaint = ''] = report.stderr.trim().split('\n');
  // If a dependency failed, the unit has not run, and its properties describe an earlier run.
  const hasRun = !complaint.startsWith('A dependency job');
  let shown = isMonitor ? report.stdout : '';
  if (!isMonitor && hasRun) shown = await query(systemctl, [...SHOW_UNIT, '--', unit]);
  const failure = failureOf(shown);
  // A probe and the monitor of the stopped role expect a unit that is not running.
  const expectsStopped = isMonitor && (run.intervalMs === 0 || run.attributes.CRM_meta_role === 'Stopped');
  const invocation = unitProperty(shown, 'InvocationID');
  const wantsJournal = !expectsStopped && invocation !== '' && (failure !== '' || report.timedOut === true);
  const journalctl = join(dirname(systemctl), 'journalctl');
  const journal = wantsJournal ? await query(journalctl, journalArguments(invocation)) : '';
  const parts = [report.stderr.trimEnd(), journal.trim() === '' ? '' : `journal of ${unit}:\n${journal}`];
  // A timeout is its own reason.
  // The lines that name the unit are systemd's own.
  const own = errorLineIn(journal.split('\n').filter((line) => !line.includes(unit)));
  const reason = own === undefined || isMonitor ? failure || complaint : `${own}; ${failure}`;
  const exitReason = report.timedOut ? '' : reason;
  return {
    ...report,
    stderr: parts.filter((part) => part !== '').join('\n'),
    ...(exitReason === '' ? {} : { exitReason }),
  };
}

/** Selects the lines of one run of a unit: those of its processes, and those that systemd wrote about it. */
function journalArguments(invocation: string): string[] {
  const options = [`--lines=${JOURNAL_LINES}`, '--output=cat', '--quiet', '--no-pager'];
  return [...options, `_SYSTEMD_INVOCATION_ID=${invocation}`, '+', `INVOCATION_ID=${invocation}`];
}

/** Describes why a unit failed, such as `exit-code, status=203/EXEC`; empty if it has not failed. */
function failureOf(shown: string): string {
  const result = unitProperty(shown, 'Result');
  if (result === '' || result === 'success') return '';
  const status = Number(unitProperty(shown, 'ExecMainStatus'));
  // The status is 0 if a command other than the main process failed, such as ExecStartPre.
  if (!(status > 0)) return result;
  const name = statusName(unitProperty(shown, 'ExecMainCode'), status);
  return `${result}, status=${status}${name === undefined ? '' : `/${name}`}`;
}

function statusName(code: string, status: number): string | undefined {
  if (KILLED.includes(code)) {
    const signal = Object.entries(constants.signals).find(([, number]) => number === status);
    return signal?.[0].replace(/^SIG/, '');
  }
  const name = code === EXITED ? SETUP_STATUSES[status - FIRST_SETUP_STATUS] : undefined;
  return name === '-' ? undefined : name;
}
