import { setTimeout as sleep } from 'node:timers/promises';
import { type Agent, EXIT_CODE, executeAction, type Parameters, runAgent } from '@holdfast/agent-sdk';
import { loadSocketCalls } from '@holdfast/executor/host';
import { HOST_ACTION, PRESTART_ACTION } from '@holdfast/protocol';
import { REPEAT_ARGUMENT } from './announcer.ts';

/**
 * The main function of an agent for addresses.
 * @param sample the variables of a configuration that is valid on every host
 */
export async function runAddressAgent<P extends Parameters>(
  agent: Agent<P>,
  sample: Readonly<Record<string, string>>,
): Promise<void> {
  const [, , mode, count] = process.argv;
  const run = (action: string, more = {}) =>
    executeAction(agent, { action, environment: { ...process.env, ...more }, log: () => undefined });
  if (mode === REPEAT_ARGUMENT) {
    for (let left = Number(count); (await run('announce')).code !== EXIT_CODE.notRunning && --left > 0;)
      await sleep(1000);
    process.exit(0);
  }
  // A process that is started in advance validates the sample while it has time. That compiles most of the code.
  if (mode === PRESTART_ACTION || mode === HOST_ACTION) {
    await run('validate-all', sample);
    try {
      loadSocketCalls();
    } catch {
      // The action that needs a socket reports this.
    }
  }
  await runAgent(agent);
}
