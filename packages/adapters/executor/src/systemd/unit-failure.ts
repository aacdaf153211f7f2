import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { errorLineIn } from '@holdfast/text';
import type { Query } from '../agents/invocation.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { UnitOperation } from './unit-operation.ts';
import type { UnitOutcome } from './unit-operations.ts';
import { readProperties, type UnitProperties } from './unit-properties.ts';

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

type Explanation = Pick<SpawnReport, 'stderr' | 'exitReason'>;

/** Returns systemd's reason and the unit's last journal lines for an operation that did not result in "ok". */
export async function explainFailure(
  { run, name, context }: UnitOperation,
  { subject, problem = '', stderr = '' }: UnitOutcome,
  systemctl: string,
): Promise<Explanation> {
  const isMonitor = run.operation === 'monitor';
  const [complaint = ''] = stderr.trim().split('\n');
  // If a dependency failed, the unit has not run, and its properties describe an earlier run.
  const unit = complaint.startsWith('A dependency job') ? undefined : subject;
  const failure = unit ? failureOf(unit) : '';
  if (unit === undefined || failure === '') return explanation([stderr], complaint || problem);
  // A probe and the monitor of the stopped role expect a unit that is not running.
  const expectsStopped = isMonitor && (run.intervalMs === 0 || run.attributes.CRM_meta_role === 'Stopped');
  const journal = expectsStopped ? '' : await journalOf(unit, systemctl, context.failureQuery());
  // The lines that name the unit are systemd's own.
  const own = errorLineIn(journal.split('\n').filter((line) => !line.includes(unit.name)));
  const reasons = isMonitor ? [failure, problem] : [own ?? '', failure];
  const part = unit.name === name ? '' : `${unit.name}: `;
  return explanation([stderr, journal], part + reasons.filter((each) => each !== '').join('; '));
}

/** Returns what an operation was waiting for when it timed out, and the unit's last journal lines. */
export async function explainTimeout(
  { run, name, context, session: { obstacle } }: UnitOperation,
  { stderr }: SpawnReport,
  systemctl: string,
): Promise<Explanation> {
  const query = context.failureQuery();
  const [unit] = (await readProperties((args) => query(systemctl, args), [name])) ?? [];
  const journal = unit ? await journalOf(unit, systemctl, query) : '';
  const limit = `${run.operation} did not finish within ${context.timeoutMs()} ms`;
  // Without a reason, the runner names the timeout that was requested.
  const reason = obstacle ? `${limit}: ${obstacle}` : context.timeoutMs() < run.timeoutMs ? limit : '';
  return explanation([stderr, journal], reason);
}

function explanation(outputs: readonly string[], exitReason: string): Explanation {
  const stderr = outputs.flatMap((each) => each.trimEnd() || []).join('\n');
  return { stderr, ...(exitReason !== '' && { exitReason }) };
}

async function journalOf(unit: UnitProperties, systemctl: string, query: Query): Promise<string> {
  if (unit.InvocationID === '') return '';
  const lines = await query(join(dirname(systemctl), 'journalctl'), journalArguments(unit.InvocationID));
  return lines.trim() === '' ? '' : `journal of ${unit.name}:\n${lines}`;
}

/** Selects the lines of one run of a unit: those of its processes, and those that systemd wrote about it. */
function journalArguments(invocation: string): string[] {
  const options = [`--lines=${JOURNAL_LINES}`, '--output=cat', '--quiet', '--no-pager'];
  return [...options, `_SYSTEMD_INVOCATION_ID=${invocation}`, '+', `INVOCATION_ID=${invocation}`];
}

/** Describes why a unit failed, such as `exit-code, status=203/EXEC`; empty if it has not failed. */
function failureOf({ Result: result, ExecMainStatus, ExecMainCode }: UnitProperties): string {
  if (result === '' || result === 'success') return '';
  const status = Number(ExecMainStatus);
  // The status is 0 if a command other than the main process failed, such as ExecStartPre.
  if (!(status > 0)) return result;
  const name = statusName(ExecMainCode, status);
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
