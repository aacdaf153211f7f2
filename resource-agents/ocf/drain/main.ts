import { runAgent } from '@holdfast/agent-sdk';
import { drain } from './drain.ts';

await runAgent(drain);
