import { parseDurationMs } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { ProcedureContext } from '../agents/invocation.ts';
import { invalidCheckIn, serviceProblem } from '../host/service-checks.ts';
import { Interruption } from './systemctl-session.ts';

const DEFAULT_TIMEOUT_MS = 5000;

/** Returns what is wrong with the parameters of a unit's checks, or undefined if they are valid. */
export function invalidUnitCheck({ attributes }: AgentRun): string | undefined {
  const { ready_timeout: timeout } = attributes;
  if (timeout !== undefined && !parseDurationMs(timeout))
    return `parameter ready_timeout: "${timeout}" is not a duration`;
  return invalidCheckIn(attributes);
}

/** Runs the checks that the resource's parameters name, and returns why its service does not answer. */
export async function unansweredCheck(run: AgentRun, context: ProcedureContext): Promise<string | undefined> {
  const invalid = invalidCheckIn(run.attributes);
  if (invalid !== undefined) return invalid;
  const configuredMs = parseDurationMs(run.attributes.ready_timeout ?? '') ?? DEFAULT_TIMEOUT_MS;
  const timeoutMs = Math.max(1, Math.min(configuredMs, context.remainingMs()));
  const problem = await serviceProblem(run.attributes, timeoutMs, async (file, args, env) => {
    const report = await context.check({
      file,
      args,
      env: { ...env, HOLDFAST_RESOURCE: run.resource },
      timeoutMs,
    });
    if (report.cancelled || report.error !== undefined) throw new Interruption(report);
    return { code: report.timedOut ? undefined : report.code, stderr: report.stderr };
  });
  return problem && `readiness check failed: ${problem}`;
}
