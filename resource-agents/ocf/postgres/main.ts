import { runAgent } from '@holdfast/agent-sdk';
import { backgroundContext } from '../../shared/processes/background-context.ts';
import { bringUp, recordFailure } from './bring-up.ts';
import { COPY_MS } from './data-files.ts';
import { runJob } from './job-steps.ts';
import { PARAMETERS } from './parameters.ts';
import { postgres } from './postgres.ts';

const [, , action, need] = process.argv;
if (action === 'bring-up') {
  // Set a new timeout, because this process outlives the action that started it.
  const context = backgroundContext(PARAMETERS, action, {
    ...process.env,
    OCF_RESKEY_CRM_meta_timeout: '600000',
  });
  try {
    await bringUp(context, need === 'rewind' || need === 'renew' || need === 'restart' ? need : undefined);
  } catch (error) {
    await recordFailure(context, error instanceof Error ? error.message : String(error));
    process.exit(1);
  }
  process.exit(0);
}
if (action === 'job') {
  const environment = { ...process.env, OCF_RESKEY_CRM_meta_timeout: String(COPY_MS) };
  await runJob(backgroundContext(PARAMETERS, action, environment), need ?? '');
  process.exit(0);
}
await runAgent(postgres);
