import { runAgent } from '@holdfast/agent-sdk';
import { routes } from './routes.ts';

await runAgent(routes);
