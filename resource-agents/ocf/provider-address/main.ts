import { runAgent } from '@holdfast/agent-sdk';
import { backgroundContext } from '../../shared/processes/background-context.ts';
import { PARAMETERS } from './parameters.ts';
import { CHECK_ARGUMENT, check, providerAddress } from './provider-address.ts';

if (process.argv[2] === CHECK_ARGUMENT) await check(backgroundContext(PARAMETERS, CHECK_ARGUMENT));
else await runAgent(providerAddress);
