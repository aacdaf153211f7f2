import { rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  type AgentContext,
  AgentError,
  type AgentState,
  pathExists,
  SupervisedProcess,
} from '@holdfast/agent-sdk';
import { readIfPresent } from './run-files.ts';

const FLAGS = ['--max-semi-space-size=1', '--max-old-space-size=64', '--no-warnings'];

/**
 * Starts an agent's background process, and waits until it has written `readyFile`. The settings are passed in the
 * environment, because a check with `pgrep -f` would find its own pattern on the command line.
 * @param agentUrl `import.meta.url` of the agent, whose keeper is next to it in the sources and in a build
 */
export async function startKeeper(
  context: AgentContext,
  agentUrl: string,
  settings: { readonly readyFile: string },
): Promise<void> {
  const script = agentUrl.replace(/\.(ts|mjs)$/, '-keeper.$1');
  const keeper = new SupervisedProcess(context);
  rmSync(settings.readyFile, { force: true });
  await keeper.start({
    command: process.execPath,
    args: [...FLAGS, fileURLToPath(script)],
    env: { ...context.environment, HOLDFAST_KEEPER_SETTINGS: JSON.stringify(settings) },
    logFile: logFileOf(context),
  });
  const isReady = await context.waitUntil(() => {
    if (keeper.find() === undefined) throw failure(context, 'exited');
    return pathExists(settings.readyFile);
  });
  if (!isReady) throw failure(context, 'did not become ready in time');
}

/** Returns the state of the background process. A crash is a failure, so that a stop withdraws its last result. */
export function keeperState(context: AgentContext): AgentState {
  if (new SupervisedProcess(context).find() !== undefined) return 'running';
  if (context.operation === 'start' || !pathExists(context.pidFile)) return 'stopped';
  throw failure(context, 'has exited');
}

/** Quotes the end of the log, because the log is deleted if the failure gets the node fenced. */
function failure(context: AgentContext, what: string): AgentError {
  const logFile = logFileOf(context);
  const lastLine = readIfPresent(logFile)?.split('\n').at(-1);
  return new AgentError(
    `the background process ${what}${lastLine ? `; ${logFile} ends with: ${lastLine}` : ''}`,
  );
}

function logFileOf(context: AgentContext): string {
  return context.pidFile.replace(/\.pid$/, '.log');
}
