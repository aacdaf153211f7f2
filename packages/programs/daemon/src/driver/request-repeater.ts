import type { Envelope, PeerMessage } from '@holdfast/protocol';

/** How long a sent request or response is kept: half of the time for which a client waits. Milliseconds. */
const KEEP_MS = 10_000;
const MAX_KEPT_BYTES = 16 * 1024 * 1024;
/** How long the id of a received request is remembered. It must outlast a repeat that TCP delays. Milliseconds. */
const REMEMBER_MS = 300_000;

interface Kept {
  readonly to: string;
  readonly envelope: Envelope;
  readonly bytes: number;
  readonly atMs: number;
}

/**
 * Carries forwarded requests and their responses across a replaced connection. The node core sends them only once,
 * unlike its other messages. It ignores a second response, but would execute a second request.
 */
export class RequestRepeater {
  readonly #kept: Kept[] = [];
  #keptBytes = 0;
  /** When each request arrived, oldest first. */
  readonly #receivedMs = new Map<string, number>();

  noteSent(to: string, envelope: Envelope, bytes: number): void {
    if (envelope.parts.some(isSentOnce)) {
      const parts = envelope.parts.filter(isSentOnce);
      this.#kept.push({ to, envelope: { ...envelope, parts }, bytes, atMs: performance.now() });
      this.#keptBytes += bytes;
    }
    this.#expire();
  }

  /** Returns what a connection to the peer may have lost. */
  recentlySent(peer: string): Envelope[] {
    this.#expire();
    return this.#kept.filter(({ to }) => to === peer).map(({ envelope }) => envelope);
  }

  /** Returns the envelope without the requests that have arrived before. */
  withoutRepeats(from: string, envelope: Envelope): Envelope {
    if (!envelope.parts.some(isSentOnce)) return envelope;
    const nowMs = performance.now();
    for (const [key, atMs] of this.#receivedMs) {
      if (nowMs - atMs < REMEMBER_MS) break;
      this.#receivedMs.delete(key);
    }
    const parts = envelope.parts.filter((part) => {
      if (part.kind !== 'request') return true;
      const key = `${from} ${envelope.life} ${part.id}`;
      if (this.#receivedMs.has(key)) return false;
      this.#receivedMs.set(key, nowMs);
      return true;
    });
    return { ...envelope, parts };
  }

  #expire(): void {
    for (let oldest = this.#kept[0]; oldest; oldest = this.#kept[0]) {
      if (this.#keptBytes <= MAX_KEPT_BYTES && performance.now() - oldest.atMs < KEEP_MS) return;
      this.#keptBytes -= oldest.bytes;
      this.#kept.shift();
    }
  }
}

function isSentOnce({ kind }: PeerMessage): boolean {
  return kind === 'request' || kind === 'response';
}
