import { RESIDENT_ACTION, STARTUP_SIGNS } from '@holdfast/protocol';
import { logToStderr, reasonLine, writeAll } from './action-output.ts';
import type { Agent } from './define-agent.ts';
import { executeAction } from './execute-action.ts';
import type { Parameters } from './parameter.ts';
import { serveActions } from './serve-actions.ts';

/**
 * Entry point of a resource agent. The action is the first argument and everything else is in the environment (OCF
 * resource agent API 1.1). Prints the exit reason and exits with the OCF code.
 */
export async function runAgent<P extends Parameters>(agent: Agent<P>): Promise<never> {
  const [, , action] = process.argv;
  if (agent.resident && action === RESIDENT_ACTION && process.connected) return serveActions(agent);
  if (process.env[STARTUP_SIGNS.variable] === String(process.pid)) writeAll(2, STARTUP_SIGNS.begun);
  delete process.env[STARTUP_SIGNS.variable];
  const result = await executeAction(agent, { action, environment: process.env, log: logToStderr });
  writeAll(1, result.output);
  writeAll(2, reasonLine(result, process.env));
  // Exit explicitly, so that handles left open by the action do not keep the process alive.
  process.exit(result.code);
}
