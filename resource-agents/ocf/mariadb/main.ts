import { runProgram } from '../../shared/mysql-family/actions.ts';
import { SEND_BACKUP, sendBackup } from './backup-sender.ts';
import { MARIADB } from './flavor.ts';
import { mariadb } from './mariadb.ts';

await runProgram(mariadb, MARIADB, { [SEND_BACKUP]: { what: 'sending a backup', run: sendBackup } });
