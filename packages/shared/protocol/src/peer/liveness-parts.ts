import type { Envelope, PeerMessage } from './peer-message.ts';

/** The Raft messages that keep a leader in office or elect one. None carries entries. */
const RAFT_TYPES: ReadonlySet<unknown> = new Set([
  'heartbeat',
  'heartbeat-reply',
  'stale-term',
  'pre-vote',
  'pre-vote-reply',
  'vote',
  'vote-reply',
]);

/** Longer standings could make the datagram with the heartbeats too large to send. */
const MAX_STANDINGS_CHARS = 300;

/**
 * Reduces an envelope to the small messages on which membership, leadership and leases depend; undefined if it has
 * none. They may be duplicated and may overtake any other message. The result names the sender's incarnation like the
 * original, so the check for a restored store applies to it as well (rule 16).
 */
export function livenessPartsOf(envelope: Envelope): Envelope | undefined {
  const parts = envelope.parts.filter(isLivenessPart);
  return parts.length === 0 ? undefined : { ...envelope, parts };
}

function isLivenessPart(part: PeerMessage): boolean {
  switch (part.kind) {
    case 'membership':
      // A goodbye must not overtake the last messages of the node that leaves.
      return typeOf(part.body) !== 'goodbye';
    case 'consensus':
      return RAFT_TYPES.has(typeOf(part.body));
    case 'standings':
      // After a partition, these end an overlap long before a connection is back.
      return JSON.stringify(part.services).length <= MAX_STANDINGS_CHARS;
    case 'leaseAsk':
    case 'lease':
    case 'pledge':
    // Without these two, the votes and lease requests of a restarted node would be held back.
    case 'remembered':
    case 'continues':
      return true;
    default:
      return false;
  }
}

function typeOf(body: unknown): unknown {
  return (body as { readonly type?: unknown }).type;
}
