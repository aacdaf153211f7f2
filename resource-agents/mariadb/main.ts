import { executeAction, runAgent } from '@holdfast/agent-sdk';
import { SEND_BACKUP, sendBackup } from './backup-sender.ts';
import { mariadb } from './mariadb.ts';
import { SEED_REPLICA, seedReplica } from './seed-replica.ts';

const detached = new Map([
  [SEED_REPLICA, seedReplica],
  [SEND_BACKUP, sendBackup],
]).get(process.argv[2] ?? '');
if (detached) {
  // A detached process inherits the parameters of the action that started it.
  const log = (_level: string, message: string) => console.error(`holdfast: ${message}`);
  const { code, reason } = await executeAction(
    { ...mariadb, notify: detached },
    { action: 'notify', environment: process.env, log },
  );
  if (reason)
    log('error', `${detached === seedReplica ? 'copying the data' : 'sending a backup'} failed: ${reason}`);
  process.exit(code);
}
await runAgent(mariadb);
