import { runAgent } from '@holdfast/agent-sdk';
import { pool } from './pool.ts';

await runAgent(pool);
