import { ControlClient, type ControlClientOptions } from '@holdfast/client';
import { awaitStart } from './await-start.ts';
import { cibFileOf, type Destination } from './cib-selection.ts';
import { resolveSocket } from './socket-path.ts';

/** Creates a client for the given daemon or CIB file, or for this process's default. */
export function createClient(
  to: Destination = {},
  options: Pick<ControlClientOptions, 'timeoutMs' | 'origin' | 'awaitElection'> = {},
): ControlClient {
  const file = cibFileOf(to);
  if (file === undefined) return connectDaemon(to.socket, options);
  const answer = async (route: string, body: unknown): Promise<unknown> => {
    // The code that parses files is loaded on demand.
    const { answerFromFile } = await import('@holdfast/admin/answer-from-file');
    return answerFromFile(file, route, body, client);
  };
  const client = new ControlClient({ ...options, socketPath: file, answer });
  return client;
}

/** Returns a client of the daemon at `socket`, or of the default one. */
export function connectDaemon(
  socket: string | undefined,
  options: Pick<ControlClientOptions, 'timeoutMs' | 'origin' | 'awaitElection'>,
): ControlClient {
  // The dashboard passes a token so that commands run with the dashboard user's permissions.
  const token = process.env.HOLDFAST_TOKEN;
  const socketPath = resolveSocket(socket, process.env, process.cwd());
  awaitStart(socketPath);
  return new ControlClient({ ...options, socketPath, token });
}
