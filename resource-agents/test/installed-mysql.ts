import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** The directory of MySQL's programs. It must be given, because MariaDB installs programs with the same names. */
export const MYSQL_DIRECTORY = process.env.HOLDFAST_MYSQL ?? '/usr/local/mysql/bin';
export const MYSQL_SERVER = join(MYSQL_DIRECTORY, 'mysqld');
/** Debian has the server in /usr/sbin, and the client in /usr/bin. */
export const MYSQL_CLIENT = join(MYSQL_DIRECTORY.replace(/\/sbin$/, '/bin'), 'mysql');
export const hasMysql = existsSync(MYSQL_SERVER);
