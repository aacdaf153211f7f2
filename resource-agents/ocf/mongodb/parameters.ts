import { type AgentContext, type Identity, identityOfUser, parameter } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';

/** The value of `keyfile` that turns access control off. */
export const NO_KEYFILE = 'none';

export const PARAMETERS = {
  keyfile: parameter.string({
    text: 'Key file of the replica set',
    longText:
      'File with the key that the members share, readable only by the server’s user. It turns on access control, and ' +
      `the agent authenticates with it. With "${NO_KEYFILE}", anyone who reaches the port can read and write everything.`,
    required: true,
  }),
  replica_set: parameter.string({ text: 'Name of the replica set', default: 'rs0' }),
  dbpath: parameter.string({ text: 'Data directory', default: '/var/lib/mongodb', uniqueGroup: 'dbpath' }),
  port: parameter.integer({ text: 'Port', default: 27_017, min: 1, max: 65_535 }),
  listen: parameter.string({
    text: 'Addresses to listen on',
    longText:
      'Comma-separated list of addresses to listen on. The server also listens on 127.0.0.1, where the agent ' +
      'connects.',
    default: '0.0.0.0',
  }),
  domain: parameter.string({
    text: 'DNS domain of the members',
    longText: 'A new replica set names its members NODE.DOMAIN. Default: the node names alone.',
    reloadable: true,
  }),
  tls_certificate: parameter.string({
    text: 'PEM file with the server’s certificate and key',
    longText:
      'If set, all connections require TLS. Otherwise the members use certificates of the agent. The certificate must name the member’s host and be valid for client ' +
      'authentication too, and the key must not be encrypted.',
  }),
  tls_ca: parameter.string({ text: 'CA file; required with tls_certificate' }),
  config: parameter.string({
    text: 'Configuration file of mongod',
    longText:
      'Configuration file of mongod, for all other settings. The agent’s parameters override it. Default: none.',
  }),
  bindir: parameter.string({ text: 'Directory of mongod', longText: 'Default: PATH is searched.' }),
  user: parameter.string({ text: 'System user of the server', default: 'mongodb' }),
  logfile: parameter.string({
    text: 'Log file of the server',
    longText: 'Used unless the configuration file names one. Default: the data directory with .log appended.',
  }),
};

export type Context = AgentContext<typeof PARAMETERS>;

/** Returns the id of the primitive, without the clone instance number. */
export function resourceId({ instance }: Context): string {
  return resourceIdOf(instance);
}

/** Returns the server's system user. If the agent is not root, the server runs as the agent's user. */
export async function serverUser({ parameters }: Context): Promise<Identity> {
  return process.getuid?.() === 0 ? identityOfUser(parameters.user) : {};
}
