import { runAgent } from '@holdfast/agent-sdk';
import { poolMember } from './pool-member.ts';

await runAgent(poolMember);
