import { type AgentContext, parameter } from '@holdfast/agent-sdk';

/** Parameters of `ocf:holdfast:postgres`. */
export const PARAMETERS = {
  pgdata: parameter.string({
    text: 'Data directory',
    longText:
      'Data directory of the server on each machine, on storage of its own. Where it is empty, the copy is made from the ' +
      'primary.',
    required: true,
    uniqueGroup: 'pgdata',
  }),
  synchronous: parameter.select(['off', 'on', 'strict'], {
    text: 'Protection of commits',
    longText:
      'on: a commit is acknowledged when a standby has it, and writes go on without one when none follows. strict: ' +
      'without a standby writes wait. off: commits wait for nobody, and the newest may be lost with the primary.',
    default: 'on',
  }),
  confirmations: parameter.integer({
    text: 'Standbys that have to have each commit',
    default: 1,
    min: 1,
    max: 16,
  }),
  maximum_lag_on_failover: parameter.integer({
    text: 'Bytes that a failover may lose',
    longText:
      'With synchronous=off, no standby is promoted unless one was within this many bytes of WAL of the primary at the ' +
      'primary’s last monitor. Default: no limit.',
    min: 0,
  }),
  create_replica_command: parameter.string({
    text: 'Command that creates a replica from a backup',
    longText:
      'A shell command, run as the system user, that restores a backup into the empty folder $PGDATA. If it fails or ' +
      'restores another database, pg_basebackup is used. Default: pg_basebackup.',
  }),
  on_crash: parameter.select(['switch', 'restart'], {
    text: 'What follows when the primary’s server ends by itself',
    longText:
      'switch: a standby takes over, and the old server returns as its standby. restart: the same server starts again, ' +
      'which takes as long as its recovery.',
    default: 'switch',
  }),
  hosts: parameter.string({
    text: 'Addresses of the machines',
    longText:
      'Where standbys reach each machine, as "n1=10.0.0.1 n2=10.0.0.2". Default: the names of the machines, which then ' +
      'have to be resolved.',
    default: '',
  }),
  replication_user: parameter.string({
    text: 'Database user of the standbys',
    longText:
      'The role with which standbys stream, are created and are rewound: a superuser, or a role with REPLICATION that may ' +
      'execute the functions that pg_rewind needs. pg_hba.conf has to let it in from each machine, ' +
      'for replication and for the database postgres; a password is taken from the .pgpass file of the system user.',
    default: 'postgres',
  }),
  conninfo: parameter.string({
    text: 'Further connection parameters of standbys',
    longText:
      'Such as "sslmode=verify-full connect_timeout=5". No password, which every user of the machine would see: that ' +
      'belongs into .pgpass.',
    default: 'connect_timeout=5',
  }),
  bindir: parameter.string({
    text: 'Folder of the programs',
    longText:
      'Folder with pg_ctl and postgres. Default: that of the version of the data directory, else the newest.',
  }),
  user: parameter.string({
    text: 'System user',
    longText:
      'User the server runs as; also the database user by which the agent asks it over its Unix socket.',
    default: 'postgres',
  }),
  config: parameter.string({
    text: 'Configuration file',
    longText:
      'postgresql.conf. Default: the one in the data directory, else the one below /etc/postgresql (Debian, Ubuntu) that ' +
      'names this data directory.',
  }),
  options: parameter.string({ text: 'Further options for postgres', default: '' }),
  logfile: parameter.string({
    text: 'Log file',
    longText:
      'Gets what the server prints before its own logging begins. Default: startup.log in the data directory.',
  }),
};

/** Context of an action of the agent. */
export type Context = AgentContext<typeof PARAMETERS>;

/** Returns the cluster name of the local node. */
export async function ownNode(context: Context): Promise<string> {
  return context.nodeName ?? (await context.runChecked('crm_node', ['--name'])).trim();
}

/** Returns the address at which other nodes reach a node. */
export function hostOf({ parameters }: Context, node: string): string {
  const pairs = parameters.hosts.split(/[\s,;]+/).map((pair) => /^([^=:]+)[=:](.+)$/.exec(pair));
  return pairs.find((pair) => pair?.[1] === node)?.[2] ?? node;
}
