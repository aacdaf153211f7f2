import { runAgent } from '@holdfast/agent-sdk';
import { tracker } from './tracker.ts';

await runAgent(tracker);
