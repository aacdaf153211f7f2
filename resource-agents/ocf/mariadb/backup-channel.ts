import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { AgentError } from '@holdfast/agent-sdk';
import type { Context } from './parameters.ts';

/*
 * Frame types on the connection over which the primary sends a backup. The new replica listens until the primary has
 * connected. A frame consists of a type byte, four length bytes and the content. A backup is complete only with the
 * `end` frame, which the primary sends after mariadb-backup has succeeded.
 */

export const FRAME = { data: 0, end: 1, error: 2 } as const;
const HEADER_BYTES = 5;
/** A single pre-shared key cipher suite, so that only the key can authenticate either side. */
const TLS = { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2', ciphers: 'ECDHE-PSK-CHACHA20-POLY1305' } as const;
const CONNECT_MS = 5000;
/** Idle timeout in milliseconds: each side gives up if the other sends or reads nothing for this long. */
const IDLE_TIMEOUT_MS = 60_000;

/** The address at which a replica listens, and the random token of its request. */
export interface BackupRequest {
  readonly address: string;
  readonly token: string;
}

/** Derives the TLS key. The token is not sent on this connection, so a capture cannot reveal the password. */
function keyOf({ parameters }: Context, { token }: BackupRequest): Buffer {
  return createHmac('sha256', parameters.replication_password).update(`holdfast backup ${token}`).digest();
}

/** Listens until a peer with the key connects. `whileListening` can abort the wait by throwing. @throws Error */
export async function acceptPrimary(
  context: Context,
  request: BackupRequest,
  whileListening: (signal: AbortSignal) => Promise<never>,
): Promise<TLSSocket> {
  // Loaded lazily, so that it does not slow down every monitor.
  const { createServer } = await import('node:tls');
  const key = keyOf(context, request);
  const server = createServer({ ...TLS, handshakeTimeout: CONNECT_MS, pskCallback: () => key });
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  const over = new AbortController();
  try {
    await once(server.listen(context.parameters.backup_port, request.address), 'listening');
    const [socket] = await Promise.race([once(server, 'secureConnection'), whileListening(over.signal)]);
    // Socket errors are reported by the next read.
    return socket.on('error', () => undefined);
  } finally {
    over.abort();
    server.close();
  }
}

/** Connects to the replica that requested a backup. @throws Error */
export async function connectToReplica(context: Context, request: BackupRequest): Promise<TLSSocket> {
  const { connect } = await import('node:tls');
  const socket = connect({
    ...TLS,
    host: request.address,
    port: context.parameters.backup_port,
    pskCallback: () => ({ psk: keyOf(context, request), identity: 'holdfast' }),
    checkServerIdentity: () => undefined,
  });
  const timer = setTimeout(() => socket.destroy(new AgentError('the connection timed out')), CONNECT_MS);
  await once(socket, 'secureConnect').finally(() => clearTimeout(timer));
  // Socket errors are reported by the next write.
  socket.on('error', () => undefined);
  return socket;
}

/** Sends a frame and resolves once the operating system has accepted it. @throws Error */
export function sendFrame(socket: Socket, type: number, content: Buffer = Buffer.alloc(0)): Promise<void> {
  const header = Buffer.alloc(HEADER_BYTES, type);
  header.writeUInt32BE(content.length, 1);
  return write(socket, Buffer.concat([header, content]), 'the replica');
}

/** Writes the backup to `target`. @throws Error unless the primary has sent all of it */
export async function receiveFrames(socket: Socket, target: Writable): Promise<void> {
  socket.setTimeout(IDLE_TIMEOUT_MS, () =>
    socket.destroy(new AgentError(`received no data for ${IDLE_TIMEOUT_MS / 1000} s`)),
  );
  let pending = Buffer.alloc(0);
  for await (const chunk of socket) {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + pending.readUInt32BE(1);
      if (pending.length < end) break;
      const [type, content] = [pending[0], pending.subarray(HEADER_BYTES, end)];
      pending = pending.subarray(end);
      if (type === FRAME.end) return;
      if (type !== FRAME.data) throw new AgentError(`error on the primary: ${content}`);
      if (content.length > 0) await write(target, content, 'mbstream');
    }
  }
  throw new AgentError('the primary closed the connection before the backup was complete');
}

function write(stream: Writable, content: Buffer, reader: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = () =>
      reject(new AgentError(`${reader} has not read any data for ${IDLE_TIMEOUT_MS / 1000} s`));
    const timer = setTimeout(late, IDLE_TIMEOUT_MS);
    stream.write(content, (error) => {
      clearTimeout(timer);
      if (error) reject(new AgentError(`${reader} stopped reading: ${error.message}`));
      else resolve();
    });
  });
}
