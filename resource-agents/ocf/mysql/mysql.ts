import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { defineAgent, NotConfiguredError, NotInstalledError, parameter } from '@holdfast/agent-sdk';
import { commonDefinition } from '../../shared/mysql-family/actions.ts';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import { PARAMETERS } from '../../shared/mysql-family/parameters.ts';
import { MYSQL } from './flavor.ts';

/** The server's limit on the name of a user, and on the password with which a replica connects. */
const MAX_CREDENTIAL_BYTES = 32;

/** Resource agent for one instance of a replicated MySQL database. */
export const mysql = defineAgent({
  ...commonDefinition(MYSQL, 'MySQL', (context) => {
    for (const name of ['replication_user', 'replication_password'] as const)
      if (Buffer.byteLength(context.parameters[name]) > MAX_CREDENTIAL_BYTES)
        throw new NotConfiguredError(`parameter ${name}: MySQL allows at most ${MAX_CREDENTIAL_BYTES} bytes`);
    const server = findProgram(context, MYSQL.server);
    if (basename(realpathSync(server)) === 'mariadbd')
      throw new NotInstalledError(`${server} is a MariaDB server: set bindir, or use ocf:holdfast:mariadb`);
  }),
  parameters: {
    ...PARAMETERS,
    disposable: parameter.string({
      text: 'Data that planned work may lose without consent',
      longText:
        'With the value settings, a switchover, standby or drain needs no --accept although the next primary ' +
        'lacks a setting from SET PERSIST.',
      default: '',
      reloadable: true,
    }),
  },
});
