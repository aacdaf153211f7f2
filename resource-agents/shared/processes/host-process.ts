import { AgentError } from '@holdfast/agent-sdk';
import { HOST_ACTION, HOST_DECLINED_CODE } from '@holdfast/protocol';

/** Returns true in an agent's long-lived process. The daemon kills it, with all that a slow monitor has started. */
export function isHostProcess(): boolean {
  return process.argv[2] === HOST_ACTION;
}

/** Has the daemon repeat the monitor in a separate process, for work that must not be interrupted. */
export function leaveHostProcess(): void {
  if (isHostProcess()) throw new AgentError('the monitor needs its own process', HOST_DECLINED_CODE);
}
