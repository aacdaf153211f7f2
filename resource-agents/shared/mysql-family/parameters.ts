import { parameter } from '@holdfast/agent-sdk';

/** Parameters that both agents have. */
export const PARAMETERS = {
  datadir: parameter.string({
    text: 'Data directory',
    longText:
      'Data directory of the local instance, with the same path on every node. If it contains no database, the ' +
      'data is copied from the primary. The very first instance is initialized with an empty database. ' +
      'It must be set if the configuration file names another directory than the default.',
    default: '/var/lib/mysql',
    uniqueGroup: 'datadir',
  }),
  replication_password: parameter.string({
    text: 'Password of the replication user',
    longText:
      'Password of the replication user. The agent creates this user and applies a new value without a restart.',
    reloadable: true,
    required: true,
  }),
  replication_user: parameter.string({ text: 'Replication user', default: 'holdfast' }),
  synchronous: parameter.select(['off', 'on', 'strict'], {
    text: 'Semi-synchronous replication mode',
    longText:
      'strict: a commit is acknowledged once a replica has received it, so writes wait while there is none. on: ' +
      'writes continue on one disk while no replica is connected. off: commits never wait, and the latest ' +
      'commits may be lost if the primary fails. Required with fewer than three data nodes.',
    reloadable: true,
    default: 'strict',
  }),
  port: parameter.integer({ text: 'Port', default: 3306, min: 1, max: 65_535 }),
  listen: parameter.string({
    text: 'Address to listen on; must be reachable from the other nodes',
    default: '*',
  }),
  address: parameter.string({
    text: 'Address prefix of the replication network',
    longText:
      'Prefix of the node’s IP address on the network used for replication, such as `10.0.1.`. Default: the ' +
      'first non-loopback address of the node.',
    default: '',
  }),
  tls_ca: parameter.string({
    text: 'CA file for TLS between the servers',
    longText:
      'If set, the servers verify their own certificates against this file, instead of using those of the agent. ' +
      'Each server needs ssl_cert and ssl_key in its configuration file, with its replication address as a subject ' +
      'alternative name.',
    default: '',
  }),
  socket: parameter.string({ text: 'Unix socket', default: '/run/mysqld/mysqld.sock' }),
  config: parameter.string({
    text: 'Configuration file',
    longText:
      'Path of the configuration file. The agent overrides the settings that replication depends on. Default: ' +
      '/etc/mysql/my.cnf or /etc/my.cnf, if it exists.',
  }),
  bindir: parameter.string({
    text: 'Directory of the server program',
    longText:
      'Directory that contains the server program. Default: PATH and the standard directories are searched.',
  }),
  user: parameter.string({ text: 'System user of the server', default: 'mysql' }),
  admin_user: parameter.string({
    text: 'Database user with all privileges, for connections over the Unix socket',
    reloadable: true,
    default: 'root',
  }),
  admin_password: parameter.string({
    text: 'Password of admin_user, unless it is authenticated by its system user',
    reloadable: true,
    default: '',
  }),
  logfile: parameter.string({
    text: 'Log file of the server',
    longText: 'Log file of the server. Default: the path of the data directory with .log appended.',
  }),
  options: parameter.string({ text: 'Additional command-line options for the server', default: '' }),
};
