import { ControlClient, type ControlClientOptions } from '@holdfast/client';
import { awaitStart } from './await-start.ts';
import { cibFileOf, type Destination } from './chosen-file.ts';
import { resolveSocket } from './socket-path.ts';

/** A client of the daemon, or of the file, that is named or that this process would ask by default. */
export function connectHere(
  to: Destination = {},
  options: Pick<ControlClientOptions, 'timeoutMs' | 'origin'> = {},
): ControlClient {
  const file = cibFileOf(to);
  if (file !== undefined) return new ControlClient({ ...options, socketPath: file, answer: answerOf(file) });
  return connectDaemon(to.socket, options);
}

/** Returns a client of the daemon at `socket`, or of the default one. */
export function connectDaemon(
  socket: string | undefined,
  options: Pick<ControlClientOptions, 'timeoutMs' | 'origin'>,
): ControlClient {
  // The page acts for whom it was opened by.
  const token = process.env.HOLDFAST_TOKEN;
  const socketPath = resolveSocket(socket, process.env, process.cwd());
  awaitStart(socketPath);
  return new ControlClient({ ...options, socketPath, token });
}

/** Answers from a file. The code that reads files is loaded only where one is read. */
function answerOf(file: string): NonNullable<ControlClientOptions['answer']> {
  return async (route, body) => {
    const { answerFromFile } = await import('@holdfast/admin/answer-from-file');
    return answerFromFile(file, route, body);
  };
}
