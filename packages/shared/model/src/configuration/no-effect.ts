/** Records that a setting, or some of its values, has no effect on a running cluster. */
export interface NoEffect {
  /** Completes the sentence "NAME has no effect: ...", and names the alternative. */
  readonly advice: string;
  /** The values without effect, if the other values take effect. */
  readonly only?: readonly string[];
  /** The value that states what Holdfast does anyway. It causes no warning. */
  readonly implied?: string;
  /** Set if the setting is information, which Pacemaker does not act on either. It causes no warning. */
  readonly isInformation?: true;
}

/** The settings of one kind that lack an effect, by name. Every other known name takes effect. */
export type NoEffects = Readonly<Record<string, NoEffect>>;

/** The alternative to remote nodes and guest nodes. */
export const REMOTE_ALTERNATIVE =
  'install Holdfast on that host and join it as a non-voting node (holdfast cluster token --no-vote)';

/** The three ways to make a cluster without fencing fail over, as an imperative clause. */
export const FAILOVER_ALTERNATIVES =
  'set guarantee=availability on addresses and stateless services, add a fence device, ' +
  'or use watchdogs (two nodes also need a tiebreaker: a witness or S3)';
