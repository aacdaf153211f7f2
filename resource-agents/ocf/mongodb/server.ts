import { readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { AgentError, ReplicationBoard, SupervisedProcess } from '@holdfast/agent-sdk';
import { stopForeignServer } from '../../shared/database/foreign-server.ts';
import { readPeers } from '../../shared/database/peers.ts';
import { serverEnvironment } from '../../shared/database/server-environment.ts';
import { readIfPresent, writeRunFile } from '../../shared/processes/run-files.ts';
import { isSilence, NoResponseError, withCluster, withServer } from './connection.ts';
import { decideStart, prepareDirectory, type StartDecision } from './data-directory.ts';
import { type Context, NO_KEYFILE, serverUser } from './parameters.ts';
import { tlsArguments } from './secure-replication.ts';
import { mongodPath } from './validate.ts';

/** Timeout in milliseconds of one ping during a start or stop. */
const PING_MS = 5000;
/** Part of the stop timeout that is reserved for SIGKILL. Milliseconds. */
const KILL_RESERVE_MS = 6000;
/** Milliseconds that a start waits for the server. The other members of an ordered clone start only afterwards. */
const START_WAIT_MS = 15_000;
const LOG_TAIL_BYTES = 64 * 1024;
const RECOVERING = 'recovering';

/** Returns the pid of the server, even if it was started outside the cluster. */
export function serverPid(context: Context): number | undefined {
  return new SupervisedProcess(context).find()?.pid ?? lockHolder(context.parameters.dbpath);
}

/** Returns why the resource runs without a server, if its start is deferred. */
export function deferralOf(context: Context): string | undefined {
  const phase = readIfPresent(phaseFile(context));
  return phase === RECOVERING ? undefined : phase;
}

/** Returns true from the launch of the server until `endStart`. */
export function isRecovering(context: Context): boolean {
  return readIfPresent(phaseFile(context)) === RECOVERING;
}

/** Records that the server has answered, or that the resource is stopped. */
export function endStart(context: Context): void {
  rmSync(phaseFile(context), { force: true });
}

function phaseFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mongodb-${instance}.starting`);
}

/**
 * Starts mongod if that is safe, or leaves that to the monitors. A long recovery continues in the background.
 * @throws AgentError if the server exits
 */
export async function startServer(context: Context): Promise<void> {
  const decision = await decideStart(context, () => new ReplicationBoard(context).reports()).catch(
    ({ message }: Error): StartDecision => ({ obstacle: `its data cannot be verified: ${message}` }),
  );
  if ('obstacle' in decision) return writeRunFile(phaseFile(context), decision.obstacle);
  writeRunFile(phaseFile(context), RECOVERING);
  const identity = await serverUser(context);
  prepareDirectory(context, identity, decision.isJoining);
  const logFile = logOf(context);
  writeRunFile(logStartFile(context), String(statSync(logFile, { throwIfNoEntry: false })?.size ?? 0));
  const server = new SupervisedProcess(context);
  const tls = tlsArguments(context, identity, await withCluster(context, () => readPeers(context)));
  const command = { command: mongodPath(context), args: [...serverArguments(context), ...tls], cwd: '/' };
  await server.start({ ...command, env: serverEnvironment(context), logFile, ...identity });
  const hasAnswered = await context.waitUntil(
    async () => {
      const error = await ping(context);
      if (server.find() === undefined) throw await startFailure(context);
      return !isSilence(error);
    },
    Math.min(START_WAIT_MS, context.remainingMs / 3),
  );
  if (hasAnswered) endStart(context);
}

/** Returns the error for a server that has exited before it answered. */
export async function startFailure(context: Context): Promise<AgentError> {
  const reason = await lastError(logOf(context), Number(readIfPresent(logStartFile(context)) ?? 0));
  return new AgentError(`mongod exited: ${reason}; see ${logOf(context)}`);
}

function logOf({ parameters }: Context): string {
  return parameters.logfile ?? `${parameters.dbpath.replace(/\/+$/, '')}.log`;
}

/** This file has the size of the log before the last start. */
function logStartFile({ runFolder, instance }: Context): string {
  return join(runFolder, `mongodb-${instance}.log-start`);
}

/** Stops mongod. On SIGTERM a primary waits for a secondary to catch up, and hands over to it. */
export async function stopServer(context: Context): Promise<void> {
  endStart(context);
  const server = new SupervisedProcess(context);
  const foreign = server.find() === undefined ? serverPid(context) : undefined;
  if (foreign !== undefined)
    return stopForeignServer(context, foreign, context.remainingMs - KILL_RESERVE_MS);
  const error = server.find() && (await ping(context));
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
  const { config, dbpath, port, listen, replica_set, keyfile } = parameters;
  const addresses = listen.split(',').map((each) => each.trim());
  if (!addresses.some((each) => ['0.0.0.0', '127.0.0.1', 'localhost'].includes(each)))
    addresses.push('127.0.0.1');
  return [
    ...(config === undefined ? [] : [`--config=${config}`]),
    `--dbpath=${dbpath}`,
    `--port=${port}`,
    `--bind_ip=${addresses.join(',')}`,
    `--replSet=${replica_set}`,
    // The localhost exception would let any local user create the first administrator.
    ...(keyfile === NO_KEYFILE
      ? []
      : [`--keyFile=${keyfile}`, '--setParameter=enableLocalhostAuthBypass=false']),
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
