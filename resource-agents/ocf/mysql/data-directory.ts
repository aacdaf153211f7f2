import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { ArgumentError } from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';
import { identityOf, isEmpty } from '../../shared/mysql-family/data-directory.ts';
import type { Context, Flavor } from '../../shared/mysql-family/flavor.ts';
import { optionValue } from '../../shared/mysql-family/pending-restart.ts';
import { setAsideBinaryLogs } from '../../shared/mysql-family/rebuild.ts';
import { readVerbatimOptions } from '../../shared/mysql-family/server.ts';
import { quoted } from '../../shared/mysql-family/sql.ts';

/** Options that cannot be changed after the initialization. */
const FIXED_OPTIONS = ['lower_case_table_names', 'innodb_page_size', 'innodb_data_file_path'];

/** @throws ArgumentError if the data is not that of MySQL 8, because the server would try to convert it */
export function rejectForeignData(context: Context): void {
  const { datadir } = context.parameters;
  if (!existsSync(join(datadir, 'mysql')) || existsSync(join(datadir, 'mysql.ibd')) || isEmpty(context))
    return;
  throw new ArgumentError(
    `${datadir} contains a database of MariaDB or of MySQL before 8.0, and was left unchanged: ` +
      'use ocf:holdfast:mariadb, or upgrade it first',
  );
}

/** Returns the command that initializes a database in which only the administrator can log in. */
export async function prepareInstallation(context: Context): ReturnType<Flavor['prepareInstallation']> {
  const { admin_user, admin_password, datadir } = context.parameters;
  const options = await readVerbatimOptions(context);
  await setAsideBinaryLogs(context);
  const account = `${quoted(admin_user)}@localhost`;
  const statements = [
    "set session sql_mode=''",
    `create user if not exists ${account}`,
    `grant all on *.* to ${account} with grant option`,
    ...(admin_password ? [`alter user ${account} identified by ${quoted(admin_password)}`] : []),
    // The initialization loads no plugins, so ALTER USER cannot name this one.
    `update mysql.user set plugin='auth_socket', authentication_string=${quoted(userInfo().username)}
      where authentication_string=''`,
  ];
  const script = join(datadir, '.holdfast-install.sql');
  const { uid, gid } = await identityOf(context);
  const owner = uid === undefined || gid === undefined ? {} : { owner: { uid, gid } };
  replaceFileSync(script, `${statements.join(';\n')};\n`, { mode: 0o600, ...owner });
  const fixed = FIXED_OPTIONS.flatMap((name) => {
    const value = optionValue(context, options, name);
    return value === undefined ? [] : `--${name}=${value || 1}`;
  });
  return { program: 'mysqld', args: ['--initialize-insecure', `--init-file=${script}`, ...fixed], script };
}
