import { type Agent, executeAction, type Parameters, runAgent } from '@holdfast/agent-sdk';
import { isResident } from '../processes/resident-process.ts';
import { REPEAT_ARGUMENT, type Repetition, repeat } from './announcer.ts';

/**
 * The main function of an agent for addresses.
 * @param sample the variables of a configuration that is valid on every host
 */
export async function runAddressAgent<P extends Parameters>(
  agent: Agent<P>,
  sample: Readonly<Record<string, string>>,
): Promise<void> {
  const [, , mode, repetition = ''] = process.argv;
  const run = (action: string, more = {}) =>
    executeAction(agent, { action, environment: { ...process.env, ...more }, log: () => undefined });
  if (mode === REPEAT_ARGUMENT) {
    await repeat(JSON.parse(repetition) as Repetition, () => run('announce'));
    process.exit(0);
  }
  // That loads the system calls and compiles most of the code, before a failover needs them.
  if (isResident()) await run('validate-all', sample);
  await runAgent(agent);
}
