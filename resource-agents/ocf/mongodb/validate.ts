import { isAbsolute, join } from 'node:path';
import { ArgumentError, NotConfiguredError, NotInstalledError } from '@holdfast/agent-sdk';
import { isExecutable } from '@holdfast/executor/host';
import { isTrue } from '@holdfast/model';
import { NOT_FOUND } from './initiation-record.ts';
import { type Context, NO_KEYFILE, resourceId, serverUser } from './parameters.ts';

/** Rejects parameters that cannot work on any node. @throws NotConfiguredError */
export function validateParameters({ parameters }: Context): void {
  const { keyfile, dbpath, tls_certificate, tls_ca, config, logfile, replica_set, domain } = parameters;
  const paths = {
    dbpath,
    tls_certificate,
    tls_ca,
    config,
    logfile,
    ...(keyfile === NO_KEYFILE ? {} : { keyfile }),
  };
  for (const [name, path] of Object.entries(paths)) {
    if (path !== undefined && !isAbsolute(path))
      throw new NotConfiguredError(`parameter ${name}: "${path}" is not an absolute path`);
  }
  for (const [name, value] of Object.entries({ replica_set, domain })) {
    if (value !== undefined && !/^\w[\w.-]*$/.test(value))
      throw new NotConfiguredError(
        `parameter ${name}: "${value}" may contain only letters, digits, ".", "-" and "_"`,
      );
  }
  if ((tls_certificate === undefined) !== (tls_ca === undefined))
    throw new NotConfiguredError('the parameters tls_certificate and tls_ca must be set together');
}

/**
 * Rejects a resource that is not an ordered clone. The error is not a `NotConfiguredError`, because that would also
 * stop the running members. @throws ArgumentError
 */
export async function validateClone(context: Context): Promise<void> {
  const isPlain =
    context.meta('clone_max') !== undefined &&
    context.meta('promoted_max') === undefined &&
    !isTrue(context.meta('globally_unique'));
  if (!isPlain)
    throw new ArgumentError('the resource must be in a clone that is neither promotable nor globally unique');
  if (await isUnordered(context))
    throw new ArgumentError('the clone requires "meta ordered=true", so that its members stop one at a time');
}

/** Queries `ordered`, which is not in an agent's environment. If the query fails, the start proceeds. */
async function isUnordered(context: Context): Promise<boolean> {
  const clone = `//clone[.//primitive[@id="${resourceId(context)}"]]`;
  const xpath = `${clone}/meta_attributes/nvpair[@name="ordered"]`;
  const { code, stdout } = await context.run('cibadmin', ['--query', '--xpath', xpath]);
  return code === NOT_FOUND || (code === 0 && !isTrue(/ value="([^"]*)"/.exec(stdout)?.[1]));
}

/** Rejects configuration file settings that would prevent monitoring the server. @throws ArgumentError */
export async function validateConfigFile(context: Context): Promise<void> {
  const { config, keyfile, tls_certificate } = context.parameters;
  if (config === undefined) return;
  // Let mongod parse the file and print its settings in a canonical form, which the patterns below can match.
  const { code, stdout, stderr } = await context.run(
    mongodPath(context),
    ['--config', config, '--outputConfig'],
    { ...(await serverUser(context)), cwd: '/' },
  );
  if (code !== 0)
    throw new ArgumentError(`mongod rejects ${config}: ${(stderr || stdout).trim().split('\n')[0]}`);
  const refusals: readonly (readonly [RegExp, boolean, string])[] = [
    [/^ +fork: true/m, true, 'remove processManagement.fork'],
    [/^ +clusterAuthMode: (?!keyFile)/m, true, 'only keyFile is supported as security.clusterAuthMode'],
    [/^ +clusterRole:/m, true, 'sharded clusters are not supported'],
    [
      /^ +(keyFile:|authorization: enabled)/m,
      keyfile === NO_KEYFILE,
      'access control requires the parameter keyfile',
    ],
    [
      /^ +mode: \w+(TLS|SSL)/m,
      tls_certificate === undefined,
      'TLS requires the parameters tls_certificate and tls_ca',
    ],
    [/^ +(certificateKeyFilePassword|PEMKeyPassword):/m, true, 'an encrypted TLS key is not supported'],
  ];
  const refusal = refusals.find(([setting, applies]) => applies && setting.test(stdout));
  if (refusal) throw new ArgumentError(`${config}: ${refusal[2]}`);
}

/** Returns the path of `mongod`. @throws NotInstalledError */
export function mongodPath({ parameters: { bindir }, environment }: Context): string {
  const directories = bindir === undefined ? (environment.PATH ?? '').split(':') : [bindir];
  const found = directories
    .map((directory) => join(directory, 'mongod'))
    .filter(isAbsolute)
    .find(isExecutable);
  if (found === undefined)
    throw new NotInstalledError(`cannot find mongod in ${bindir ?? 'PATH: set bindir'}`);
  return found;
}
