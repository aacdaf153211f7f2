import { chownSync, existsSync, mkdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { AgentError, identityOfUser, SupervisedProcess } from '@holdfast/agent-sdk';
import { NoResponseError, withServer } from './connection.ts';
import { type Context, NO_KEYFILE } from './parameters.ts';
import { mongodPath } from './validate.ts';

/** Timeout in milliseconds of one ping during a start or stop. */
const PING_MS = 5000;
/** Part of the stop timeout that is reserved for SIGKILL. Milliseconds. */
const KILL_RESERVE_MS = 6000;
/** Part of the start timeout that is reserved for the first monitor. Milliseconds. */
const MONITOR_RESERVE_MS = 2000;
const LOG_TAIL_BYTES = 64 * 1024;

/** Starts mongod, and waits until it has recovered its data and accepts the agent. @throws AgentError */
export async function startServer(context: Context): Promise<void> {
  const { dbpath, user } = context.parameters;
  const other = lockHolder(dbpath);
  if (other !== undefined)
    throw new AgentError(
      `${dbpath} is in use by process ${other}, which the cluster did not start: ` +
        'run "systemctl disable --now mongod"',
    );
  const identity = process.getuid?.() === 0 ? await identityOfUser(user) : undefined;
  if (!existsSync(dbpath)) {
    mkdirSync(dbpath, { recursive: true, mode: 0o755 });
    if (identity) chownSync(dbpath, identity.uid, identity.gid);
  }
  const logFile = context.parameters.logfile ?? `${dbpath.replace(/\/+$/, '')}.log`;
  const logStart = statSync(logFile, { throwIfNoEntry: false })?.size ?? 0;
  const server = new SupervisedProcess(context);
  const command = { command: mongodPath(context), args: serverArguments(context), cwd: '/' };
  await server.start({ ...command, env: context.environment, logFile, ...identity });
  let error: Error | undefined;
  const answered = await context.waitUntil(
    async () => {
      error = await ping(context);
      if (server.find() === undefined)
        throw new AgentError(`mongod exited: ${await lastError(logFile, logStart)}; see ${logFile}`);
      return !(error instanceof NoResponseError) && !/ECONNRESET|closed/.test(error?.message ?? '');
    },
    context.remainingMs - PING_MS - MONITOR_RESERVE_MS,
  );
  if (!answered) throw new AgentError(`mongod was not ready within the start timeout: ${error?.message}`);
  if (error) throw new AgentError(`the agent cannot connect to mongod: ${error.message}; see ${logFile}`);
}

/** Stops mongod. On SIGTERM a primary waits for a secondary to catch up, and hands over to it. */
export async function stopServer(context: Context): Promise<void> {
  const server = new SupervisedProcess(context);
  const error = await ping(context);
  // A server that has closed its port may be writing its last checkpoint, so only a timeout means hung.
  const isHung = error instanceof NoResponseError && error.timedOut;
  if (isHung) context.log('warn', `killing mongod: ${error.message}`);
  const graceMs = isHung ? 0 : Math.max(0, context.remainingMs - KILL_RESERVE_MS);
  await server.stop({ signal: isHung ? 'SIGKILL' : 'SIGTERM', graceMs });
}

/** Pings the server. Returns the error, or undefined on success. */
function ping(context: Context): Promise<Error | undefined> {
  return withServer(context, PING_MS, (admin) => admin.command({ ping: 1 })).then(
    () => undefined,
    (error: Error) => error,
  );
}

function serverArguments({ parameters }: Context): string[] {
  const { config, dbpath, port, listen, replica_set, keyfile, tls_certificate, tls_ca } = parameters;
  const addresses = listen.split(',').map((each) => each.trim());
  if (!addresses.some((each) => ['0.0.0.0', '127.0.0.1', 'localhost'].includes(each)))
    addresses.push('127.0.0.1');
  const tls = ['--tlsMode=requireTLS', `--tlsCertificateKeyFile=${tls_certificate}`, `--tlsCAFile=${tls_ca}`];
  return [
    ...(config === undefined ? [] : [`--config=${config}`]),
    `--dbpath=${dbpath}`,
    `--port=${port}`,
    `--bind_ip=${addresses.join(',')}`,
    `--replSet=${replica_set}`,
    ...(keyfile === NO_KEYFILE ? [] : [`--keyFile=${keyfile}`]),
    ...(tls_certificate === undefined ? [] : tls),
  ];
}

/** Returns the pid of the mongod that holds the data directory's lock, ignoring a stale lock file. */
function lockHolder(dbpath: string): number | undefined {
  try {
    const pid = Number(readFileSync(join(dbpath, 'mongod.lock'), 'utf8'));
    if (!basename(readlinkSync(`/proc/${pid}/exe`)).startsWith('mongod')) return undefined;
    // After a reboot the pid may belong to a thread or another server, so check /proc/locks.
    const lock = statSync(join(dbpath, 'mongod.lock')).ino;
    return new RegExp(` ${pid} \\w+:\\w+:${lock} `).test(readFileSync('/proc/locks', 'utf8'))
      ? pid
      : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the first error in the log's tail after `offset`. Later errors are usually its consequences. */
async function lastError(logFile: string, offset: number): Promise<string> {
  await using file = await open(logFile);
  const position = Math.max(offset, (await file.stat()).size - LOG_TAIL_BYTES);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(LOG_TAIL_BYTES), 0, LOG_TAIL_BYTES, position);
  const lines = buffer.toString('utf8', 0, bytesRead).trim().split('\n');
  const line = lines.find((each) => /"s":"[EF]"|security file/.test(each) || !each.endsWith('}'));
  return line?.replace(/^.*?"msg":/, '').slice(0, 300) || 'no error message found';
}
