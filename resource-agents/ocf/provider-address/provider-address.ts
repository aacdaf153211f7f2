import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError, defineAgent, EXIT_CODE, SupervisedProcess } from '@holdfast/agent-sdk';
import { readIfPresent, writeRunFile } from '../../shared/processes/run-files.ts';
import { isStarted, recordStarted } from '../../shared/processes/started-marker.ts';
import { type Context, PARAMETERS } from './parameters.ts';
import { assignUntilConfirmed, correct, serverOf, unknownText } from './provider-calls.ts';

/** The first argument of the agent's program that makes it run `check`. */
export const CHECK_ARGUMENT = 'check-provider';
/** A stop waits for the monitor that is running, so a monitor leaves a slower check to the next one. */
const CHECK_WAIT_MS = 3000;

/** Resource agent for an address that a provider routes to one server. */
export const providerAddress = defineAgent({
  name: 'provider-address',
  version: '1.0',
  shortText: 'Address that moves through the API of a provider',
  longText:
    'Runs one command to assign an address to this node, and another to ask which server has it. The monitor ' +
    'corrects a provider that points elsewhere. An API that does not answer moves nothing.',
  parameters: PARAMETERS,
  times: { start: { timeoutMs: 180_000 }, monitor: { timeoutMs: 180_000, intervalMs: 60_000 } },

  async validate(context) {
    serverOf(context);
  },

  async monitor(context) {
    // The provider keeps pointing at a node after its stop, so it cannot say where the resource runs.
    if (!isStarted(context)) return 'stopped';
    if (context.intervalMs === 0) return 'running';
    const problem = await latestProblem(context).catch((error: Error) => error.message);
    if (problem === '') return 'running';
    throw new AgentError(problem, EXIT_CODE.degraded);
  },

  async start(context) {
    const holder = await assignUntilConfirmed(context);
    recordProblem(context, holder.problem && unknownText(context, holder.problem));
    recordStarted(context, true);
  },

  async reload(context) {
    serverOf(context);
  },

  async stop(context) {
    await checkerOf(context).stop({ signal: 'SIGKILL', graceMs: 0 });
    rmSync(fileOf(context, 'problem'), { force: true });
    // The next start takes the address away. A call that failed here would get the node fenced.
    recordStarted(context, false);
  },
});

/** Corrects the provider, and leaves the remaining problem for the monitors. */
export async function check(context: Context): Promise<void> {
  recordProblem(context, await correct(context).catch((error: Error) => error.message));
}

/** Starts a check unless one is running, and returns the problem of the last that has ended; empty if it had none. */
async function latestProblem(context: Context): Promise<string> {
  const checker = checkerOf(context);
  if (!checker.find())
    await checker.start({
      command: process.execPath,
      args: [process.argv[1] ?? '', CHECK_ARGUMENT],
      env: context.environment,
      logFile: '/dev/null',
    });
  await context.waitUntil(() => !checker.find(), Math.min(CHECK_WAIT_MS, context.remainingMs / 2));
  return readIfPresent(fileOf(context, 'problem')) ?? unknownText(context, 'no check has left a result');
}

function recordProblem(context: Context, problem = ''): void {
  // The output of a command may contain the token.
  writeRunFile(fileOf(context, 'problem'), problem, 0o600);
}

function checkerOf(context: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: fileOf(context, 'pid') });
}

function fileOf({ runFolder, instance }: Context, suffix: string): string {
  return join(runFolder, `provider-address-${instance}.${suffix}`);
}
