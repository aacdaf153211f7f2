import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { resolve } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { AgentError } from '@holdfast/agent-sdk';
import { postmasterPid, signalAll } from '../../shared/processes/server-processes.ts';
import { mainFile } from './configuration-files.ts';
import { listeningAddresses } from './listening-addresses.ts';
import type { Context } from './parameters.ts';
import { localEndpoint, monitorQuery } from './server-status.ts';
import { startProblem } from './trial-start.ts';

const RELOAD_MS = 5000;
const HANDSHAKE_MS = 3000;
/** PostgreSQL manual, "Message Formats". */
const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');

/**
 * A new session inherits the time at which the postmaster last read its configuration without an error. A setting that
 * needs a restart is listed as an error too, and is no failure of the reload.
 */
const LOADED = `select json_build_object('loadedAt', pg_conf_load_time(),
  'errors', array(select format('%s, line %s: %s', sourcefile, sourceline, error) from pg_file_settings f
      where error is not null and sourcefile is not null and not exists
        (select from pg_settings s where lower(s.name) = lower(f.name) and context = 'postmaster')
    union all select format('%s, line %s: %s', current_setting('hba_file'), line_number, coalesce(error, 'invalid rule'))
      from pg_hba_file_rules where error is not null or type is null),
  'certificateFile', case when current_setting('ssl')::boolean then current_setting('ssl_cert_file') end)`;

interface Loaded {
  readonly loadedAt: string;
  readonly errors: readonly string[];
  readonly certificateFile: string | null;
}

/** Makes the server read its files, and returns once it uses them. @throws AgentError if it does not */
export async function reloadServer(context: Context): Promise<void> {
  const pid = postmasterPid(context.parameters.pgdata);
  if (pid === undefined) throw new AgentError('the server is not running');
  // A server that refuses the agent gets the signal too, which may load the rule that admits it.
  const before = await readLoaded(context).catch(() => undefined);
  signalAll([pid], 'SIGHUP');
  let now: Loaded | Error = new AgentError('the server has not answered');
  await context.waitUntil(async () => {
    now = await readLoaded(context).catch((error: Error) => error);
    return !(now instanceof Error) && (now.errors.length > 0 || now.loadedAt !== before?.loadedAt);
  }, RELOAD_MS);
  if (now instanceof Error) throw new AgentError(`the reload cannot be verified: ${now.message}`);
  const problem = await reloadProblem(context, now, before?.loadedAt);
  if (problem !== undefined) throw new AgentError(problem);
}

/** Returns why the running server does not use its files, although it has had the signal. @throws AgentError */
export async function unloadedProblem(context: Context): Promise<string | undefined> {
  const now = await readLoaded(context);
  return now.errors[0] ?? tlsProblem(context, now);
}

async function reloadProblem(context: Context, now: Loaded, before?: string): Promise<string | undefined> {
  const unusable = await startProblem(context, mainFile(context));
  return (
    now.errors[0] ??
    (unusable && `the server cannot use its configuration, and would not start again: ${unusable}`) ??
    (now.loadedAt === before
      ? 'the server has not reloaded its configuration: see its log'
      : tlsProblem(context, now))
  );
}

async function readLoaded(context: Context): Promise<Loaded> {
  return JSON.parse(await monitorQuery(context, LOADED)) as Loaded;
}

/** After an error in its TLS files, a server shows the new settings but keeps the old certificate. */
async function tlsProblem(context: Context, { certificateFile }: Loaded): Promise<string | undefined> {
  const [address] = listeningAddresses(context);
  if (certificateFile === null || address === undefined) return undefined;
  const path = resolve(context.parameters.pgdata, certificateFile);
  const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[address] ?? address;
  const presented = await presentedCertificate(host, Number(localEndpoint(context).port));
  return presented !== undefined && presented === fingerprintIn(path)
    ? undefined
    : `the server does not present the certificate in ${path}: see its log`;
}

function fingerprintIn(path: string): string | undefined {
  try {
    return new X509Certificate(readFileSync(path)).fingerprint256;
  } catch {
    return undefined;
  }
}

/** Returns the fingerprint of the certificate with which the server answers, or undefined if it offers no TLS. */
function presentedCertificate(host: string, port: number): Promise<string | undefined> {
  const { promise, resolve: settle } = Promise.withResolvers<string | undefined>();
  const socket = connect({ host, port, signal: AbortSignal.timeout(HANDSHAKE_MS) });
  const fail = () => settle(undefined);
  socket.on('error', fail).on('close', fail).write(SSL_REQUEST);
  socket.once('data', (answer) => {
    if (String(answer) !== 'S') return fail();
    // The certificate is only compared, and nothing is sent.
    const secured = connectTls({ socket, rejectUnauthorized: false }, () => {
      settle(secured.getPeerX509Certificate()?.fingerprint256);
      secured.end();
    }).on('error', fail);
  });
  return promise.finally(() => socket.destroySoon());
}
