import { runAgent } from '@holdfast/agent-sdk';
import { backgroundContext } from '../../shared/processes/background-context.ts';
import { PARAMETERS } from './parameters.ts';
import { DEADLINE_ARGUMENT, enforceDeadline } from './pause-deadline.ts';
import { pgbouncer } from './pgbouncer.ts';

if (process.argv[2] === DEADLINE_ARGUMENT)
  await enforceDeadline(backgroundContext(PARAMETERS, DEADLINE_ARGUMENT));
else await runAgent(pgbouncer);
