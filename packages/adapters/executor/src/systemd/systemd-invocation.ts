import { OCF, unitName } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { Invocation, InvocationHost, NoInvocation, ProcedureReport } from '../agents/invocation.ts';
import { UNIT_DIRECTORY } from './drop-in.ts';
import { MAX_OUTPUT_BYTES } from './known-units.ts';
import { Interruption, SYSTEMCTL_ENVIRONMENT, SystemctlSession } from './systemctl-session.ts';
import { explainFailure, explainTimeout } from './unit-failure.ts';
import { isSingleUnit } from './unit-name.ts';
import type { UnitOperation } from './unit-operation.ts';
import { UNIT_OPERATIONS, type UnitOutcome } from './unit-operations.ts';
import { UnitPermits } from './unit-permits.ts';

/** Builds the procedure for an action on a systemd unit. */
export function systemdInvocation(run: AgentRun, host: InvocationHost): Invocation | NoInvocation {
  const { systemctl, commandDirectory, unitDirectory = UNIT_DIRECTORY } = host;
  if (systemctl === undefined)
    return { rcCode: OCF.notInstalled, reason: 'systemd is not running on this host' };
  const name = unitName(run.type);
  if (!isSingleUnit(name))
    return { rcCode: OCF.notInstalled, reason: `invalid systemd unit name ${run.type}` };
  const operate = UNIT_OPERATIONS[run.operation];
  if (operate === undefined)
    return {
      rcCode: OCF.unimplemented,
      reason: `systemd services do not support the action ${run.operation}`,
    };
  return {
    file: systemctl,
    args: [],
    env: SYSTEMCTL_ENVIRONMENT,
    maxOutputBytes: MAX_OUTPUT_BYTES,
    exitCode: (code) => code,
    procedure: (context) => {
      const session = new SystemctlSession(context);
      const permits = new UnitPermits(unitDirectory);
      const configuration = host.applied?.();
      const operation = {
        run,
        name,
        unitDirectory,
        commandDirectory,
        configuration,
        permits,
        session,
        context,
      };
      return perform(operation, operate, systemctl);
    },
  };
}

async function perform(
  operation: UnitOperation,
  operate: (operation: UnitOperation) => Promise<UnitOutcome>,
  systemctl: string,
): Promise<ProcedureReport> {
  let outcome: UnitOutcome;
  try {
    outcome = await operate(operation);
  } catch (error) {
    if (!(error instanceof Interruption))
      outcome = { rcCode: OCF.error, problem: `the state of ${operation.name} is unknown: ${error}` };
    else if (!error.report.timedOut) return error.report;
    else return { ...error.report, ...(await explainTimeout(operation, error.report, systemctl)) };
  }
  const { rcCode, stderr = '', mainPid, remark } = outcome;
  const explanation =
    rcCode === OCF.ok
      ? { stderr, ...(remark && { exitReason: remark }) }
      : await explainFailure(operation, outcome, systemctl);
  return { code: rcCode, stdout: '', ...explanation, ...(mainPid !== undefined && { mainPid }) };
}
