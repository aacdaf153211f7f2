// What the cluster knows about a node and the CIB cannot say. Without these inputs, the policy engine ignores it.

/** Why a node may not run a resource, or may not promote it. */
export type BanReason =
  /** The node has rejoined, and its probes have not finished. */
  | 'being-probed'
  /** Its disk or link has stalled, so it cannot record a grant. */
  | 'stalled'
  /** It is drained, and serves only the resources that prefer availability. */
  | 'drained'
  /** The instance is being migrated to another node. */
  | 'migrating'
  /** The nodes have chosen another holder (rule 30). */
  | 'held-elsewhere'
  /** A package manager has stopped the resource there. */
  | 'upgrading';

/** Why a resource may not start on any node. */
export type HoldReason =
  /** The node is lost, and has not probed the resource since it was added, unmanaged or refreshed. */
  | 'unprobed'
  /** The node is lost, and its ownership records may be incomplete. */
  | 'unrecorded'
  /** The node may run the same service under another name, or in another form. */
  | 'former-name'
  /** The node is lost, and holds locks of a cluster filesystem (rule 26). */
  | 'locks'
  /** The node is lost, and a failure there may have demanded its fencing. */
  | 'on-fail-fence';

/** A limit that the state of one node puts on the next transition. */
export type Restriction =
  /** This node may not run the resource or, without one, any resource. */
  | {
      readonly kind: 'ban';
      readonly resource?: string;
      readonly role?: 'Promoted';
      readonly reason: BanReason;
    }
  /** No node may start the primitive or bundle or, with a role, promote it. What runs already continues. */
  | {
      readonly kind: 'hold';
      readonly resource: string;
      readonly role?: 'Promoted';
      readonly reason: HoldReason;
    }
  /** The node has failed a check for the primitive, and so loses a tie with another node. */
  | {
      readonly kind: 'unready';
      readonly resource: string;
      readonly obstacle: string;
      /** Set if only files differ, which may do no harm. */
      readonly isAhead?: true;
      /** Set if the primitive could not fail over from this node. It then starts there only as a last resort. */
      readonly isUnfenceable?: true;
    }
  /** The instance on this node was started behind the cluster's back, while the node `owner` had the primitive. */
  | { readonly kind: 'stray'; readonly resource: string; readonly owner: string }
  /** A start of the primitive has lately failed on this node. Until it runs, its dependents displace nothing. */
  | { readonly kind: 'unproven'; readonly resource: string }
  /** The primitive stays on this node, because its live migration has failed. */
  | { readonly kind: 'keep'; readonly resource: string }
  /** The primitive or, without one, every resource leaves this node by a stop instead of a live migration. */
  | { readonly kind: 'no-migration'; readonly resource?: string };

/** An instance that the log assigns to a node. */
export interface OwnedInstance {
  readonly id: string;
  readonly class: string;
  readonly provider?: string;
  readonly type: string;
  readonly isPromoted?: true;
  /** Set if its live migration to the node has not completed. */
  readonly isArriving?: true;
}

/** A node that takes no commands, with the instances that it owns. */
export interface Absence {
  /**
   * With `left` and `stalled`, the instances keep running. With `lost`, nothing is known of them. With `fenced`, they
   * have ended, and the other instances of their clones are yet to be notified.
   */
  readonly cause: 'left' | 'stalled' | 'lost' | 'fenced';
  readonly owns: readonly OwnedInstance[];
}
