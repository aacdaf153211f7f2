import { writeSync } from 'node:fs';
import { AgentContext, parameter, runAgent } from '@holdfast/agent-sdk';
import { bringUp, recordFailure } from './bring-up.ts';
import { PARAMETERS } from './parameters.ts';
import { postgres } from './postgres.ts';

const [, , action, need] = process.argv;
if (action === 'bring-up') {
  const context = new AgentContext<typeof PARAMETERS>({
    parameters: parameter.readParameters(PARAMETERS, (name) => process.env[`OCF_RESKEY_${name}`]),
    operation: action,
    // Set a new timeout, because this process outlives the action that started it.
    environment: { ...process.env, OCF_RESKEY_CRM_meta_timeout: '600000' },
    log: (level, message) => writeSync(2, `${new Date().toISOString()} ${level}: ${message}\n`),
  });
  try {
    await bringUp(context, need === 'rewind' || need === 'renew' || need === 'restart' ? need : undefined);
  } catch (error) {
    await recordFailure(context, error instanceof Error ? error.message : String(error));
    process.exit(1);
  }
  process.exit(0);
}
await runAgent(postgres);
