import { readFileSync } from 'node:fs';
import { type Db, MongoClient, type MongoClientOptions } from 'mongodb';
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

/** Runs commands on the local server's `admin` database. @throws NoResponseError, or the driver's error */
export async function withServer<T>(
  context: Context,
  timeoutMs: number,
  use: (admin: Db) => Promise<T>,
): Promise<T> {
  const client = new MongoClient(`mongodb://127.0.0.1:${context.parameters.port}`, clientOptions(context));
  const { promise: failure, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new NoResponseError(timeoutMs)), timeoutMs);
  // Fail at once. The driver would keep retrying, and make a refused connection look like a hung server.
  client.on('serverHeartbeatFailed', ({ failure: error }) =>
    reject(/ECONNREFUSED/.test(error.message) ? new NoResponseError() : error),
  );
  try {
    return await Promise.race([failure, client.connect().then(() => use(client.db('admin')))]);
  } finally {
    clearTimeout(timer);
    // Do not await the close, because it talks to the server, which may be hung.
    void client.close().catch(() => undefined);
  }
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
