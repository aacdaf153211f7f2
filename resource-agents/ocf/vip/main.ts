import { setTimeout as sleep } from 'node:timers/promises';
import { EXIT_CODE, executeAction, runAgent } from '@holdfast/agent-sdk';
import { HOST_ACTION, PRESTART_ACTION } from '@holdfast/model';
import { REPEAT_ARGUMENT } from './neighbours.ts';
import { loadSocketCalls } from './raw-socket.ts';
import { vip } from './vip.ts';

const [, , mode, count] = process.argv;
const run = (action: string, more = {}) =>
  executeAction(vip, { action, environment: { ...process.env, ...more }, log: () => undefined });

if (mode === REPEAT_ARGUMENT) {
  for (let left = Number(count); (await run('announce')).code !== EXIT_CODE.notRunning && --left > 0; )
    await sleep(1000);
  process.exit(0);
}
// A process that is started in advance validates a loopback address while it has time. That compiles most of the code.
if (mode === PRESTART_ACTION || mode === HOST_ACTION) {
  await run('validate-all', { OCF_RESKEY_ip: '127.0.0.2' });
  try {
    loadSocketCalls();
  } catch {
    // The action that needs a socket reports this.
  }
}
await runAgent(vip);
