import { runAgent } from '@holdfast/agent-sdk';
import { mongodb } from './mongodb.ts';

await runAgent(mongodb);
