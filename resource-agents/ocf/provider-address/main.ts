import { runAgent } from '@holdfast/agent-sdk';
import { providerAddress } from './provider-address.ts';

await runAgent(providerAddress);
