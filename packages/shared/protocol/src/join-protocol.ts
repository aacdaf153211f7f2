/** The identity and addresses needed to connect to a node. */
export interface NodeContact {
  readonly name: string;
  readonly peerId: string;
  /** One `host:port` per link, indexed by link number. */
  readonly addresses: readonly string[];
}

/** The leader's response to a `token` request: the content of the join token, except for the key. */
export interface TokenGrant {
  readonly clusterUuid: string;
  readonly clusterName: string;
  readonly members: readonly NodeContact[];
  /** Time at which the invitation expires, in epoch milliseconds. */
  readonly expiresAtMs: number;
}

/** The leader's response to a `join` request, which the new node stores before it starts. */
export interface JoinGrant {
  readonly clusterUuid: string;
  readonly clusterName: string;
  /** All nodes, including the new one. */
  readonly members: readonly NodeContact[];
}

/** The request protocol over which a joiner sends its `join` request as JSON. */
export const JOIN_PROTOCOL = '/holdfast/join/1';

/** Body of a request of the join protocol. */
export interface JoinRequest {
  readonly peerId: string;
  readonly name: string;
  readonly addresses: readonly string[];
  /** The joiner's highest feature level. */
  readonly featureLevel?: number;
}

/** The request protocol over which a daemon asks a peer whether its identity is still current. The body is empty. */
export const STANDING_PROTOCOL = '/holdfast/standing/1';

/**
 * A peer's view of the requester's identity. `member`: a current node, last seen `silentMs` ago (null if it has no
 * link). `replaced`: a former node; `removal` names the operator who removed it, if any.
 */
export type IdentityStanding =
  | { readonly kind: 'member'; readonly silentMs: number | null }
  | { readonly kind: 'replaced'; readonly removal?: { readonly by: string; readonly atMs: number } };
