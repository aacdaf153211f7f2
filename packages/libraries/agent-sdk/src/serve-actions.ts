import { AsyncLocalStorage } from 'node:async_hooks';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { inspect } from 'node:util';
import { listPids, readProcessStat } from '@holdfast/linux';
import { CONCURRENT_ACTIONS, type ResidentMessage, type ResidentRequest } from '@holdfast/protocol';
import { unlessAbsent } from './absence.ts';
import { logToStderr, reasonLine, writeAll } from './action-output.ts';
import type { Agent } from './define-agent.ts';
import { executeAction } from './execute-action.ts';
import { EXIT_CODE } from './exit-code.ts';
import type { Parameters } from './parameter.ts';

/*
 * The resident process of an agent. The daemon gives it one action at a time, and kills it with its descendants if that
 * action times out. It therefore continues only if an action has left nothing behind: a service that the action has
 * started must not be its descendant then, and an unfinished task must not take effect after the result.
 */

/** Turns of the event loop in which the handles of finished programs and connections close. */
const CLOSING_TURNS = 3;
/** No host uses all its pids within this time. */
const PID_CYCLE_MS = 1000;

/** Ends the code that has called `process.exit`, in place of the process. */
class ForeignExit extends Error {}

/** Runs the actions that the daemon sends, until it closes the channel. */
export function serveActions<P extends Parameters>(agent: Agent<P>): Promise<never> {
  const base = { ...process.env };
  const [directory, umask] = [process.cwd(), process.umask(0o022)];
  const active = new Set<ResidentRequest>();
  const origin = new AsyncLocalStorage<ResidentRequest>();
  // Node opens these at their first use, which would look like a leftover of that action.
  void [process.stdout, process.stderr];
  // The next daemon tells an unfinished action from a service by its process, so that process must outlive the channel.
  const exitIfDone = () => active.size === 0 && !process.connected && process.exit(0);
  process.on('disconnect', exitIfDone);
  const exit = process.exit.bind(process);
  // The exit code would be the result of the present action, so that a stop which has not ended could count as done.
  process.exit = (code) => {
    const request = origin.getStore();
    if (active.size === 0 || (request !== undefined && active.has(request))) return exit(code);
    throw new ForeignExit();
  };
  syncBuiltinESMExports();
  process.on('uncaughtException', (error) => {
    const request = origin.getStore();
    // An ordinary process would have exited before this, so it must fail no action of another resource.
    if (error instanceof ForeignExit || (request !== undefined && !active.has(request))) return;
    writeAll(2, `${inspect(error)}\n`);
    exit(EXIT_CODE.generic);
  });
  process.on('message', async (request: ResidentRequest) => {
    active.add(request);
    process.chdir(directory);
    process.umask(umask);
    await origin.run(request, () => serve(agent, request, { ...base, ...request.environment }));
    active.delete(request);
    exitIfDone();
  });
  send({ type: 'ready', program: process.argv[1] ?? '' });
  return new Promise(() => undefined);
}

async function serve<P extends Parameters>(
  agent: Agent<P>,
  { id, action }: ResidentRequest,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const isAlone = !CONCURRENT_ACTIONS.has(action);
  const hasLeftAnything = isAlone && watchLeftovers(action === 'monitor' && agent.keepsConnections === true);
  if (isAlone) replaceEnvironment(environment);
  await new Promise((resolve) => send({ type: 'begun', id }, resolve));
  const result = await executeAction(agent, { action, environment, log: logToStderr });
  writeAll(1, result.output);
  const line = reasonLine(result, environment);
  if (hasLeftAnything && (await hasLeftAnything())) {
    writeAll(2, line);
    process.exit(result.code);
  }
  send({ type: 'done', id, code: result.code, reasonLine: line });
}

/** With a callback, a closed channel raises no error. */
function send(message: ResidentMessage, onSent: (error: Error | null) => void = () => undefined): void {
  process.send?.(message, onSent);
}

/** Programs that an action starts by other means than its context must inherit the operation's mark too. */
function replaceEnvironment(environment: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  for (const [name, value] of Object.entries(environment))
    if (process.env[name] !== value) process.env[name] = value;
}

/** Returns a test for whether a process, a timer or a connection has been added since this call, or may have been. */
function watchLeftovers(mayKeepClients: boolean): () => Promise<boolean> {
  const handles = () => process.getActiveResourcesInfo();
  const before = handles().length;
  const newPids = watchPids();
  const isOwn = (pid: number) => {
    const stat = unlessAbsent(() => readProcessStat(pid), ['EACCES', 'EPERM']);
    const [isChild, isInSession] = [stat?.parentPid === process.pid, stat?.sessionId === process.pid];
    // A service has a session of its own, or has left its parent.
    return mayKeepClients ? isChild !== isInSession : isChild || isInSession;
  };
  return async () => {
    for (let turn = 0; !mayKeepClients && handles().length > before; turn++) {
      if (turn === CLOSING_TURNS) return true;
      await nextTurn();
    }
    return attempt(() => newPids().some((pid) => pid !== process.pid && isOwn(pid))) ?? true;
  };
}

/** Returns a function that lists at least the processes started since this call. Listing all costs a whole monitor. */
function watchPids(): () => number[] {
  const lastPid = () => Number(attempt(() => readFileSync('/proc/sys/kernel/ns_last_pid', 'utf8')));
  const [before, beganMs] = [lastPid(), performance.now()];
  return () => {
    const after = lastPid();
    const isInOrder = after >= before && performance.now() - beganMs < PID_CYCLE_MS;
    if (!isInOrder) return listPids();
    return after === before ? [] : listPids().filter((pid) => pid > before);
  };
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
