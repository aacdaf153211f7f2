import { parameter } from '@holdfast/agent-sdk';
import type { Context as FamilyContext } from '../../shared/mysql-family/flavor.ts';
import { PARAMETERS as COMMON } from '../../shared/mysql-family/parameters.ts';

export const PARAMETERS = {
  ...COMMON,
  backup_port: parameter.integer({
    text: 'Port on which a new replica receives a backup',
    longText:
      'If mariadb-backup is installed on both nodes, the primary connects to this port on a new replica and ' +
      'sends a backup. If that fails, a dump is used. 0: always use a dump.',
    reloadable: true,
    default: 4444,
    min: 0,
    max: 65_535,
  }),
  create_replica_command: parameter.string({
    text: 'Command that creates a replica from a backup',
    longText:
      'A shell command, run as the system user, that restores a prepared mariadb-backup backup into the empty ' +
      'directory $HOLDFAST_DATADIR. If the command fails or the backup is rejected, the data is copied from the ' +
      'primary.',
    reloadable: true,
  }),
};

export type Context = FamilyContext<typeof PARAMETERS>;
