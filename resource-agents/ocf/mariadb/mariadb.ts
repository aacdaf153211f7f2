import { defineAgent } from '@holdfast/agent-sdk';
import { commonDefinition } from '../../shared/mysql-family/actions.ts';
import { findProgram } from '../../shared/mysql-family/data-directory.ts';
import { MARIADB } from './flavor.ts';
import { PARAMETERS } from './parameters.ts';

/** Resource agent for one instance of a replicated MariaDB database. */
export const mariadb = defineAgent<typeof PARAMETERS>({
  ...commonDefinition(MARIADB, 'MariaDB', (context) => {
    for (const each of ['mariadb-install-db', 'mariadb-dump']) findProgram(context, each);
  }),
  parameters: PARAMETERS,
});
