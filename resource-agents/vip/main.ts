import { executeAction, runAgent } from '@holdfast/agent-sdk';
import { PRESTART_ACTION } from '@holdfast/model';
import { vip } from './vip.ts';

// A prestarted process validates a loopback address while it has time. That compiles most of the code of a start.
if (process.argv[2] === PRESTART_ACTION) {
  const environment = { ...process.env, OCF_RESKEY_ip: '127.0.0.2' };
  await executeAction(vip, { action: 'validate-all', environment, log: () => undefined });
}
await runAgent(vip);
