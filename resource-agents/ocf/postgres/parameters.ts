import { type AgentContext, parameter } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';
import { backgroundContext } from '../../shared/processes/background-context.ts';

/** Parameters of `ocf:holdfast:postgres`. */
export const PARAMETERS = {
  pgdata: parameter.string({
    text: 'Data directory',
    longText:
      'Data directory of the server on each node, on storage that is not shared. If it is empty, the data is ' +
      'copied from the primary.',
    required: true,
    uniqueGroup: 'pgdata',
  }),
  synchronous: parameter.select(['off', 'on', 'strict'], {
    text: 'Synchronous replication mode',
    longText:
      'strict: a commit is acknowledged once a standby has it, so writes wait while there is none. on: writes ' +
      'continue on one disk while no standby is streaming. off: commits never wait for a standby, and the ' +
      'latest commits may be lost if the primary fails. Required with fewer than three data nodes.',
    default: 'strict',
    reloadable: true,
  }),
  confirmations: parameter.integer({
    text: 'Number of synchronous standbys that must confirm each commit',
    default: 1,
    min: 1,
    max: 16,
    reloadable: true,
  }),
  maximum_lag_on_failover: parameter.integer({
    text: 'Maximum replication lag for a failover, in bytes',
    longText:
      'With synchronous=off, no standby is promoted unless one was within this many bytes of WAL of the primary at the ' +
      'primary’s last monitor. Default: no limit.',
    min: 0,
    reloadable: true,
  }),
  create_replica_command: parameter.string({
    text: 'Command that creates a replica from a backup',
    longText:
      'A shell command, run as the system user, that restores a backup into the empty directory $PGDATA. If the ' +
      'command fails or restores a different database, pg_basebackup is used. Default: pg_basebackup.',
    reloadable: true,
  }),
  backup_schedule: parameter.string({
    text: 'Schedule of the backups',
    longText:
      'A cron expression, such as "0 2 * * *", in the time zone of the primary’s host. The primary then takes full ' +
      'backups into the pgBackRest repository of its archive_command. Set it with holdfast db backup. Default: none.',
    reloadable: true,
  }),
  backup_retention: parameter.integer({
    text: 'Number of full backups to keep',
    longText: 'pgBackRest expires older backups after a new one. Default: what its own configuration says.',
    min: 1,
    reloadable: true,
  }),
  read_attribute: parameter.string({
    text: 'Node attribute that marks the servers for readers',
    longText:
      'The agent sets this attribute to "replica" on a node that passes the health check /replica, and to "primary" ' +
      'on that of the primary, so that a location rule can place an address for readers. Default: none.',
    reloadable: true,
  }),
  on_crash: parameter.select(['switch', 'restart'], {
    text: 'Action when the primary server crashes',
    longText:
      'switch: fail over to a standby; the former primary rejoins as a standby. restart: restart the same ' +
      'server, which is unavailable until crash recovery completes.',
    default: 'switch',
    reloadable: true,
  }),
  disposable: parameter.string({
    text: 'Data that planned work may lose without consent',
    longText:
      'Any of unlogged-tables, replication-slots and settings (those of ALTER SYSTEM), separated by commas. A ' +
      'switchover, standby or drain that would lose other data of these kinds is refused without --accept.',
    default: '',
    reloadable: true,
  }),
  hosts: parameter.string({
    text: 'Replication addresses of the nodes',
    longText:
      'Address at which standbys reach each node, such as "n1=10.0.0.1 n2=10.0.0.2". Default: the node names, ' +
      'which must then be resolvable. Further addresses of a node are ones from which it connects, as behind NAT.',
    default: '',
    reloadable: true,
  }),
  replication_user: parameter.string({
    text: 'Replication user',
    longText:
      'The role used for streaming replication, base backups and pg_rewind: a superuser, or a role with ' +
      'REPLICATION that may execute the functions that pg_rewind requires. pg_hba.conf must allow it to connect ' +
      'from every node, both for replication and to the database postgres. A password is read from the .pgpass ' +
      'file of the system user. With replication_password, the agent sets up all of this.',
    default: 'postgres',
    reloadable: true,
  }),
  replication_password: parameter.string({
    text: 'Password of the replication user',
    longText:
      'If this is set, the agent creates replication_user with this password, and maintains a section of ' +
      'postgresql.conf, pg_hba.conf and .pgpass on every node. Default: those files are left to you.',
    reloadable: true,
  }),
  settings: parameter.string({
    text: 'Server settings for all nodes',
    longText:
      'Settings in the form NAME=VALUE, separated by semicolons, such as "work_mem=16MB; timezone=\'UTC\'". ' +
      'They require replication_password. Change them with holdfast db settings.',
    default: '',
    reloadable: true,
  }),
  hba: parameter.string({
    text: 'Client authentication rules for all nodes',
    longText:
      'Lines of pg_hba.conf, separated by semicolons. They precede the lines of each node. They require ' +
      'replication_password. Change them with holdfast db access.',
    default: '',
    reloadable: true,
  }),
  conninfo: parameter.string({
    text: 'Additional connection parameters for standbys',
    longText:
      'Additional connection parameters for standbys, such as "sslmode=verify-full connect_timeout=5". With sslmode ' +
      'or channel_binding, the agent sets neither. Do not ' +
      'include a password, because every user on the node could see it; put it in .pgpass.',
    default: 'connect_timeout=5',
    reloadable: true,
  }),
  bindir: parameter.string({
    text: 'Directory of the PostgreSQL binaries',
    longText:
      'Directory that contains pg_ctl and postgres. Default: the installation that matches the version of the ' +
      'data directory, or the newest one if that version is unknown.',
  }),
  user: parameter.string({
    text: 'System user',
    longText:
      'User that the server runs as. The agent also connects as this database user over the Unix socket.',
    default: 'postgres',
  }),
  config: parameter.string({
    text: 'Configuration file',
    longText:
      'Path of postgresql.conf. Default: the file in the data directory, or else the file under /etc/postgresql ' +
      '(Debian, Ubuntu) that refers to this data directory.',
  }),
  options: parameter.string({ text: 'Additional command-line options for postgres', default: '' }),
  logfile: parameter.string({
    text: 'Log file',
    longText:
      'File that receives the server’s output until its own logging starts. Default: the server’s file in ' +
      '/var/log/postgresql (Debian, Ubuntu) if it exists, or else startup.log in the data directory.',
  }),
};

export type Context = AgentContext<typeof PARAMETERS>;

/** Returns a context for other data or other programs of the same resource. Undefined unsets a parameter. */
export function withParameters(
  { operation, environment }: Context,
  changes: Partial<Record<'pgdata' | 'bindir' | 'config', string | undefined>>,
): Context {
  const changed = Object.entries(changes).map(([name, value]) => [`OCF_RESKEY_${name}`, value]);
  return backgroundContext(PARAMETERS, operation, { ...environment, ...Object.fromEntries(changed) });
}

/** Returns an argument of a step of the action `setup`, or of the job that it has begun. */
export function argumentOf({ environment }: Context, name: string): string {
  return environment[`OCF_RESKEY_${name}`] ?? '';
}

/** Returns the cluster name of the local node. */
export async function ownNode(context: Context): Promise<string> {
  return context.nodeName ?? (await context.runChecked('crm_node', ['--name'])).trim();
}

/** Returns the address at which other nodes reach a node. */
export function hostOf(context: Context, node: string): string {
  return hostsOf(context, node)[0] ?? node;
}

/** Returns the entries of the parameter `hosts` for a node. */
export function hostsOf({ parameters }: Context, node: string): string[] {
  const pairs = parameters.hosts.split(/[\s,;]+/).map((pair) => /^([^=:]+)[=:](.+)$/.exec(pair));
  return pairs.flatMap((pair) => (pair?.[1] === node && pair[2]) || []);
}

/** Returns the superuser as which `holdfast db psql` logs in. */
export function adminRole({ parameters }: Context): string {
  return `${parameters.replication_user}_admin`;
}

/** Returns true if the agent maintains the replication role, its password and its access rules. */
export function isManaged({ parameters }: Context): boolean {
  // The superuser must not get a password with which it could log in from anywhere.
  return Boolean(parameters.replication_password) && parameters.replication_user !== parameters.user;
}

/** Returns the roles that serve only the cluster, and so go with it. */
export function ownRoles(context: Context): string[] {
  const { replication_user: replicator } = context.parameters;
  const isGenerated = replicator === `holdfast_${resourceIdOf(context.instance)}`;
  return [adminRole(context), ...(isGenerated ? [replicator] : [])];
}
