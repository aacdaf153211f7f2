import { type ChildProcess, spawn } from 'node:child_process';
import { HoldfastError } from '@holdfast/model';
import { exitFor } from '../command/interruption.ts';
import { type CommandEnd, type CommandOutcome, outcomeOf } from './command-outcome.ts';
import { type DrainSession, drainError } from './drain-session.ts';
import { isShutdownPending } from './pending-shutdown.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
type Signal = (typeof SIGNALS)[number];

/** How long to keep sending a report that the cluster can do without. Milliseconds. */
const BRIEFLY_MS = 5000;
/** How long to keep sending a report without which the drain fails for a less precise reason. Milliseconds. */
const PATIENTLY_MS = 30_000;

/** The command of a drain, and where its progress goes. */
export interface DrainPlan {
  readonly program: string;
  readonly args: readonly string[];
  /** Whether the operator has said that the command reboots the host. */
  readonly reboots: boolean;
  readonly log: (line: string) => void;
}

/** Drains the local node around a command. @throws HoldfastError DRAIN_FAILED, DRAIN_REFUSED, TIMEOUT */
export async function runDrain(session: DrainSession, plan: DrainPlan): Promise<'completed' | 'rebooting'> {
  const { log } = plan;
  const outcome = await acquireAndRun(session, plan);
  if (outcome.step === 'failed') {
    const answer = await session.report('failed', PATIENTLY_MS, outcome.problem);
    const known = answer instanceof HoldfastError ? undefined : drainError(answer);
    throw known ?? new HoldfastError('DRAIN_FAILED', { node: 'this node', problem: outcome.problem });
  }
  if (outcome.step === 'unknown') {
    log(
      'terminated: the cluster completes the drain if the host reboots, and otherwise reports it as failed',
    );
    return exitFor('SIGTERM');
  }
  if (outcome.step === 'exited') {
    log(`${await session.complete()} is back in service`);
    return 'completed';
  }
  // A daemon that no longer answers has been stopped by the shutdown.
  const answer = await session.report('rebooting', BRIEFLY_MS);
  const error = answer instanceof HoldfastError ? undefined : drainError(answer);
  if (error) throw error;
  log('the host is about to reboot: the cluster keeps the lock until the node is back in service');
  return 'rebooting';
}

/** Handles signals from the first request until the command has ended, so that none falls between the two. */
async function acquireAndRun(session: DrainSession, plan: DrainPlan): Promise<CommandOutcome> {
  const interrupted = new AbortController();
  const received: Signal[] = [];
  let child: ChildProcess | undefined;
  const onSignal = (signal: Signal): void => {
    received.push(signal);
    interrupted.abort();
    // The terminal sends Ctrl-C to the command as well.
    if (signal !== 'SIGINT') child?.kill(signal);
  };
  const ended = new AbortController();
  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    await session.acquire(interrupted.signal).catch(async (error: unknown) => {
      await session.report('cancel', 0).catch(() => undefined);
      throw error;
    });
    const [early] = received;
    if (early !== undefined) return await cancel(session, early, plan.log);
    plan.log(`running ${plan.program}`);
    child = spawn(plan.program, plan.args, { stdio: 'inherit' });
    void session.keepAlive(ended.signal);
    const end = await endOf(child);
    const isShuttingDown = await isShutdownPending();
    const isTerminated = received.some((signal) => signal !== 'SIGINT');
    const outcome = outcomeOf(end, { isShuttingDown, reboots: plan.reboots, isTerminated });
    // The shutdown may still send its SIGTERM while the client reports, which takes a bounded time.
    if (outcome.step === 'rebooting') process.on('SIGTERM', () => undefined);
    return outcome;
  } finally {
    ended.abort();
    for (const signal of SIGNALS) process.off(signal, onSignal);
  }
}

async function cancel(session: DrainSession, signal: Signal, log: DrainPlan['log']): Promise<never> {
  const answer = await session.report('cancel', PATIENTLY_MS);
  log(
    answer instanceof HoldfastError
      ? 'interrupted: the command was not run, and the cluster did not answer; check holdfast status'
      : 'interrupted: the command was not run, and the drain is cancelled',
  );
  return exitFor(signal);
}

function endOf(child: ChildProcess): Promise<CommandEnd> {
  return new Promise((resolve) => {
    child.once('exit', (code, signal) => resolve({ code, signal }));
    child.on('error', ({ code = 'unknown error' }: NodeJS.ErrnoException) => {
      // A process that has started reports here only that it could not be sent a signal.
      if (child.pid === undefined) resolve({ code: null, signal: null, startError: code });
    });
  });
}
