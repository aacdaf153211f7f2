import { type Credentials, generatePassword } from './setup-steps.ts';

/** Returns the files of a PgBouncer in front of a database, and the command that makes switchovers pause it. */
export function poolerInstructions({
  host,
  port,
  database,
  login,
  password = 'PASSWORD',
}: Credentials): string[] {
  const admin = generatePassword();
  return [
    '',
    '; /etc/pgbouncer/pgbouncer.ini',
    '[databases]',
    `${database} = host=${host} port=${port} dbname=${database}`,
    '[pgbouncer]',
    'listen_addr = *',
    'listen_port = 6432',
    'auth_type = scram-sha-256',
    'auth_file = /etc/pgbouncer/userlist.txt',
    'admin_users = holdfast',
    'pool_mode = transaction',
    'server_connect_timeout = 2',
    'server_login_retry = 1',
    '',
    '; /etc/pgbouncer/userlist.txt',
    `"${login}" "${password}"`,
    `"holdfast" "${admin}"`,
    '',
    'Once the poolers run, enter the password of the user holdfast when this command asks for it:',
    `holdfast example pgbouncer --set poolers=HOST,HOST --set database=${database} --load`,
  ];
}
