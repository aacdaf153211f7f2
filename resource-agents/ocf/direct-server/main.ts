import { runAgent } from '@holdfast/agent-sdk';
import { directServer } from './direct-server.ts';

await runAgent(directServer);
