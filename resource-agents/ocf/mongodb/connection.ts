import { readFileSync } from 'node:fs';
import { type Db, MongoClient, type MongoClientOptions } from 'mongodb';
import { isResident } from '../../shared/processes/resident-process.ts';
import { type Context, NO_KEYFILE } from './parameters.ts';

/** The server is not listening or did not respond in time. Any other error shows that it is alive. */
export class NoResponseError extends Error {
  readonly timedOut: boolean;

  constructor(timeoutMs?: number) {
    super(
      timeoutMs === undefined
        ? 'it refuses connections'
        : `it did not respond within ${Math.round(timeoutMs / 1000)} s`,
    );
    this.timedOut = timeoutMs !== undefined;
  }
}

/** Returns true if an error is no answer of the server, which closes connections while it starts. */
export function isSilence(error: unknown): boolean {
  return (
    error instanceof NoResponseError || (error instanceof Error && /ECONNRESET|closed/.test(error.message))
  );
}

/** The server logs several lines for each login, so the resident process keeps its connections this long. */
const REUSE_MS = 10 * 60_000;
const kept = new Map<
  string,
  { readonly client: MongoClient; readonly key: string; readonly sinceMs: number }
>();

/** Runs commands on the local server's `admin` database. @throws NoResponseError, or the driver's error */
export async function withServer<T>(
  context: Context,
  timeoutMs: number,
  use: (admin: Db) => Promise<T>,
): Promise<T> {
  const url = `mongodb://127.0.0.1:${context.parameters.port}`;
  const options = clientOptions(context);
  const key = JSON.stringify(options);
  const endMs = performance.now() + timeoutMs;
  const last = kept.get(url);
  kept.delete(url);
  if (last?.key === key && performance.now() - last.sinceMs < REUSE_MS) {
    try {
      const result = await request(last.client, timeoutMs, use);
      kept.set(url, last);
      return result;
    } catch (error) {
      // The server may have been restarted, so only a new connection shows its state, if any time is left for one.
      if (error instanceof NoResponseError && error.timedOut) {
        close(last.client);
        throw error;
      }
    }
  }
  if (last) close(last.client);
  const client = new MongoClient(url, options);
  try {
    const result = await request(client, Math.max(1, endMs - performance.now()), use);
    if (isResident()) kept.set(url, { client, key, sinceMs: performance.now() });
    return result;
  } finally {
    if (kept.get(url)?.client !== client) close(client);
  }
}

async function request<T>(
  client: MongoClient,
  timeoutMs: number,
  use: (admin: Db) => Promise<T>,
): Promise<T> {
  const { promise: failure, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new NoResponseError(timeoutMs)), timeoutMs);
  // Fail at once. The driver would keep retrying, and make a refused connection look like a hung server.
  const fail = ({ failure: error }: { failure: Error }) =>
    reject(/ECONNREFUSED/.test(error.message) ? new NoResponseError() : error);
  client.on('serverHeartbeatFailed', fail);
  try {
    return await Promise.race([failure, client.connect().then(() => use(client.db('admin')))]);
  } finally {
    clearTimeout(timer);
    client.off('serverHeartbeatFailed', fail);
  }
}

/** Does not await the close, because it talks to the server, which may be hung. */
function close(client: MongoClient): void {
  void client.close().catch(() => undefined);
}

function clientOptions({ parameters }: Context): MongoClientOptions {
  const { keyfile, tls_certificate, tls_ca } = parameters;
  const options: MongoClientOptions = {
    appName: 'holdfast',
    directConnection: true,
    serverMonitoringMode: 'poll',
    // Disable the driver's timeouts, so that only that of `withServer` applies.
    connectTimeoutMS: 0,
    serverSelectionTimeoutMS: 0,
  };
  if (keyfile !== NO_KEYFILE) {
    // Use the internal user, the only one that exists before initiation or after a member's data was wiped.
    options.auth = { username: '__system', password: firstKey(readFileSync(keyfile, 'utf8')) };
    options.authSource = 'local';
    options.authMechanism = 'SCRAM-SHA-256';
  }
  if (tls_certificate !== undefined && tls_ca !== undefined) {
    options.tls = true;
    options.tlsCAFile = tls_ca;
    options.tlsCertificateKeyFile = tls_certificate;
    // The certificate is verified against the CA, but it names the member's host and not the loopback address.
    options.tlsAllowInvalidHostnames = true;
  }
  return options;
}

/** Returns the first key of a YAML key file, which lists several during a rotation. Ignores white space. */
function firstKey(text: string): string {
  const keys = text.replace(/#.*|^---/gm, '').split(/[-,]/);
  return keys.map((key) => key.replace(/[^A-Za-z0-9+/=]/g, '')).find((key) => key !== '') ?? '';
}

/**
 * Runs cluster commands, and returns undefined if they fail or take too long. The replica set works without the
 * cluster, so a daemon that is restarting or has no quorum must not fail a monitor or a stop.
 */
export async function withCluster<T>(context: Context, use: () => Promise<T>): Promise<T | undefined> {
  const { promise: timeout, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => reject(new Error('timed out waiting for a response')),
    context.remainingMs / 4,
  );
  try {
    return await Promise.race([timeout, use()]);
  } catch (error) {
    context.log('warn', `a request to the cluster failed: ${(error as Error).message}`);
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
