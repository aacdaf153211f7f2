import { isIP } from 'node:net';
import {
  type Credentials,
  connectionString,
  createDatabase,
  DatabaseProcedure,
  handOutLogin,
  poolerInstructions,
  restrictStandardOutput,
} from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { Args, Flags } from '@oclif/core';
import { databaseFlags } from '../../command/database-command.ts';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

const NAME = 'the creation';
/** Such a name needs no quoting in SQL, in a URL or in the cluster's configuration. */
const PLAIN_NAME = /^(?!pg_)[a-z][a-z0-9_]{0,29}$/;

export class DbCreate extends HoldfastCommand {
  static override summary =
    'Create a replicated PostgreSQL database with a virtual IP, or adopt an existing server.';
  static override description =
    'Every node needs the PostgreSQL packages. The command checks all nodes first, and never overwrites data. It prints ' +
    'the connection string once the replicas are ready. After an interruption, run the same command again.';
  static override examples = [
    '<%= config.bin %> db create --address 192.0.2.10',
    '<%= config.bin %> db create --address 192.0.2.10 --adopt n1 --dry-run',
    '<%= config.bin %> db create --address 192.0.2.10 --nodes n1,n2 --synchronous strict',
  ];
  static override args = { id: Args.string({ description: 'Resource ID of the database', default: 'pg' }) };
  static override flags = {
    address: Flags.string({
      description: 'Unused IP address at which clients reach the primary',
      helpValue: 'IP',
      required: true,
    }),
    'read-address': Flags.string({
      description:
        'Unused IP address at which clients reach a replica, or the primary if no replica is healthy',
      helpValue: 'IP',
    }),
    database: Flags.string({
      description: 'Name of the database and its owner (default: app)',
      helpValue: 'NAME',
      exclusive: ['adopt'],
    }),
    clients: Flags.string({
      description:
        "Networks from which clients may log in (default: the nodes' own subnets, or the rules of an adopted server)",
      helpValue: 'CIDR,CIDR...',
    }),
    nodes: Flags.string({ description: 'Nodes of the database (default: all)', helpValue: 'NODE,NODE...' }),
    synchronous: Flags.string({
      description:
        'Whether commits wait (strict) or continue on one disk (on) while no replica is left; required with two nodes (default: strict)',
      helpValue: 'MODE',
      options: ['strict', 'on', 'off'],
    }),
    directory: Flags.string({
      description:
        'Data directory on each node (default: that of the newest package, or one beside it for a further database)',
      helpValue: 'PATH',
    }),
    port: Flags.integer({
      description: 'Port of a new server (default: 5432, or the next that no database of the cluster has)',
      helpValue: 'PORT',
      min: 1024,
      max: 65_535,
    }),
    adopt: Flags.string({
      description: 'Keep the data of the server on this node, which is restarted',
      helpValue: 'NODE',
    }),
    pooler: Flags.boolean({
      description: 'Also print the configuration of PgBouncer',
      default: false,
      exclusive: ['adopt'],
    }),
    ...databaseFlags('1h'),
  };

  override async run(): Promise<{
    id: string;
    primary?: string | undefined;
    connection?: string | undefined;
  }> {
    const { args, flags } = await this.parse(DbCreate);
    const { id } = args;
    const { address, 'read-address': readAddress, adopt, database = 'app' } = flags;
    const path = this.fileOf(flags);
    if (path !== undefined) throw new HoldfastError('NEEDS_CLUSTER', { problem: NAME, path });
    const clients = listIn(flags.clients);
    refuseInvalid({ id, database, address, readAddress, clients: clients ?? [], directory: flags.directory });
    const log = (line: string) => this.printLines(line);
    const procedure = new DatabaseProcedure(this.client(flags), {
      name: NAME,
      id,
      clone: `${id}s`,
      waitMs: flags.wait,
      log,
    });
    const state = await createDatabase(procedure, {
      address,
      readAddress,
      clients,
      nodes: listIn(flags.nodes),
      directory: flags.directory,
      port: flags.port,
      synchronous: flags.synchronous,
      adopted: adopt,
      commit: { dryRun: flags['dry-run'], warn: (text) => this.logToStderr(`warning: ${text}`) },
    });
    if (!state) log('nothing was done');
    else
      log(
        `${id} is ready at ${address}: the primary is on ${state.primary}, and ${state.replicas.join(', ')} replicate`,
      );
    if (!state || adopt !== undefined) return { id, primary: state?.primary };
    restrictStandardOutput();
    const show = (credentials: Credentials) =>
      this.printLines(
        credentials.password
          ? 'Keep this connection string. The password is not shown again:'
          : 'The password is unchanged:',
        connectionString(credentials),
        ...(flags.pooler ? poolerInstructions(credentials) : []),
      );
    const credentials = await handOutLogin(procedure, state, { step: 'login', database }, show);
    return { id, primary: state.primary, connection: credentials && connectionString(credentials) };
  }
}

function listIn(text: string | undefined): string[] | undefined {
  return text === undefined ? undefined : [...new Set(text.split(/[\s,]+/).filter((each) => each !== ''))];
}

/** @throws HoldfastError USAGE */
function refuseInvalid(given: {
  readonly id: string;
  readonly database: string;
  readonly address: string;
  readonly readAddress: string | undefined;
  readonly clients: readonly string[];
  readonly directory: string | undefined;
}): void {
  const isNetwork = (text: string) => {
    const [, ip = '', bits] = /^(.*)\/(\d+)$/.exec(text) ?? [];
    return /^(samenet|all)$/.test(text) || (isIP(ip) > 0 && Number(bits) <= (isIP(ip) === 4 ? 32 : 128));
  };
  const network = given.clients.find((each) => !isNetwork(each));
  const problem = [
    !/^[a-z][\w-]{0,29}$/i.test(given.id) && `"${given.id}" is not a valid ID of at most 30 characters`,
    (!PLAIN_NAME.test(given.database) || /^(postgres|public|none|template\d)$/.test(given.database)) &&
      `--database: "${given.database}" is reserved, or has more than lowercase letters, digits and underscores`,
    isIP(given.address) === 0 && `--address: "${given.address}" is not an IP address`,
    given.readAddress !== undefined &&
      isIP(given.readAddress) === 0 &&
      `--read-address: "${given.readAddress}" is not an IP address`,
    network !== undefined && `--clients: "${network}" is not a network such as 192.0.2.0/24`,
    given.directory?.startsWith('/') === false && '--directory must be an absolute path',
  ].find((each) => each !== false);
  if (problem !== undefined) throw new HoldfastError('USAGE', { problem });
}
