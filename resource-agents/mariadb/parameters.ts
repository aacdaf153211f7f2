import { type AgentContext, parameter } from '@holdfast/agent-sdk';

/** Parameters of the agent. */
export const PARAMETERS = {
  datadir: parameter.string({
    text: 'Data directory',
    longText:
      'Data directory of this machine’s copy, the same path on every machine. Where it has no database, the copy is made ' +
      'from the promoted one; the first database of all is made empty.',
    default: '/var/lib/mysql',
    uniqueGroup: 'datadir',
  }),
  replication_password: parameter.string({
    text: 'Password of the replication user',
    longText: 'The agent makes this user and keeps its password as it is said here.',
    required: true,
  }),
  replication_user: parameter.string({ text: 'Replication user', default: 'holdfast' }),
  synchronous: parameter.select(['off', 'on', 'strict'], {
    text: 'Protection of commits',
    longText:
      'on: a commit waits until a replica has it, as long as one follows. strict: also while none follows, so that writes ' +
      'wait. off: no commit waits, and the loss of the promoted copy may cost the newest ones.',
    default: 'on',
  }),
  port: parameter.integer({ text: 'Port', default: 3306, min: 1, max: 65_535 }),
  backup_port: parameter.integer({
    text: 'Port at which a new replica receives a backup',
    longText:
      'Where mariadb-backup is installed on both nodes, the primary connects to this port of a new replica and ' +
      'sends a backup. If it cannot, a dump is used. 0: always use a dump.',
    default: 4444,
    min: 0,
    max: 65_535,
  }),
  create_replica_command: parameter.string({
    text: 'Command that creates a replica from a backup',
    longText:
      'A shell command, run as the system user, that restores a prepared backup of mariadb-backup into the empty ' +
      'folder $HOLDFAST_DATADIR. If it fails, or its backup is refused, the data are copied from the primary.',
  }),
  listen: parameter.string({ text: 'Address to listen on; the other copies have to reach it', default: '*' }),
  address: parameter.string({
    text: 'Network of the copies',
    longText:
      'Beginning of this machine’s address in the network that replication goes through, such as `10.0.1.`. Default: the ' +
      'first address of the machine that others can reach.',
    default: '',
  }),
  tls_ca: parameter.string({
    text: 'CA file for TLS between the servers',
    longText:
      'If set, replication and the agent connect to other servers with TLS, and verify their certificates against this file. ' +
      'Each server needs ssl_cert and ssl_key in its configuration file, with its replication address as a subject ' +
      'alternative name.',
    default: '',
  }),
  socket: parameter.string({ text: 'Unix socket', default: '/run/mysqld/mysqld.sock' }),
  config: parameter.string({
    text: 'Configuration file',
    longText:
      'What replication depends on is set by the agent all the same. Default: /etc/mysql/my.cnf or /etc/my.cnf, where there ' +
      'is one.',
  }),
  bindir: parameter.string({ text: 'Folder of mariadbd', longText: 'Default: wherever it is found.' }),
  user: parameter.string({ text: 'System user of the server', default: 'mysql' }),
  admin_user: parameter.string({
    text: 'Database user with all rights at the socket',
    default: 'root',
  }),
  admin_password: parameter.string({
    text: 'Its password, where it is not known by its system user',
    default: '',
  }),
  logfile: parameter.string({
    text: 'Log file of the server',
    longText: 'Default: the data directory with .log at its end.',
  }),
  options: parameter.string({ text: 'Further options for mariadbd', default: '' }),
};

/** Context of every action. */
export type Context = AgentContext<typeof PARAMETERS>;
