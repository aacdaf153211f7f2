// By default one small message costs four TCP segments: Noise writes its length and its text separately, and yamux
// answers it with a window update. These wrappers sit between the libraries and reduce that to one segment.
import type { ConnectionEncrypter, MessageStream } from '@libp2p/interface';
import type { TransportTiming } from './transport-options.ts';

/** A yamux header has a version, a type, two bytes of flags, a stream id and a length. */
const HEADER_BYTES = 12;
/** The first four bytes of a window update without flags. Flags open, close and reset streams, and must not wait. */
const PLAIN_WINDOW_UPDATE = 0x0001_0000;
/** A small part of any stream's window, so that a sender never waits for credit that is being held. */
const MAX_HELD_CREDIT_BYTES = 32 * 1024;

/** Returns an encrypter that writes each message to the socket in one piece. */
export function withWholeWrites(encrypter: ConnectionEncrypter): ConnectionEncrypter {
  const wrap = (socket: MessageStream) => withSend(socket, (data) => socket.send(data.subarray()));
  return {
    protocol: encrypter.protocol,
    secureInbound: (socket, options) => encrypter.secureInbound(wrap(socket), options),
    secureOutbound: (socket, options) => encrypter.secureOutbound(wrap(socket), options),
  };
}

/** Returns a connection for yamux that adds up small window updates while other frames are being sent. */
export function withBatchedWindowUpdates(connection: MessageStream, timing: TransportTiming): MessageStream {
  const credits = new Map<number, number>();
  let heldBytes = 0;
  let isQuiet = false;
  let { quietMs } = timing;
  const send: MessageStream['send'] = (data) => {
    isQuiet = false;
    if (quietMs === timing.quietMs) quietTimer.refresh();
    else {
      clearTimeout(quietTimer);
      quietMs = timing.quietMs;
      quietTimer = setTimeout(onQuiet, quietMs).unref();
    }
    return connection.send(data);
  };
  const flush = () => {
    const updates = Buffer.concat([...credits].map(windowUpdate));
    credits.clear();
    heldBytes = 0;
    return send(updates);
  };
  const onQuiet = () => {
    isQuiet = true;
    try {
      if (heldBytes > 0) flush();
    } catch {
      // The connection has closed, so the peer needs no credit.
    }
  };
  let quietTimer = setTimeout(onQuiet, quietMs).unref();
  return withSend(connection, (frame) => {
    if (frame.byteLength !== HEADER_BYTES) return send(frame);
    const header = Buffer.from(frame.subarray());
    if (header.readUInt32BE(0) !== PLAIN_WINDOW_UPDATE) return send(frame);
    const [stream, bytes] = [header.readUInt32BE(4), header.readUInt32BE(8)];
    credits.set(stream, (credits.get(stream) ?? 0) + bytes);
    heldBytes += bytes;
    return isQuiet || heldBytes >= MAX_HELD_CREDIT_BYTES ? flush() : true;
  });
}

function windowUpdate([stream, bytes]: readonly [number, number]): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32BE(PLAIN_WINDOW_UPDATE, 0);
  header.writeUInt32BE(stream, 4);
  header.writeUInt32BE(bytes, 8);
  return header;
}

function withSend(stream: MessageStream, send: MessageStream['send']): MessageStream {
  return new Proxy(stream, {
    get(target, property) {
      if (property === 'send') return send;
      const value: unknown = Reflect.get(target, property);
      // Methods use private fields, which a proxy lacks. The logger is a function with properties.
      return typeof value === 'function' && property !== 'log' ? value.bind(target) : value;
    },
  });
}
