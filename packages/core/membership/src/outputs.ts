import type { Message, OwnHealth } from './message.ts';

/**
 * The state of a peer. `waiting`: no heartbeat received yet. `suspected`: overdue and being probed. `unreachable`:
 * silent here, but alive because other nodes reach it. `silent`: no node has reached it for the timeout, but the
 * tolerance has not passed. `lost`: no node reaches it. `left`: it shut down cleanly.
 */
export type PeerState = 'waiting' | 'alive' | 'suspected' | 'unreachable' | 'silent' | 'lost' | 'left';

/** A change in the state of a peer, a link or this node's health. */
export type MembershipEvent =
  | { readonly type: 'peer-suspected' | 'peer-silent'; readonly peer: string; readonly silentMs: number }
  /** The peer is alive, but only other nodes can reach it. */
  | { readonly type: 'peer-unreachable'; readonly peer: string; readonly via: string }
  | {
      readonly type: 'peer-lost';
      readonly peer: string;
      /** The peer's last known incarnation; undefined if it was never seen. */
      readonly incarnation: number | undefined;
      readonly silentMs: number;
    }
  /** The peer is in contact, for the first time or again. */
  | {
      readonly type: 'peer-alive';
      readonly peer: string;
      readonly incarnation: number;
      readonly before: PeerState;
    }
  | { readonly type: 'peer-left'; readonly peer: string; readonly incarnation: number }
  /** A newer incarnation was seen, so the previous one has exited. Followed by `peer-alive`. */
  | {
      readonly type: 'peer-restarted';
      readonly peer: string;
      readonly incarnation: number;
      readonly previousIncarnation: number;
    }
  | { readonly type: 'peer-health-changed'; readonly peer: string; readonly health: OwnHealth }
  /** The peer has begun or ceased to say that something waits. */
  | { readonly type: 'peer-progress-changed'; readonly peer: string }
  | { readonly type: 'link-up'; readonly peer: string; readonly link: string }
  | { readonly type: 'link-down'; readonly peer: string; readonly link: string }
  /** This node's own health changed. Its timeouts are longer while its health is not good. */
  | { readonly type: 'own-health-changed'; readonly health: OwnHealth; readonly lateMs: number };

/** A message, its recipient and the link to send it on. */
export interface OutboundMessage {
  readonly to: string;
  readonly link: string;
  readonly message: Message;
}

/** Effects for the caller to execute. */
export interface Outputs {
  /** Messages to send. They may be lost, duplicated or reordered. */
  readonly messages: readonly OutboundMessage[];
  readonly events: readonly MembershipEvent[];
}

/** A peer's `OwnProgress`, with the times on this node's clock. */
export interface PeerProgress {
  readonly unwrittenSinceMs: number | undefined;
  readonly uncommittedSinceMs: number | undefined;
  readonly blockedBy: string | undefined;
  readonly yields: boolean;
}

/** A link to a peer, for display. */
export interface LinkView {
  readonly link: string;
  readonly up: boolean;
  /** Time of the last message on this link, on this node's clock; undefined if none. */
  readonly lastHeardMs: number | undefined;
}

/** A peer, for decisions and display. */
export interface PeerView {
  readonly name: string;
  readonly state: PeerState;
  /** The peer's latest known incarnation. */
  readonly incarnation: number | undefined;
  /** Time of the last message on any link, on this node's clock; undefined if none. */
  readonly lastHeardMs: number | undefined;
  /** When the peer last became alive after an absence. A suspicion or a tolerated silence is none. */
  readonly aliveSinceMs: number;
  /** The health that the peer reports for itself. */
  readonly health: OwnHealth;
  /** The number of nodes that the peer, by its own account, does not reach directly. */
  readonly unreached: number;
  /** Whether `reportDown` was called during the current silence. */
  readonly isReportedDown: boolean;
  readonly links: readonly LinkView[];
}
