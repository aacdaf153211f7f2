import type { Envelope, PeerMessage } from '@holdfast/protocol';

/** Number of messages of each shape that are serialized before sampling starts. */
const UNSAMPLED_COUNT = 100;
/** Sampling interval for frequent messages: one in this many is serialized. */
const SAMPLE_INTERVAL = 10;

/** Trie node for a sequence of message kinds in an envelope, with how often it was sent. */
interface Composition {
  readonly next: Map<string, Composition>;
  count: number;
}

/**
 * Selects the messages that go through the peer protocol's encoding: all rare ones and a sample of the frequent ones
 * (heartbeats, leases and their responses), grouped by the kinds of parts in the envelope. Heartbeats differ only in
 * three numbers, and encoding all of them would dominate the run time.
 */
export class CodecSample {
  readonly #root: Composition = { next: new Map(), count: 0 };

  shouldEncode({ parts }: Envelope): boolean {
    let at = this.#root;
    for (const part of parts) {
      const kind = kindOf(part);
      let next = at.next.get(kind);
      if (!next) {
        next = { next: new Map(), count: 0 };
        at.next.set(kind, next);
      }
      at = next;
    }
    at.count++;
    return at.count <= UNSAMPLED_COUNT || at.count % SAMPLE_INTERVAL === 0;
  }
}

function kindOf(part: PeerMessage): string {
  return part.kind === 'membership' || part.kind === 'consensus'
    ? (part.body as { readonly type: string }).type
    : part.kind;
}
