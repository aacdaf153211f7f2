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
  /** The instance has only just been restarted in a crash loop. */
  | 'probation'
  /** The nodes have chosen another holder (rule 30). */
  | 'held-elsewhere';

/** A limit that the state of one node puts on the next transition. */
export type Restriction =
  /** This node may not run the resource or, without one, any resource. */
  {
    readonly kind: 'ban';
    readonly resource?: string;
    readonly role?: 'Promoted';
    readonly reason: BanReason;
  };
