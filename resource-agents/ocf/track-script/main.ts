import { runAgent } from '@holdfast/agent-sdk';
import { trackScript } from './track-script.ts';

await runAgent(trackScript);
