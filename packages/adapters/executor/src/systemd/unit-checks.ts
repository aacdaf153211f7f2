import { parseDurationMs } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { invalidCheckIn, serviceProblem, unsafeCheck } from '../host/service-checks.ts';
import { Interruption } from './systemctl-session.ts';
import type { UnitOperation } from './unit-operation.ts';
import type { UnitProperties } from './unit-properties.ts';

const DEFAULT_TIMEOUT_MS = 5000;
/** Takes a user, a group and further groups. The user keeps the groups of the account, as under systemd. */
const AS_USER = `u=$1 g=\${2:-$(id -g -- "$1")} groups=--init-groups
[ -z "$3" ] || groups=--groups=$(echo $(id -G -- "$1") $3 | tr ' ' ,)
shift 3; exec setpriv --reuid="$u" --regid="$g" "$groups" -- "$@"`;

/** Returns what is wrong with the parameters of a unit's checks, or undefined if they are valid. */
export function invalidUnitCheck({ attributes }: AgentRun): string | undefined {
  const { ready_timeout: timeout } = attributes;
  if (timeout !== undefined && !parseDurationMs(timeout))
    return `parameter ready_timeout: "${timeout}" is not a duration`;
  return invalidCheckIn(attributes);
}

/** Runs the checks that the resource's parameters name, and returns why its service does not answer. */
export async function unansweredCheck({
  run,
  context,
  session,
  name,
}: UnitOperation): Promise<string | undefined> {
  const invalid = invalidCheckIn(run.attributes);
  if (invalid !== undefined) return invalid;
  const configuredMs = parseDurationMs(run.attributes.ready_timeout ?? '') ?? DEFAULT_TIMEOUT_MS;
  const timeoutMs = Math.max(1, Math.min(configuredMs, context.remainingMs()));
  const problem = await serviceProblem(run.attributes, timeoutMs, async (shell, words, env) => {
    const { ready_user: User } = run.attributes;
    const owner =
      User === undefined ? (await session.read(name)).unit : { User, Group: '', SupplementaryGroups: '' };
    const isRoot = User === undefined && ['', 'root', '0'].includes(owner.User);
    const unsafe = isRoot && (await unsafeCheck(run.attributes));
    if (unsafe) return unsafe;
    const [file = shell, ...args] = asUserOf(owner, [shell, ...words]);
    const report = await context.check({
      file,
      args,
      env: { ...env, HOLDFAST_RESOURCE: run.resource },
      timeoutMs,
    });
    if (report.cancelled || report.error !== undefined) throw new Interruption(report);
    return {
      code: report.timedOut ? undefined : report.code,
      stderr: `${owner.User && `as ${owner.User} (see ready_user): `}${report.stderr}`,
    };
  });
  return problem && `readiness check failed: ${problem}`;
}

/** A check reads files that the unit's user may be able to write, so it must have no more rights than that user. */
export function asUserOf(
  { User, Group, SupplementaryGroups }: Pick<UnitProperties, 'User' | 'Group' | 'SupplementaryGroups'>,
  command: readonly string[],
): readonly string[] {
  if (User === '' || User === 'root') return command;
  return ['/bin/sh', '-c', AS_USER, 'sh', User, Group, SupplementaryGroups, ...command];
}
