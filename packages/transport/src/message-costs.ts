import type { ConnectionEncrypter, MessageStream, StreamMuxerFactory } from '@libp2p/interface';

type Bytes = Parameters<MessageStream['send']>[0];

/** A yamux frame starts with version (1 byte), type (1), flags (2), stream id (4) and length (4). */
const HEADER_BYTES = 12;
const WINDOW_UPDATE = 1;
/** Bounds the window updates that wait on a connection on which this side sends nothing. */
const MAX_HELD_FRAMES = 64;

/** Makes an encrypter's connections cheaper per message, once their handshake is complete. */
export function withCheaperMessages(encrypter: ConnectionEncrypter): ConnectionEncrypter {
  return {
    ...encrypter,
    protocol: encrypter.protocol,
    secureInbound: async (connection, options) => {
      const secured = await encrypter.secureInbound(connection, options);
      tune(connection);
      return secured;
    },
    secureOutbound: async (connection, options) => {
      const secured = await encrypter.secureOutbound(connection, options);
      tune(connection);
      return secured;
    },
  };
}

function tune(connection: MessageStream): void {
  // Noise writes the length and the ciphertext separately, which sends two TCP segments and often wakes the peer twice.
  const send = connection.send.bind(connection);
  connection.send = (data) => send(toContiguous(data));
  // Noise detects the end of its input by throwing an error, whose stack trace costs more than the decryption. The
  // node core runs later, outside this call, so its errors keep their traces.
  const dispatch = connection.dispatchEvent.bind(connection);
  connection.dispatchEvent = (event) => {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = 0;
    try {
      return dispatch(event);
    } finally {
      Error.stackTraceLimit = limit;
    }
  };
}

/**
 * Makes a muxer send small window updates together with its next frame. yamux answers every data frame with an update,
 * which doubles the messages, encryptions and wakeups of both sides. The peer never waits for a held update, because
 * less than `maxHeldBytes` of its window is withheld, which must be well below the window's size.
 */
export function withHeldWindowUpdates(factory: StreamMuxerFactory, maxHeldBytes: number): StreamMuxerFactory {
  return {
    ...factory,
    protocol: factory.protocol,
    createStreamMuxer: (connection) => {
      const send = connection.send.bind(connection);
      const held: Uint8Array[] = [];
      let heldBytes = 0;
      connection.send = (data) => {
        const frame = toContiguous(data);
        const delta = windowDelta(frame);
        if (heldBytes + delta < maxHeldBytes && held.length < MAX_HELD_FRAMES) {
          held.push(frame);
          heldBytes += delta;
          return true;
        }
        heldBytes = 0;
        return send(held.length === 0 ? frame : Buffer.concat([...held.splice(0), frame]));
      };
      return factory.createStreamMuxer(connection);
    },
  };
}

/** Returns the bytes that a plain window update grants. Returns Infinity for any other frame, which must not wait. */
function windowDelta(frame: Uint8Array): number {
  const isPlainUpdate =
    frame.length === HEADER_BYTES && frame[1] === WINDOW_UPDATE && frame[2] === 0 && frame[3] === 0;
  if (!isPlainUpdate) return Number.POSITIVE_INFINITY;
  return new DataView(frame.buffer, frame.byteOffset).getUint32(8);
}

/** Returns the bytes of a buffer or of a list of buffers as one buffer. */
export function toContiguous(bytes: Bytes): Uint8Array {
  return bytes instanceof Uint8Array ? bytes : bytes.subarray();
}
