import { HoldfastError } from '@holdfast/model';
import { MAX_FRAME_BYTES } from './peer/envelope-codec.ts';

/** Size of the length prefix of each frame, in bytes. */
export const FRAME_HEADER_BYTES = 4;

/** Returns a frame header: the payload length as a 32-bit big-endian integer. */
export function frameHeader(payloadBytes: number): Uint8Array {
  const header = new Uint8Array(FRAME_HEADER_BYTES);
  new DataView(header.buffer).setUint32(0, payloadBytes);
  return header;
}

/** Encodes a frame into a single buffer. @throws HoldfastError FRAME_TOO_LARGE */
export function encodeFrame(payload: Uint8Array, maxFrameBytes: number = MAX_FRAME_BYTES): Uint8Array {
  checkFrameSize(payload.length, maxFrameBytes);
  const frame = new Uint8Array(FRAME_HEADER_BYTES + payload.length);
  new DataView(frame.buffer).setUint32(0, payload.length);
  frame.set(payload, FRAME_HEADER_BYTES);
  return frame;
}

/** @throws HoldfastError FRAME_TOO_LARGE */
export function checkFrameSize(payloadBytes: number, maxFrameBytes: number): void {
  if (payloadBytes > maxFrameBytes) {
    throw new HoldfastError('FRAME_TOO_LARGE', { size: payloadBytes, limit: maxFrameBytes });
  }
}

/** Creates the error for bytes that are not a valid frame or do not contain a known message. */
export function frameMalformed(problem: string): HoldfastError {
  return new HoldfastError('FRAME_MALFORMED', { problem });
}

/**
 * Splits a byte stream into frames, however it is chunked. It buffers at most one incomplete frame, and only the bytes
 * actually received: a length prefix alone allocates nothing.
 */
export class FrameDecoder {
  readonly #maxFrameBytes: number;
  #pieces: Uint8Array[] = [];
  #held = 0;
  /** Payload length of the current frame; undefined while its header is incomplete. */
  #length: number | undefined;

  constructor(maxFrameBytes: number = MAX_FRAME_BYTES) {
    this.#maxFrameBytes = maxFrameBytes;
  }

  /** The number of buffered bytes of an incomplete frame. */
  get heldBytes(): number {
    return this.#held;
  }

  /**
   * Consumes a chunk and returns the payloads that it completes, in order. A payload may share memory with `bytes`.
   *
   * @throws HoldfastError FRAME_TOO_LARGE; the decoder must not be used afterwards
   */
  push(bytes: Uint8Array): Uint8Array[] {
    const frames: Uint8Array[] = [];
    let rest = bytes;
    while (rest.length > 0) {
      const wanted = (this.#length ?? FRAME_HEADER_BYTES) - this.#held;
      if (rest.length < wanted) {
        this.#pieces.push(rest);
        this.#held += rest.length;
        break;
      }
      const part = this.#complete(rest.subarray(0, wanted));
      rest = rest.subarray(wanted);
      if (this.#length === undefined) this.#startFrame(part, frames);
      else {
        this.#length = undefined;
        frames.push(part);
      }
    }
    return frames;
  }

  #startFrame(header: Uint8Array, frames: Uint8Array[]): void {
    const length = new DataView(header.buffer, header.byteOffset).getUint32(0);
    checkFrameSize(length, this.#maxFrameBytes);
    // An empty frame is emitted now, because no further byte will arrive to complete it.
    if (length === 0) frames.push(new Uint8Array(0));
    else this.#length = length;
  }

  #complete(last: Uint8Array): Uint8Array {
    if (this.#held === 0) return last;
    const whole = new Uint8Array(this.#held + last.length);
    let offset = 0;
    for (const piece of this.#pieces) {
      whole.set(piece, offset);
      offset += piece.length;
    }
    whole.set(last, offset);
    this.#pieces = [];
    this.#held = 0;
    return whole;
  }
}
