/*
 * systemd has a unit for every init script: a native one of the same name, or one that it generates. A boot starts the
 * service through that unit, and so does a script that hands its actions to systemctl. The unit therefore has a guard,
 * and the script's operations keep its permit as those of a `systemd:` resource do.
 */
import { OCF, unitOfScript } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import type { Invocation, InvocationHost, ProcedureContext, ProcedureReport } from '../agents/invocation.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import { reloadSoon } from './daemon-reload.ts';
import { UNIT_DIRECTORY } from './drop-in.ts';
import { MAX_OUTPUT_BYTES } from './known-units.ts';
import { verdictOfDeadDaemon } from './script-daemon.ts';
import { delayOf, isUnfinished, restoreRefusals, urgeStop } from './stop-jobs.ts';
import { prolongStop } from './stop-limit.ts';
import { Interruption, SYSTEMCTL_ENVIRONMENT, SystemctlSession } from './systemctl-session.ts';
import { guardedNames } from './unit-guard.ts';
import { isSingleUnit } from './unit-name.ts';
import type { UnitOperation } from './unit-operation.ts';
import { UnitPermits } from './unit-permits.ts';
import { hasJob } from './unit-properties.ts';
import { type UnitTree, unitsOf, verdictOf, watchedProcessOf } from './unit-verdict.ts';

type ScriptStop = Pick<UnitOperation, 'run' | 'name' | 'unitDirectory' | 'session' | 'context'>;

/** The part of its timeout for which an operation waits for systemd. The script needs the rest. */
const SHARE_OF_SYSTEMD = 0.25;
/** The exit code of `status` that counts as a failure, after which the service is stopped and started. */
const LSB_UNKNOWN = 4;

/** Makes the start, stop or probe of an init script grant or revoke the permit of its unit. */
export function withScriptPermits(run: AgentRun, host: InvocationHost, script: Invocation): Invocation {
  const { systemctl, unitDirectory = UNIT_DIRECTORY } = host;
  const { operation, intervalMs } = run;
  const name = unitOfScript(run.type);
  const isProbe = operation === 'monitor' && intervalMs === 0;
  if (operation === 'monitor' && !isProbe && systemctl !== undefined && isSingleUnit(name))
    return {
      ...script,
      procedure: (context) => monitorWithUnit(script, { context, name, unitDirectory }, systemctl),
    };
  if (!isProbe && operation !== 'start' && operation !== 'stop') return script;
  const runScript = async (context: ProcedureContext) => {
    prolongStop({ run, context });
    return explained(run, context, await context.execute(script.args, { isRepeatable: isProbe }));
  };
  if (systemctl === undefined || !isSingleUnit(name))
    return operation === 'stop' ? { ...script, procedure: runScript } : script;
  const permits = new UnitPermits(unitDirectory);
  const procedure: Invocation['procedure'] = async (context) => {
    prolongStop({ run, context });
    // The name of a script may be an alias of its unit, and the unit may be a wrapper.
    const reservedMs = Math.floor(context.timeoutMs() * (1 - SHARE_OF_SYSTEMD));
    const tree = await sessionOf(context, systemctl, reservedMs).read(name).catch(asInterruption);
    // The script would report success for a start that a guard has skipped. A stop goes on, or it would cost the node.
    if (tree instanceof Interruption && operation === 'start')
      return { ...tree.report, exitReason: `systemd does not answer, so ${name} cannot get its permit` };
    const names = tree instanceof Interruption ? [name] : [name, ...guardedNames(tree.unit, tree.parts)];
    if (operation === 'start') permits.set(names, 'cluster', true);
    if (operation === 'stop') {
      permits.withdraw(names);
      if (tree instanceof Interruption) return runScript(context);
      const session = sessionOf(context, systemctl);
      return stopUnitFirst({ run, name, unitDirectory, session, context }, tree, runScript).catch((error) =>
        explained(run, context, asInterruption(error).report, session.obstacle),
      );
    }
    const report = await runScript(context);
    if (isProbe && report.code !== undefined)
      permits.set(names, 'cluster', script.exitCode(report.code, report) === OCF.ok);
    return report;
  };
  return { ...script, procedure };
}

/**
 * Lets systemd overrule a script that reports its service as running. Debian's scripts only ask systemd whether their
 * unit is active, and a wrapper such as `postgresql.service` always is.
 */
async function monitorWithUnit(
  script: Invocation,
  operation: Pick<UnitOperation, 'context' | 'name' | 'unitDirectory'>,
  systemctl: string,
): Promise<ProcedureReport> {
  const { context, name } = operation;
  const report = await context.execute(script.args, { isRepeatable: true });
  if (report.code !== 0) return report;
  const tree = await sessionOf(context, systemctl, Math.floor(context.remainingMs() / 2))
    .read(name)
    .catch(asInterruption);
  // A script that starts its service by itself leaves its unit inactive.
  if (tree instanceof Interruption || tree.unit.ActiveState !== 'active') return report;
  // Unlike the start of a unit, that of a script does not wait for the jobs of the parts.
  if (unitsOf(tree).some(hasJob)) return report;
  const dead = await verdictOfDeadDaemon(tree.unit, operation).catch(asInterruption);
  if (dead instanceof Interruption) return dead.report;
  const { rcCode, subject, problem } = dead ?? verdictOf(tree);
  if (rcCode === OCF.ok || rcCode === OCF.degraded) return { ...report, mainPid: watchedProcessOf(tree) };
  return { ...report, code: LSB_UNKNOWN, exitReason: problem ?? `${subject.name} is not running` };
}

/**
 * Has systemd stop a service that it runs, as the script would. Only thus can the cluster see that a long stop is still
 * under way. The script follows, because it may know of processes that systemd does not.
 */
async function stopUnitFirst(
  stop: ScriptStop,
  tree: UnitTree,
  runScript: (context: ProcedureContext) => Promise<SpawnReport>,
): Promise<SpawnReport> {
  const { name, session, unitDirectory, context } = stop;
  for (let units = unitsOf(tree); ; units = unitsOf(await session.read(name))) {
    const first = units.find(isUnfinished);
    if (first === undefined) {
      session.obstacle = undefined;
      const report = await runScript(context);
      if (restoreRefusals(unitDirectory, units)) await reloadSoon(stop);
      return report;
    }
    prolongStop(stop);
    await urgeStop(stop, units);
    await session.pause(await delayOf(stop, first));
  }
}

/** Names the timeout that has applied. The runner knows only the one that was requested. */
function explained(
  run: AgentRun,
  context: ProcedureContext,
  report: SpawnReport,
  obstacle?: string,
): SpawnReport {
  if (!report.timedOut || (obstacle === undefined && context.timeoutMs() === run.timeoutMs)) return report;
  const limit = `${run.operation} did not finish within ${context.timeoutMs()} ms`;
  return { ...report, exitReason: obstacle === undefined ? limit : `${limit}: ${obstacle}` };
}

/** @param reservedMs the end of the operation's timeout, which the session may not use */
function sessionOf(context: ProcedureContext, file: string, reservedMs = 0): SystemctlSession {
  const remainingMs = () => Math.max(0, context.remainingMs() - reservedMs);
  const program = { file, env: SYSTEMCTL_ENVIRONMENT, maxOutputBytes: MAX_OUTPUT_BYTES };
  const execute = (args: readonly string[]) => context.check({ ...program, args, timeoutMs: remainingMs() });
  return new SystemctlSession({ execute, remainingMs });
}

function asInterruption(error: unknown): Interruption {
  if (error instanceof Interruption) return error;
  throw error;
}
