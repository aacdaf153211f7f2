/*
 * systemd has a unit for every init script: a native one of the same name, or one that it generates. A boot starts the
 * service through that unit, and so does a script that hands its actions to systemctl. The unit therefore has a guard,
 * and the script's operations keep its permit as those of a `systemd:` resource do.
 */
import { OCF, unitOfScript } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { Invocation, InvocationHost, ProcedureContext } from '../agents/invocation.ts';
import { MAX_OUTPUT_BYTES } from './known-units.ts';
import { Interruption, SYSTEMCTL_ENVIRONMENT, SystemctlSession } from './systemctl-session.ts';
import { guardedNames } from './unit-guard.ts';
import { isSingleUnit } from './unit-name.ts';
import { UnitPermits } from './unit-permits.ts';

/** The part of its timeout for which an operation waits for systemd. The script needs the rest. */
const SHARE_OF_SYSTEMD = 0.25;

/** Makes the start, stop or probe of an init script grant or revoke the permit of its unit. */
export function withScriptPermits(run: AgentRun, host: InvocationHost, script: Invocation): Invocation {
  const { systemctl, unitDirectory } = host;
  const { operation, intervalMs } = run;
  const name = unitOfScript(run.type);
  const isProbe = operation === 'monitor' && intervalMs === 0;
  const isConcerned = isProbe || operation === 'start' || operation === 'stop';
  if (systemctl === undefined || !isConcerned || !isSingleUnit(name)) return script;
  const permits = new UnitPermits(unitDirectory);
  const procedure: Invocation['procedure'] = async (context) => {
    const guarded = await readGuardedNames(context, systemctl, name);
    // The script would report success for a start that a guard has skipped. A stop goes on, or it would cost the node.
    if (guarded instanceof Interruption && operation === 'start')
      return { ...guarded.report, exitReason: `systemd does not answer, so ${name} cannot get its permit` };
    const names = guarded instanceof Interruption ? [name] : [name, ...guarded];
    if (!isProbe) permits.set(names, 'cluster', operation === 'start');
    const report = await context.execute(script.args, { isRepeatable: isProbe });
    if (isProbe && report.code !== undefined)
      permits.set(names, 'cluster', script.exitCode(report.code, report) === OCF.ok);
    return report;
  };
  return { ...script, procedure };
}

/** The name of a script may be an alias of its unit, and the unit may be a wrapper. */
async function readGuardedNames(
  context: ProcedureContext,
  file: string,
  name: string,
): Promise<string[] | Interruption> {
  const reservedMs = Math.floor(context.timeoutMs() * (1 - SHARE_OF_SYSTEMD));
  const remainingMs = () => Math.max(0, context.remainingMs() - reservedMs);
  const program = { file, env: SYSTEMCTL_ENVIRONMENT, maxOutputBytes: MAX_OUTPUT_BYTES };
  const execute = (args: readonly string[]) => context.check({ ...program, args, timeoutMs: remainingMs() });
  try {
    const { unit, parts } = await new SystemctlSession({ execute, remainingMs }).read(name);
    return guardedNames(unit, parts);
  } catch (error) {
    if (error instanceof Interruption) return error;
    throw error;
  }
}
