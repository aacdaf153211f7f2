import { runAgent } from '@holdfast/agent-sdk';
import { dlm } from './dlm.ts';

await runAgent(dlm);
